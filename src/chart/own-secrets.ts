/** Reads and writes the Secrets that belong to a release, but are not among its rendered objects. */

import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, LiveObject } from '../adapters/kube/kube-object.ts';
import { SECRET } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import { ChartError } from './config.ts';
import { type ChartContext, mustSucceed, readObject } from './job-context.ts';

/** With `create`, a Secret that exists is left as it is. */
export type WriteMode = 'create' | 'update';

export async function readOwn(
  context: ChartContext,
  name: string,
  signal: AbortSignal,
): Promise<LiveObject | undefined> {
  const secret = await readObject(context, SECRET, name, signal);
  if (secret !== undefined && secret.metadata.labels?.[CLUSTER_LABEL] !== context.config.name) {
    throw new ChartError(
      `The chart needs the name of the Secret ${name}, which belongs to another owner. Rename that Secret, or set fullnameOverride.`,
    );
  }
  return secret;
}

export async function store(
  { api }: ChartContext,
  before: LiveObject | undefined,
  secret: KubeObject,
  signal: AbortSignal,
  mode: WriteMode = 'update',
): Promise<void> {
  const what = `write Secret ${secret.metadata.name}`;
  if (before === undefined) {
    mustSucceed(what, await api.create(SECRET, secret, signal));
    return;
  }
  const labels = { ...before.metadata.labels, ...secret.metadata.labels };
  const annotations = { ...before.metadata.annotations, ...secret.metadata.annotations };
  const after = { ...before, metadata: { ...before.metadata, labels, annotations }, data: secret['data'] };
  if (mode === 'update' && !isDeepStrictEqual({ data: {}, ...before }, after)) {
    mustSucceed(what, await api.update(SECRET, after, signal));
  }
}
