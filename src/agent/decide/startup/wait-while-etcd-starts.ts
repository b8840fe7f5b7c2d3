import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import type { LocalEtcd } from '../../../model/local-etcd-state.ts';
import { wait } from '../build-decisions.ts';
import { megabytes } from '../disk-space/low-disk-space-protection.ts';
import { decidePeerUrl } from '../membership/correct-peer-url.ts';
import { mayBeMigrating } from '../migration/join-source.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';
import { markerOf } from './volume-data-ownership.ts';

/** Returns the decision while etcd is starting. Unless its peer URL is wrong, the agent waits. */
export function decideStarting(view: MemberView, etcd: Extract<LocalEtcd, { kind: 'starting' }>): Decision {
  if (!etcd.alive) {
    return wait('starting', 'EtcdStarting', 'etcd is starting. Waiting for it to respond.');
  }
  const transfer = describeTransfer(view);
  if (transfer !== undefined) {
    return wait('starting', 'CatchingUp', transfer);
  }
  if (etcd.hasLeader) {
    // A voter that receives a snapshot retries its lost registration only after 7 s (measured on 3.5 to 3.7).
    return wait(
      'starting',
      'ClientPortShut',
      etcd.error === undefined
        ? 'etcd has joined the cluster and follows the leader. It opens its client port when it has caught up.'
        : `etcd has joined the cluster and has a leader, but ${describeQueryError(etcd.error)}`,
    );
  }
  const correction = mayBeMigrating(view) ? undefined : decidePeerUrl(view);
  if (correction !== undefined) {
    return correction;
  }
  return view.history.isFirstStart && view.nowMs - etcd.sinceMs < TIMEOUTS_MS.firstLeader
    ? wait('starting', 'EtcdStarting', 'etcd is starting for the first time. Waiting for a leader.')
    : wait(
        'starting',
        'QuorumLost',
        `etcd has started, but has no leader. Waiting for a quorum of the voters to be reachable.${etcd.error === undefined ? '' : ` In addition, ${describeQueryError(etcd.error)}`}`,
      );
}

/** Each step of the progress changes the status of the cluster. */
const PROGRESS_STEPS = 20;
const PROGRESS_STEP_BYTES_MIN = 1_000_000;

/** Returns whether etcd is receiving a database that is large enough to report its progress. */
export function isReceivingDatabase({ volume }: MemberView): boolean {
  return volume.kind === 'readable' && (volume.receivedBytes ?? 0) >= PROGRESS_STEP_BYTES_MIN;
}

function describeTransfer(view: MemberView): string | undefined {
  const { volume, voters } = view;
  const receivedBytes = (volume.kind === 'readable' ? volume.receivedBytes : undefined) ?? 0;
  if (!isReceivingDatabase(view)) {
    return undefined;
  }

  const totalBytes = voters.kind === 'linearizable' ? voters.leader?.dbSizeBytes : undefined;
  const stepBytes = Math.max(PROGRESS_STEP_BYTES_MIN, (totalBytes ?? 0) / PROGRESS_STEPS);
  const total = totalBytes === undefined ? '' : ` of about ${megabytes(Math.max(totalBytes, receivedBytes))}`;
  return `etcd is receiving the database from the leader: ${megabytes(receivedBytes - (receivedBytes % stepBytes))}${total}.`;
}

/** Returns the end of a sentence that quotes the error of the agent's status request, and advice for a TLS error. */
export function describeQueryError(error: string): string {
  const advice = /certificate/i.test(error)
    ? ' Check the TLS certificates of this member, and renew those that have expired.'
    : '';
  return `the agent cannot query its client port: ${error}.${advice}`;
}

/**
 * Returns the value of `DecisionHistory.isFirstStart` after `decision`. A new member has no leader for a short time in a healthy
 * cluster, so that is not a loss of quorum.
 */
export function isFirstStartAfter(view: MemberView, { kind }: Decision): boolean {
  if (view.etcd.kind !== 'at-gate') {
    return view.etcd.kind === 'starting' && view.history.isFirstStart;
  }
  // The seed of a restore starts with `resume`. The marker gets its cluster ID only after etcd has run.
  const marker = markerOf(view);
  const isNewSeed = marker?.intent.kind === 'seed' && marker.clusterId === null;
  return kind === 'seed' || kind === 'start-joined' || (kind === 'resume' && isNewSeed);
}
