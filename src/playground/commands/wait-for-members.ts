import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import type { ClusterSnapshot } from '../local/cluster-status-types.ts';
import { type HealthWaitResult, pollUntilHealthy } from './poll-until-healthy.ts';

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
