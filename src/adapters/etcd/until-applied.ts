/** Waits for an etcd that has no leader, whose client port stays shut: only its metrics tell how far it is. */
import type { Clock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { readMetrics } from './boot-status.ts';

/** The private etcd does not get on with the changes that it was given. */
class ReplayStalledError extends Error {
  readonly code = 'REPLAY_STALLED';
}

const POLL_MS = 100;
const ANSWER_MS_MAX = 5_000;
/** It loads its log first; a busy disk makes it stand still for some seconds. */
const STALLED_MS = 120_000;
/** etcd writes to its file every 100 ms as long as there is something to write (3.5 to 3.7). */
const QUIET_POLLS = 5;

/**
 * Resolves once the store is at `revision` or beyond, and all of it most likely in its file. @returns where it is
 * @throws ReplayStalledError
 */
export async function untilApplied(
  http: HttpClient,
  clock: Pick<Clock, 'nowMs' | 'pause'>,
  metricsUrl: string,
  revision: bigint,
  signal: AbortSignal,
): Promise<bigint> {
  let seen = { revision: 0, commits: '' };
  let movedAtMs = clock.nowMs();
  for (let quiet = 0; quiet < QUIET_POLLS; ) {
    signal.throwIfAborted();
    const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: ANSWER_MS_MAX }, signal);
    if (answer.kind === 'answered') {
      const metrics = readMetrics(answer.body);
      const now = {
        revision: Number(metrics.get('etcd_debugging_mvcc_current_revision') ?? 0),
        commits: metrics.get('etcd_disk_backend_commit_duration_seconds_count') ?? '',
      };
      const hasMoved = now.revision !== seen.revision || now.commits !== seen.commits;
      quiet = hasMoved || BigInt(now.revision) < revision ? 0 : quiet + 1;
      movedAtMs = hasMoved ? clock.nowMs() : movedAtMs;
      seen = now;
    }
    if (clock.nowMs() - movedAtMs > STALLED_MS) {
      throw new ReplayStalledError(
        `the private etcd has stood at revision ${seen.revision} for ${STALLED_MS / 1_000} s, on its way to ${revision}: its log says why`,
      );
    }
    await clock.pause(POLL_MS, signal);
  }
  return BigInt(seen.revision);
}

/**
 * Whether it refuses writes because of an alarm. Alarms are part of its data, and only who knows the member that raised one
 * could lift it.
 */
export async function isAlarmed(http: HttpClient, metricsUrl: string, signal: AbortSignal): Promise<boolean> {
  const answer = await http.send({ url: `${metricsUrl}/health`, timeoutMs: ANSWER_MS_MAX }, signal);
  return answer.kind === 'answered' && answer.body.includes('ALARM');
}
