/**
 * Creates the Secrets of a release. A Job does this, because `helm template` would generate new values every time. Once
 * a member has started, only the leader's agent publishes a password.
 */

import { dataIn } from '../adapters/kube/kube-object.ts';
import { connectionKeysOf } from '../api/connection-secret-keys.ts';
import { newPassword, passwordIn, whyUnusable } from '../cluster/auth/passwords.ts';
import { newSigningKey, signingKeyProblem } from '../cluster/auth/signing-keys.ts';
import { ROOT } from '../model/etcd-auth.ts';
import type { AppliedMetadata } from '../resources/applied-object-types.ts';
import { type Connection, connectionSecret, opaqueSecret } from '../resources/connection-secret.ts';
import { SECRET } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import {
  endsWithLineBreak,
  PASSWORD_KEY_ANNOTATION,
  publishedPasswordOf,
  ROOT_PASSWORD_KEY,
  rootPasswordOf,
  withEntries,
} from '../resources/published-password.ts';
import { isUnformed } from './check-change.ts';
import type { ChartConfig } from './config.ts';
import { ChartError, chartNamesOf, hasTls, keptMetadataOf } from './config.ts';
import { type ChartContext, readObject, readOwnSecret, storeSecret, type WriteMode } from './job-context.ts';
import type { ObservedRelease, ReleaseFacts } from './observe-release.ts';
import { writeCertificates } from './write-certificates.ts';

/** Set in the hook if the values contain the root password, because Helm creates that Secret after the hook. */
const PASSWORD_VARIABLE = 'QUORATE_ROOT_PASSWORD';

/** Returns a sentence if a Secret of the user is missing or unusable. Everything else is written nevertheless. */
export async function writeSecrets(
  context: ChartContext,
  release: ObservedRelease,
  mode: WriteMode,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { config } = context;
  const names = chartNamesOf(config.name);
  const before = await readOwnSecret(context, names.connectionSecret, signal);
  const published = publishedPasswordOf(before, config);

  await replaceRetiredPassword(context, release, published, signal);
  await ensurePasswordSecret(context, release, signal);
  const desired = await readDesiredPassword(context, signal);
  if (endsWithLineBreak(desired.password)) {
    context.logger.warn(
      'The root password ends with a line break, which clients must send too. To remove it, change the password.',
    );
  }

  const keyProblem = await writeSigningKey(context, signal);
  const certificateProblem = await writeCertificates(context, release, mode, signal);
  const missing = certificateProblem ?? desired.why;
  // An application must not start with a connection Secret that lacks its credentials.
  if (missing !== undefined && before === undefined) {
    return missing;
  }

  const hasOwnFiles = hasTls(config) && config.security !== 'tls-cert-manager';
  const client = hasOwnFiles ? await readOwnSecret(context, names.clientSecret, signal) : undefined;
  // The Secret may be left over from an earlier cluster, whose password the new cluster never gets.
  const isNew = isUnformed(release);
  const password = (isNew ? desired.password : undefined) ?? published;
  const connection: Connection = {
    ...config,
    names,
    size: Math.max(1, config.size),
    scheme: hasTls(config) ? 'https' : 'http',
    ...(password === undefined ? {} : { username: ROOT, password }),
    tlsFiles: client && dataIn(client),
  };

  const metadata = connectionMetadataOf(config);
  await storeSecret(
    context,
    before,
    connectionSecret(metadata, connection, config.connectionKeys),
    signal,
    isNew ? 'update' : mode,
  );
  return missing ?? keyProblem;
}

function connectionMetadataOf(config: ChartConfig): AppliedMetadata {
  const kept = keptMetadataOf(config, chartNamesOf(config.name).connectionSecret);
  const key = connectionKeysOf(config.connectionKeys).password;
  return { ...kept, annotations: { ...kept.annotations, [PASSWORD_KEY_ANNOTATION]: key } };
}

/** Returns neither field if authentication is disabled. */
export async function readDesiredPassword(
  context: ChartContext,
  signal: AbortSignal,
): Promise<{ readonly password?: string; readonly why?: string }> {
  const { config, environment } = context;
  const connection = await readObject(context, SECRET, chartNamesOf(config.name).connectionSecret, signal);
  const normalize = (text: string): string => rootPasswordOf(text, publishedPasswordOf(connection, config));

  const provided = environment[PASSWORD_VARIABLE];
  if (provided !== undefined) {
    const value = normalize(provided);
    const why = whyUnusable(Buffer.from(value));
    if (why !== undefined) {
      throw new ChartError(`auth.rbac.rootPassword ${why}.`);
    }
    return { password: value };
  }

  if (config.desiredPassword === null) {
    return {};
  }
  const { name, key } = config.desiredPassword;
  const found = passwordIn(
    await readObject(context, SECRET, name, signal),
    `The Secret ${name}`,
    key,
    normalize,
  );
  return typeof found === 'string'
    ? { password: found }
    : { why: `${found.message}. It must hold the root password.` };
}

