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
import { memberStatesOf, type StatusReport, statusReportOf } from './status-report.ts';

/** The supervisor sends no notifications, so poll it at this interval. */
const POLL_MS = 100;

/** A healthy cluster needs a few seconds, and a little longer for its first start on a busy machine. */
const TIMEOUT_MS = 60_000;

/**
 * Waits until exactly the desired members are serving, and shows the progress on stderr. After one minute, `timedOut` is
 * an error clause that lists the members that are not in their desired state.
 * @throws LocalClusterError the same errors as `fetchSnapshot`; the signal's reason if it is aborted
 */
export async function waitForMembers(
  folder: string,
  stateFlag: string,
  signal: AbortSignal,
): Promise<StatusReport | { readonly timedOut: string }> {
  const line = createProgressLine(process.stderr);
  const clients = createEtcd3Clients();
  const members = createEtcd3MemberApi(clients);
  const limited = signalWithTimeout(signal, TIMEOUT_MS);

  try {
    for (;;) {
      const snapshot = await fetchSnapshot(folder, signal);
      const report = statusReportOf(snapshot);
      const missing = [
        ...(report.held === null ? [] : [report.held]),
        ...(report.missing === null ? [] : [missingText(report.missing)]),
        ...(await findHealthProblems(snapshot, members, signal)),
      ];
      if (missing.length === 0) {
        return report;
      }

      line.show(progressText(snapshot, missing));
      if (limited.aborted) {
        signal.throwIfAborted();
        return {
          timedOut: `timed out after ${TIMEOUT_MS / 1000} s waiting for the members: ${missing.join('; ')}; the cluster keeps trying in the background, so check its progress with \`quorate status${stateFlag}\``,
        };
      }
      await pause(POLL_MS, limited);
    }
  } finally {
    clients.close();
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
