/** Follows a backup, a restore or a migration by polling its object. */

import type { LiveObject } from '../../adapters/kube/kubernetes-models.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { type CachedRestore, isFinished, readRestore } from '../../resources/read/parse-restore-resource.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import type { CommandContext } from '../checked-api.ts';
import { explainFailure } from '../checked-api.ts';
import { PluginError } from '../plugin-error.ts';

/** Backups and restores update their status a few times a minute. */
const POLL_MS = 1_000;
/** An API server restarts within this time. */
const OUTAGE_MS_MAX = 60_000;

type Followed<T> = {
  readonly type: ResourceType;
  readonly name: string;
  readonly read: (object: LiveObject) => T;
  /** By default, the first response ends the polling. */
  readonly isDone?: (value: T) => boolean;
  /** Returns whether to keep polling while the object does not exist. By default, a missing object is an error. */
  readonly awaitsCreation?: () => boolean;
};

/**
 * Polls an object until `isDone` returns true.
 *
 * @throws PluginError if the object does not exist, or the API server does not respond for a minute
 */
export async function followObject<T>(
  context: CommandContext,
  { type, name, read, isDone = () => true, awaitsCreation }: Followed<T>,
): Promise<T> {
  const { signal } = context;
  let respondedMs = performance.now();
  for (;;) {
    const found = await context.api.read(type, { namespace: context.namespace, name }, signal);
    signal.throwIfAborted();
    if (found.kind === 'done') {
      const value = read(found.value);
      if (isDone(value)) {
        return value;
      }
      respondedMs = performance.now();
    } else if (found.kind === 'not-found' && awaitsCreation?.() === true) {
      respondedMs = performance.now();
    } else if (found.kind !== 'unknown' || performance.now() - respondedMs > OUTAGE_MS_MAX) {
      throw await explainFailure(context, { verb: 'get', type }, found);
    }
    await pause(POLL_MS, signal);
  }
}

/** An operator reports on a restore within seconds. */
const START_MS_MAX = 60_000;
/** Healthy members join within this time. Members on lost nodes may never join, and clients do not need them. */
const JOINING_MS_MAX = 20_000;

/**
 * Shows the progress of an EtcdRestore until clients can use the cluster, or the restore fails. Returns the exit code.
 */
export async function followRestore(
  context: CommandContext,
  name: string,
  out: NodeJS.WritableStream = process.stdout,
): Promise<number> {
  const line = createProgressLine(process.stderr);
  const sinceMs = performance.now();
  let hasStarted = false;
  let servingSinceMs: number | undefined;

  // The EtcdRestore of a recovery does not exist until the operator creates it.
  const awaitsStart = (): boolean => {
    if (!hasStarted && performance.now() - sinceMs > START_MS_MAX) {
      const message = `no operator has started EtcdRestore ${name} within a minute. Check that the operator is running; the restore then starts automatically.`;
      throw new PluginError('OPERATOR_SILENT', message);
    }
    return !hasStarted;
  };

  const isDone = (restore: CachedRestore): boolean => {
    hasStarted ||= restore.status.phase !== undefined;
    if (awaitsStart()) {
      return false;
    }
    const { phase = 'Pending', conditions: [ready] = [] } = restore.status;
    line.show(`${phase}: ${ready?.message ?? 'starting'}`);
    const isServing = phase === 'Joining' && ready?.reason === 'QuorumServes';
    servingSinceMs = isServing ? (servingSinceMs ?? performance.now()) : undefined;
    return (
      isFinished(restore) || performance.now() - (servingSinceMs ?? Number.POSITIVE_INFINITY) > JOINING_MS_MAX
    );
  };

  const followed = { type: ETCD_RESTORE, name, read: readRestore, isDone, awaitsCreation: awaitsStart };
  const { status } = await followObject(context, followed).finally(() => line.end());

  out.write(
    `${status.phase === 'Joining' ? 'Serving' : status.phase}: ${status.conditions?.[0]?.message ?? ''}\n`,
  );
  return status.phase === 'Failed' ? EXIT.failure : EXIT.ok;
}