/** Creates the Secret that has the name of the release. Once a member has started, no password in it is replaced here. */
async function ensurePasswordSecret(
  context: ChartContext,
  release: ReleaseFacts,
  signal: AbortSignal,
): Promise<void> {
  const { config } = context;
  if (config.rootPasswordSecret === null || config.isPasswordProvided) {
    return;
  }
  const { name, key } = config.rootPasswordSecret;
  const before = await readObject(context, SECRET, name, signal);
  const fromValues =
    config.desiredPassword?.name === name ? undefined : await readDesiredPassword(context, signal);
  const first = isUnformed(release) ? fromValues?.password : undefined;
  // The Bitnami chart has a Secret with this name. The new annotations stop Helm from deleting it during the switch.
  const secret = opaqueSecret(keptMetadataOf(config, name), { [key]: fromValues ? first : newPassword() });
  const [kept, added] = [before?.data ?? {}, secret.data ?? {}];
  const data = first === undefined ? { ...added, ...kept } : { ...kept, ...added };
  await storeSecret(context, before, { ...secret, data }, signal);
}

/** Stops Helm from deleting the password Secret of the Bitnami chart. Even if etcd does not use it, Pods can refer to it. */
export async function keepOldPassword(context: ChartContext, signal: AbortSignal): Promise<void> {
  const { config } = context;
  const before = await readObject(context, SECRET, config.name, signal);
  if (before !== undefined && config.rootPasswordSecret?.name !== config.name) {
    // It could be a Secret of the application, so it does not get the label by which users delete the cluster.
    const metadata = { ...keptMetadataOf(config, config.name), labels: {} };
    await storeSecret(context, before, { ...before, metadata }, signal);
  }
}

/** The first chart left the earlier password in its own Secret when the values named another Secret. */
async function replaceRetiredPassword(
  context: ChartContext,
  { annotation }: ReleaseFacts,
  published: string | undefined,
  signal: AbortSignal,
): Promise<void> {
  const { name, rootPasswordSecret } = context.config;
  const source = annotation?.setupJob === '' ? annotation.rootPasswordSecret : null;
  if (source === null || source.name === name || published === undefined) {
    return;
  }
  const own = await readObject(context, SECRET, name, signal);
  if (own?.metadata.labels?.[CLUSTER_LABEL] === name) {
    const keys = [...dataIn(own).keys()].filter(
      (key) => key === ROOT_PASSWORD_KEY || key === rootPasswordSecret?.key,
    );
    await storeSecret(
      context,
      own,
      withEntries(own, Object.fromEntries(keys.map((key) => [key, published]))),
      signal,
    );
  }
}

/**
 * Creates the key with which the members sign JWTs, unless the user provides it. An existing key is never replaced.
 * Returns why the key is unusable.
 */
export async function writeSigningKey(
  context: ChartContext,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { signingKey } = context.config;
  if (signingKey?.isProvided === false) {
    const { name, key, signMethod } = signingKey;
    const before = await readObject(context, SECRET, name, signal);
    const kept = before?.data ?? {};
    // The Bitnami chart has a Secret with this name. The new annotations stop Helm from deleting it during the switch.
    const metadata = keptMetadataOf(context.config, name);
    const secret = opaqueSecret(metadata, key in kept ? {} : { [key]: newSigningKey(signMethod) });
    await storeSecret(context, before, { ...secret, data: { ...kept, ...secret.data } }, signal);
  }
  return findSigningKeyProblem(context, signal);
}

/** Returns why members could not start with the key. A key that the chart has yet to generate is no problem. */
export async function findSigningKeyProblem(
  context: ChartContext,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { signingKey } = context.config;
  if (signingKey === undefined) {
    return undefined;
  }
  const secret = await readObject(context, SECRET, signingKey.name, signal);
  const isStored = signingKey.key in (secret?.data ?? {});
  return signingKey.isProvided || isStored ? signingKeyProblem(secret, signingKey)?.message : undefined;
}
