/** Waits until etcd serves a read that needs a leader and a fully applied WAL. */
import type { Clock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';

const POLL_MS = 50;
const RESPONSE_MS_MAX = 5_000;
/** Enough for 8 GiB on a slow disk. */
const STARTUP_MS_MAX = 10 * 60_000;
/** An alarm blocks writes, which are not needed here, and would hide whether reads work. */
const ALARMS = 'exclude=NOSPACE&exclude=CORRUPT';

/**
 * Polls `/health` on the client or metrics listener at `url`. The endpoint needs no credentials, even if authentication
 * is enabled. Resolves to undefined once etcd serves, or after ten minutes to a clause that describes the failure.
 */
export async function waitUntilEtcdServes(
  http: HttpClient,
  clock: Pick<Clock, 'nowMs' | 'pause'>,
  url: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const beganMs = clock.nowMs();
  for (;;) {
    const answer = await http.send({ url: `${url}/health?${ALARMS}`, timeoutMs: RESPONSE_MS_MAX }, signal);
    if (answer.kind === 'answered' && answer.status === 200) {
      return undefined;
    }
    signal.throwIfAborted();
    if (clock.nowMs() - beganMs > STARTUP_MS_MAX) {
      const why = answer.kind === 'answered' ? answer.body : answer.kind;
      return `etcd is still not serving after ${STARTUP_MS_MAX / 60_000} minutes (${why}); check its log for details`;
    }
    await clock.pause(POLL_MS, signal);
  }
}
