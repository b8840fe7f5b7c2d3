/**
 * Waits for an etcd without a leader to apply its WAL. Its client port stays closed, so only its metrics show progress.
 */
import type { Clock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { readMetrics } from './startup-status-reader.ts';

/** The temporary etcd has stopped making progress on the replayed changes. */
class ReplayStalledError extends Error {
  readonly code = 'REPLAY_STALLED';
}

const POLL_MS = 100;
const RESPONSE_MS_MAX = 5_000;
/** etcd loads its WAL first, and a busy disk can stall it for several seconds. */
const STALLED_MS = 120_000;
/** etcd commits to its database file every 100 ms while it has pending writes (3.5 to 3.7). */
const QUIET_POLLS = 5;

/**
 * Resolves once the store has reached `revision` and has most likely written everything to its database file.
 * @returns the revision that the store reached
 * @throws ReplayStalledError
 */
export async function waitUntilApplied(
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
    const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: RESPONSE_MS_MAX }, signal);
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
        `the temporary etcd has been stuck at revision ${seen.revision} for ${STALLED_MS / 1_000} s while replaying backed-up changes to revision ${revision}; check its log for the cause`,
      );
    }
    await clock.pause(POLL_MS, signal);
  }
  return BigInt(seen.revision);
}

/**
 * Returns whether etcd rejects writes because of an alarm. Alarms are stored in the data, and disarming one requires
 * the ID of the member that raised it.
 */
export async function hasActiveAlarm(
  http: HttpClient,
  metricsUrl: string,
  signal: AbortSignal,
): Promise<boolean> {
  const answer = await http.send({ url: `${metricsUrl}/health`, timeoutMs: RESPONSE_MS_MAX }, signal);
  return answer.kind === 'answered' && answer.body.includes('ALARM');
}
