/** Aborts a restore in any state before the commit point. */
import type { Problem } from '../problem-reason-and-message.ts';
import type { RestoreAction, Running, StateChange } from './state-machine-types.ts';
import { enter, finish, isOverdue, minutesMaxOf } from './state-transitions.ts';

/** Aborts the restore if it was cancelled, or if it is overdue and `action` does not leave the state. */
export function unlessAborted(running: Running, action: RestoreAction): RestoreAction {
  const { request, active } = running;
  if (request === undefined || request.isCancelled) {
    return abort(running, { reason: 'Cancelled', message: 'The restore was cancelled.' });
  }
  const leavesState = action.kind === 'write' && action.change.restores.active?.state !== active.state;
  if (leavesState || !isOverdue(running)) {
    return action;
  }
  const cause = action.kind === 'wait' ? (action.progress?.message ?? '') : '';
  const message = `The restore timed out: its state ${active.state} took more than ${minutesMaxOf(active)} minutes. ${cause}`;
  return abort(running, { reason: 'TimedOut', message: message.trim() });
}

export function abort(running: Running, { reason, message }: Problem): RestoreAction {
  const { active, stored, cluster } = running;
  const { from, cutover } = active;
  if (cutover === undefined) {
    // Ending the transaction also releases fenced members.
    return finish(running, 'Failed', { reason, message: `${message} Nothing was restored.` });
  }
  if (from === undefined) {
    const advice = `${cluster.name} has not served any data. Delete that EtcdCluster before you restore again.`;
    const { change } = finish(running, 'Failed', { reason, message: `${message} ${advice}` });
    return { kind: 'write', change: { ...change, ...withdrawOffer(stored) } };
  }
  // This write and the seed's commit compete for the same resourceVersion, so only one of them succeeds.
  const { clusterUid, maxLearners } = stored.formation;
  const generation = cutover.generation + 1;
  return enter(
    running,
    'RollingBack',
    { failure: { reason, message } },
    {
      formation: { phase: 'Formed', clusterUid, generation, maxLearners, clusterId: from.clusterId },
      dataReturn: { generation, fromGeneration: from.generation },
    },
  );
}

/** No data has this checksum. */
const WITHDRAWN_SHA256 = '0'.repeat(64);

/**
 * Keeps a new cluster from ever forming. A seed that already has the data cannot commit it in a later generation, and a
 * source that stays in the record keeps any other seed from starting empty.
 */
function withdrawOffer({ formation, source }: Running['stored']): Omit<StateChange, 'restores'> {
  const { clusterUid, maxLearners, phase } = formation;
  const generation = formation.generation + (phase === 'Forming' ? 1 : 0);
  return {
    ...(source && { source: { ...source, generation, listSha256: WITHDRAWN_SHA256 } }),
    ...(phase === 'Forming' && { formation: { phase: 'Unformed', clusterUid, generation, maxLearners } }),
  };
}
