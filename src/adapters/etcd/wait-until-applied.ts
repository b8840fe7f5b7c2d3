/**
 * Observes an etcd without a leader that applies its WAL. Its client port stays closed, but its metrics and its peer
 * port respond, and neither requires authentication.
 */
import * as v from 'valibot';
import type { Clock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import type { HashKv } from './member-api.ts';
import { readMetrics } from './startup-status-reader.ts';

/** The temporary etcd has stopped making progress on the replayed changes. */
class ReplayStalledError extends Error {
  readonly code = 'REPLAY_STALLED';
}

const POLL_MS = 40;
const RESPONSE_MS_MAX = 5_000;
/** etcd first indexes its whole database and loads its WAL, without any sign of progress. */
const STALLED_MS = 10 * 60_000;

/**
 * Polls until `isDone` holds, and returns the revision of the store from then on.
 * @throws ReplayStalledError
 */
export async function waitUntilApplied(
  http: HttpClient,
  clock: Pick<Clock, 'nowMs' | 'pause'>,
  metricsUrl: string,
  isDone: () => Promise<boolean>,
  signal: AbortSignal,
): Promise<bigint> {
  let commits: string | undefined;
  for (
    let movedAtMs = clock.nowMs();
    clock.nowMs() - movedAtMs < STALLED_MS;
    await clock.pause(POLL_MS, signal)
  ) {
    signal.throwIfAborted();
    const wasDone = await isDone();
    const answer = await http.send({ url: `${metricsUrl}/metrics`, timeoutMs: RESPONSE_MS_MAX }, signal);
    const metrics = readMetrics(answer.kind === 'answered' ? answer.body : '');
    const revision = metrics.get('etcd_debugging_mvcc_current_revision');
    if (wasDone && revision !== undefined) {
      return BigInt(Number(revision));
    }
    const before = commits;
    commits = metrics.get('etcd_disk_backend_commit_duration_seconds_count') ?? commits;
    movedAtMs = commits === before ? movedAtMs : clock.nowMs();
  }
  throw new ReplayStalledError(
    `the temporary etcd has made no progress for ${STALLED_MS / 60_000} minutes while replaying backed-up changes; check its log for the cause`,
  );
}

const hashSchema = v.pipe(
  v.string(),
  v.parseJson(),
  v.object({ hash: v.optional(v.number(), 0), compact_revision: v.optional(v.number(), 0) }),
);

/** Returns the hash of all keys up to `revision`, or undefined if etcd cannot compute it. 0 means the latest revision. */
export async function readPeerHash(
  http: HttpClient,
  peerUrl: string,
  revision: bigint,
  signal: AbortSignal,
): Promise<Omit<HashKv, 'revision'> | undefined> {
  const body = `{"revision":${revision}}`;
  // Node does not frame the body of a GET request automatically.
  const headers = { 'content-length': String(body.length) };
  const answer = await http.send(
    { url: `${peerUrl}/members/hashkv`, headers, body, timeoutMs: STALLED_MS },
    signal,
  );
  signal.throwIfAborted();
  if (answer.kind !== 'answered' || answer.status !== 200) {
    return undefined;
  }
  const { hash, compact_revision } = v.parse(hashSchema, answer.body);
  return { hash, compactRevision: BigInt(compact_revision) };
}
