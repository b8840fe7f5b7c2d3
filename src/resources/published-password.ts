/** The Secrets in which a release of the etcd chart publishes the root password. The Jobs and the agents share them. */

import { dataIn } from '../adapters/kube/kube-object.ts';
import type { Secret } from '../adapters/kube/kubernetes-models.ts';
import { connectionKeysOf } from '../api/connection-secret-keys.ts';
import { ROOT } from '../model/etcd-auth.ts';
import type { ChartAnnotation } from './chart-annotation.ts';

/** On the connection Secret: the key that holds the password, because the values can rename that key. */
export const PASSWORD_KEY_ANNOTATION = 'etcd.etcd.io/password-key';

/** On the connection Secret: the cluster ID and the setup Job for which an agent has set up authentication. */
export const AUTH_SYNCED_ANNOTATION = 'etcd.etcd.io/auth-synced';

/** The default key in the Secret that has the name of the release. */
export const ROOT_PASSWORD_KEY = 'etcd-root-password';

const FINAL_LINE_BREAKS = /[\r\n]+$/;

type Keys = Pick<ChartAnnotation, 'connectionKeys'>;

export function authSyncedValue(clusterId: string, { setupJob }: Pick<ChartAnnotation, 'setupJob'>): string {
  return `${clusterId}/${setupJob}`;
}

export function publishedPasswordOf(connection: Secret | undefined, keys: Keys): string | undefined {
  return connection && dataIn(connection).get(passwordKeyOf(connection, keys));
}

/**
 * Returns the root password for the text that the user provides. A final line break is removed, as in the Bitnami
 * chart, unless the `current` password has one, which the clients of that release then send too.
 */
export function rootPasswordOf(provided: string, current: string | undefined): string {
  return endsWithLineBreak(current) ? provided : provided.replace(FINAL_LINE_BREAKS, '');
}

export function endsWithLineBreak(password = ''): boolean {
  return FINAL_LINE_BREAKS.test(password);
}

/** Returns the connection Secret with these credentials, or without any if `password` is undefined. */
export function withPublishedPassword(
  connection: Secret,
  keys: Keys,
  password: string | undefined,
  annotations: Readonly<Record<string, string>> = {},
): Secret {
  const key = connectionKeysOf(keys.connectionKeys);
  const entries = {
    [passwordKeyOf(connection, keys)]: undefined,
    [key.username]: password === undefined ? undefined : ROOT,
    [key.password]: password,
  };
  return withEntries(connection, entries, { ...annotations, [PASSWORD_KEY_ANNOTATION]: key.password });
}

/** Returns a copy of the Secret with these entries and annotations. An undefined entry is removed. */
export function withEntries(
  secret: Secret,
  entries: Readonly<Record<string, string | undefined>>,
  annotations?: Readonly<Record<string, string>>,
): Secret {
  const kept = Object.entries(secret.data ?? {}).filter(([key]) => !Object.hasOwn(entries, key));
  const added = Object.entries(entries).flatMap(([key, text]) =>
    text === undefined ? [] : [[key, Buffer.from(text).toString('base64')]],
  );
  const { metadata } = secret;
  return {
    ...secret,
    metadata: annotations
      ? { ...metadata, annotations: { ...metadata.annotations, ...annotations } }
      : metadata,
    data: Object.fromEntries([...kept, ...added]),
  };
}

function passwordKeyOf({ metadata }: Secret, { connectionKeys }: Keys): string {
  return metadata.annotations?.[PASSWORD_KEY_ANNOTATION] ?? connectionKeysOf(connectionKeys).password;
}
