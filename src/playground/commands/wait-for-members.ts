/** Waits until a local cluster that another process supervises is fully healthy. */

import { createEtcd3Clients } from '../../adapters/etcd/etcd3-clients.ts';
import { createEtcd3MemberApi } from '../../adapters/etcd/etcd3-member-api.ts';
import type { MemberApi } from '../../adapters/etcd/member-api.ts';
import { missingText } from '../../model/voters-without-pods.ts';
import { pause, signalWithTimeout } from '../../runtime/abort-signals.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import { findMemberProblems, verifyMemberLists } from '../demo/cluster-health.ts';
import type { ClusterSnapshot } from '../local/cluster-snapshot.ts';
import { fetchSnapshot } from '../local/control-client.ts';
import { memberStatesOf, statusReportOf } from './status-report.ts';

/**
 * Waits like `pollUntilHealthy`, and shows the progress on stderr.
 * @throws the same errors as `pollUntilHealthy`
 */
export async function waitForMembers(folder: string, signal: AbortSignal): Promise<HealthWaitResult> {
  const line = createProgressLine(process.stderr);
  try {
    return await pollUntilHealthy(
      folder,
      (snapshot, missing) => {
        if (missing.length > 0) {
          line.show(progressText(snapshot, missing));
        }
      },
      signal,
    );
  } finally {
    line.end();
  }
}

/** Returns a line such as `2 of 3 members are serving; demo-2: wait (JoinTurn): …`. */
function progressText({ members, replicas }: ClusterSnapshot, missing: readonly string[]): string {
  const serving = members.filter(
    ({ word, etcd, ordinal }) =>
      ordinal < replicas &&
      etcd.pid !== null &&
      word.kind === 'answers' &&
      word.status.decision.stage === 'serving',
  ).length;
  return `${serving} of ${replicas} members are serving; ${missing[0] ?? ''}`;
}

/** Returns the message for a wait that timed out. It ends with a newline. */
export function waitTimeoutText(
  waited: Extract<HealthWaitResult, { readonly kind: 'timed-out' }>,
  statusCommand: string,
): string {
  return `timed out after ${waited.limitSeconds} s waiting for the members: ${waited.missing.join('; ')}; the cluster keeps trying in the background, so check its progress with \`${statusCommand}\`\n`;
}

/** The supervisor sends no notifications, so poll it at this interval. */
const POLL_MS = 100;

/** A healthy cluster needs a few seconds, and a little longer for its first start on a busy machine. */
const TIMEOUT_MS = 60_000;

type HealthWaitResult =
  | { readonly kind: 'healthy'; readonly snapshot: ClusterSnapshot }
  /** The wait timed out. `missing` has one clause for each member that is not in its desired state. */
  | { readonly kind: 'timed-out'; readonly limitSeconds: number; readonly missing: readonly string[] };

/**
 * Resolves when exactly the desired members are serving, or after one minute.
 * @throws LocalClusterError the same errors as `fetchSnapshot`; the signal's reason if it is aborted
 */
async function pollUntilHealthy(
  folder: string,
  onPoll: (snapshot: ClusterSnapshot, missing: readonly string[]) => void,
  signal: AbortSignal,
): Promise<HealthWaitResult> {
  const clients = createEtcd3Clients();
  const members = createEtcd3MemberApi(clients);
  const limited = signalWithTimeout(signal, TIMEOUT_MS);
  try {
    for (;;) {
      const snapshot = await fetchSnapshot(folder, signal);
      const missingVoters = statusReportOf(snapshot).missing;
      const missing = [
        ...(snapshot.held === undefined ? [] : [snapshot.held]),
        ...(missingVoters === null ? [] : [missingText(missingVoters)]),
        ...(await findHealthProblems(snapshot, members, signal)),
      ];
      onPoll(snapshot, missing);
      if (missing.length === 0) {
        return { kind: 'healthy', snapshot };
      }
      if (limited.aborted) {
        signal.throwIfAborted();
        return { kind: 'timed-out', limitSeconds: TIMEOUT_MS / 1000, missing };
      }
      await pause(POLL_MS, limited);
    }
  } finally {
    clients.close();
  }
}

async function findHealthProblems(
  snapshot: ClusterSnapshot,
  members: MemberApi,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const desired = snapshot.members.filter(({ ordinal }) => ordinal < snapshot.replicas);
  if (desired.length < snapshot.replicas) {
    return [`waiting for ${snapshot.replicas - desired.length} more Pod(s) to be created`];
  }
  const missing = findMemberProblems(memberStatesOf(snapshot), desired);
  if (missing.length > 0 || desired.length === 0) {
    return missing;
  }
  const result = await verifyMemberLists(members, desired, signal);
  return result.kind === 'whole' ? [] : [result.why];
}
