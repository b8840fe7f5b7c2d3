/** Waits for an etcd to answer a read that needs a leader, and all of its log applied. */
import type { Clock } from '../../runtime/clock.ts';
import type { HttpClient } from '../../runtime/http-client.ts';

const POLL_MS = 50;
const ANSWER_MS_MAX = 5_000;
/** 8 GiB on a slow disk. */
const SERVES_MS_MAX = 10 * 60_000;
/** With an alarm it refuses writes, which nobody makes here, and would not say whether it reads. */
const ALARMS = 'exclude=NOSPACE&exclude=CORRUPT';

/**
 * Asks the health page of the client or the metrics listener at `url`, which tells everybody, also where the data has users.
 * Resolves to undefined once it serves, or after ten minutes to why it does not, as a clause.
 */
export async function untilServing(
  http: HttpClient,
  clock: Pick<Clock, 'nowMs' | 'pause'>,
  url: string,
  signal: AbortSignal,
): Promise<string | undefined> {
  const beganMs = clock.nowMs();
  for (;;) {
    const answer = await http.send({ url: `${url}/health?${ALARMS}`, timeoutMs: ANSWER_MS_MAX }, signal);
    if (answer.kind === 'answered' && answer.status === 200) {
      return undefined;
    }
    signal.throwIfAborted();
    if (clock.nowMs() - beganMs > SERVES_MS_MAX) {
      const why = answer.kind === 'answered' ? answer.body : answer.kind;
      return `it does not serve after ${SERVES_MS_MAX / 60_000} minutes (${why}), and its log says more`;
    }
    await clock.pause(POLL_MS, signal);
  }
}
