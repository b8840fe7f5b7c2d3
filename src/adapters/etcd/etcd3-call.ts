import type { CallOptions } from '@grpc/grpc-js';
import { systemClock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Etcd3Clients, HashingEtcd3 } from './etcd3-clients.ts';
import type { Answer } from './member-api.ts';

/** The result of one unary call. On failure, `text` is the error message from etcd or gRPC. */
type CallResult<T> = { readonly ok: true; readonly value: T } | { readonly ok: false; readonly text: string };

/** `signal` covers work that precedes the call. It aborts at the deadline in `options`, or when the caller aborts. */
export type Call<T> = (options: CallOptions, signal: AbortSignal) => Promise<T>;

/**
 * Makes one call with a deadline, and stops waiting when `signal` aborts. etcd3 cannot pass the abort on to gRPC, so
 * the call itself may continue until its deadline.
 */
export async function callOnce<T>(
  call: Call<T>,
  deadlineMs: number,
  signal: AbortSignal,
): Promise<CallResult<T>> {
  if (signal.aborted) {
    return { ok: false, text: 'aborted before the request was sent' };
  }
  const aborted = Promise.withResolvers<CallResult<T>>();
  const onAbort = (): void => aborted.resolve({ ok: false, text: 'aborted while waiting for the response' });
  signal.addEventListener('abort', onAbort, { once: true });
  try {
    return await Promise.race([settle(call, deadlineMs, signal), aborted.promise]);
  } finally {
    signal.removeEventListener('abort', onAbort);
  }
}

async function settle<T>(call: Call<T>, deadlineMs: number, signal: AbortSignal): Promise<CallResult<T>> {
  try {
    const options = { deadline: Date.now() + deadlineMs };
    return {
      ok: true,
      value: await systemClock.bounded(deadlineMs, signal, (scope) => call(options, scope)),
    };
  } catch (error) {
    return { ok: false, text: errorText(error) };
  }
}

export type MemberCall<T> = (client: HashingEtcd3, options: CallOptions) => Promise<T>;

/** Makes one call to one member. The deadline includes the time to connect. */
export type Requester = <T>(call: MemberCall<T>, deadlineMs: number) => Promise<Answer<T>>;

/** Returns a function that calls the member at `clientUrl` until `signal` aborts. It never retries a call. */
export function requesterFor(
  clients: Pick<Etcd3Clients, 'reach'>,
  clientUrl: string,
  signal: AbortSignal,
): Requester {
  return async (call, deadlineMs) => {
    const result = await callOnce(
      async (options, scope) => call(await clients.reach(clientUrl, scope), options),
      deadlineMs,
      signal,
    );
    return result.ok ? { kind: 'answered', value: result.value } : { kind: 'unknown', why: result.text };
  };
}

/** Converts the value of an answer, and passes a failure on. */
export function mapAnswer<Wire, T>(answer: Answer<Wire>, read: (wire: Wire) => T): Answer<T> {
  return answer.kind === 'answered' ? { kind: 'answered', value: read(answer.value) } : answer;
}
