/** Shows the progress of an EtcdRestore until clients can use the cluster, or the restore fails. */
import { ETCD_RESTORE } from '../../api/own-kinds.ts';
import { type CachedRestore, isFinished, readRestore } from '../../resources/read/read-restore.ts';
import { pause } from '../../runtime/abort.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { waitLine } from '../../runtime/terminal/wait-line.ts';
import type { Access } from '../access.ts';
import { CtlError } from '../ctl-error.ts';
import { followObject } from './follow-object.ts';

/** An operator reports on a restore within seconds. */
const BEGUN_MS_MAX = 60_000;
const POLL_MS = 500;
/** Healthy members join within this time. Members on lost nodes may never join, and clients do not need them. */
const JOINING_MS_MAX = 20_000;

/** Returns the exit code. */
export async function followRestore(
  access: Access,
  name: string,
  signal: AbortSignal,
  out: NodeJS.WritableStream = process.stdout,
): Promise<number> {
  const place = { namespace: access.namespace, name };
  const line = waitLine(process.stderr);
  let servingSinceMs: number | undefined;
  const isOver = (restore: CachedRestore): boolean => {
    const { phase = 'Pending', conditions: [ready] = [] } = restore.status;
    line.show(`${phase}: ${ready?.message ?? 'starting'}`);
    const isServing = phase === 'Joining' && ready?.reason === 'QuorumServes';
    servingSinceMs = isServing ? (servingSinceMs ?? performance.now()) : undefined;
    return (
      isFinished(restore) || performance.now() - (servingSinceMs ?? Number.POSITIVE_INFINITY) > JOINING_MS_MAX
    );
  };
  try {
    await untilBegun(access, name, signal);
    const { status } = await followObject(access, ETCD_RESTORE, place, readRestore, isOver, signal);
    line.end();
    out.write(
      `${status.phase === 'Joining' ? 'Serving' : status.phase}: ${status.conditions?.[0]?.message ?? ''}\n`,
    );
    return status.phase === 'Failed' ? EXIT.failure : EXIT.ok;
  } finally {
    line.end();
  }
}

async function untilBegun({ api, namespace }: Access, name: string, signal: AbortSignal): Promise<void> {
  const sinceMs = performance.now();
  for (;;) {
    const found = await api.read(ETCD_RESTORE, { namespace, name }, signal);
    const isAwaited =
      found.kind === 'done'
        ? readRestore(found.value).status.phase === undefined
        : found.kind === 'not-found';
    if (!isAwaited) {
      return;
    }
    if (performance.now() - sinceMs > BEGUN_MS_MAX) {
      throw new CtlError(
        'OPERATOR_SILENT',
        `no operator has started EtcdRestore ${name} within a minute. It starts when an operator runs.`,
      );
    }
    await pause(POLL_MS, signal);
    signal.throwIfAborted();
  }
}
