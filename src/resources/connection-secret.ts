/** Builds the Secrets from which applications read how to connect. */

import type { Secret } from '../adapters/kube/kubernetes-models.ts';
import { connectionKeysOf } from '../api/connection-secret-keys.ts';
import type { ConnectionSecretKeys } from '../api/types/connection-secret-spec.ts';
import type { Scheme } from '../model/member-names-and-urls.ts';
import { serviceHostOf } from '../model/member-names-and-urls.ts';
import type { AppliedMetadata } from './applied-object-types.ts';
import type { ObjectNames } from './object-names.ts';
import { everyPodNameOf, memberHostOf } from './object-names.ts';
import { PORTS } from './ports.ts';

export type Connection = {
  readonly names: ObjectNames;
  readonly namespace: string;
  readonly clusterDomain: string;
  /** The number of members to list. */
  readonly size: number;
  readonly scheme: Scheme;
  /** The client ports of the members and of the Service, unless both are the default. */
  readonly ports?: { readonly client: number; readonly service: number };
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  /** The entries of a Secret of type kubernetes.io/tls, with `ca.crt`. */
  readonly tlsFiles?: ReadonlyMap<string, string> | undefined;
};

/** Builds a connection Secret. An entry that does not apply, such as the password without authentication, is omitted. */
export function connectionSecret(
  metadata: AppliedMetadata,
  connection: Connection,
  keys: ConnectionSecretKeys | undefined,
): Secret {
  const { names, namespace, clusterDomain, size, scheme, username, password, tlsFiles } = connection;
  const { ports = { client: PORTS.client, service: PORTS.client } } = connection;
  const service = `${serviceHostOf(names.clientService, namespace, clusterDomain)}:${ports.service}`;
  const members = everyPodNameOf(names.cluster)
    .slice(0, size)
    .map((pod) => `${memberHostOf(names, pod, namespace, clusterDomain)}:${ports.client}`);
  const key = connectionKeysOf(keys);
  return opaqueSecret(metadata, {
    [key.endpoint]: `${scheme}://${service}`,
    [key.endpoints]: members.map((member) => `${scheme}://${member}`).join(','),
    [key.address]: service,
    [key.addresses]: members.join(','),
    [key.username]: username,
    [key.password]: password,
    [key.caCertificate]: tlsFiles?.get('ca.crt'),
    [key.certificate]: tlsFiles?.get('tls.crt'),
    [key.privateKey]: tlsFiles?.get('tls.key'),
  });
}

/** Builds a Secret from the entries that have a value. */
export function opaqueSecret(
  metadata: AppliedMetadata,
  entries: Readonly<Record<string, string | undefined>>,
): Secret {
  const data = Object.entries(entries).flatMap(([key, text]) =>
    text === undefined ? [] : [[key, Buffer.from(text).toString('base64')]],
  );
  return { apiVersion: 'v1', kind: 'Secret', metadata, type: 'Opaque', data: Object.fromEntries(data) };
}
