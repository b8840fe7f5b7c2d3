/** Creates and checks the key with which the members of a release sign JWTs. */

import { newSigningKey, signingKeyProblem } from '../cluster/auth/signing-keys.ts';
import { opaqueSecret } from '../resources/connection-secret.ts';
import { SECRET } from '../resources/kubernetes-resource-kinds.ts';
import { keptMetadataOf } from './config.ts';
import { type ChartContext, readObject } from './job-context.ts';
import { store } from './own-secrets.ts';

/** Creates the key unless the user provides it. An existing key is never replaced. Returns why the key is unusable. */
export async function writeSigningKey(
  context: ChartContext,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { signingKey } = context.config;
  if (signingKey?.isProvided === false) {
    const { name, key, signMethod } = signingKey;
    const before = await readObject(context, SECRET, name, signal);
    const kept = Object(before?.['data']);
    // The Bitnami chart has a Secret with this name. The new annotations stop Helm from deleting it during the switch.
    const metadata = keptMetadataOf(context.config, name);
    const secret = opaqueSecret(metadata, key in kept ? {} : { [key]: newSigningKey(signMethod) });
    await store(context, before, { ...secret, data: { ...kept, ...Object(secret['data']) } }, signal);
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
  const isStored = signingKey.key in Object(secret?.['data']);
  return signingKey.isProvided || isStored ? signingKeyProblem(secret, signingKey)?.message : undefined;
}
