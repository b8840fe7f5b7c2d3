import * as v from 'valibot';
import { parseJson } from '../../runtime/parse-json.ts';
import type { ApiResponse } from './api-transport.ts';

/** Why an API call failed. Failures are values, not exceptions, because they are expected. */
export type Failure =
  /** The API server reports that the object does not exist. A 404 from a proxy does not count. */
  | { readonly kind: 'not-found'; readonly message: string }
  /**
   * A failed precondition, a conflict with another field manager, or a name in use (`AlreadyExists`). Nothing was
   * applied.
   */
  | { readonly kind: 'conflict'; readonly reason: string; readonly message: string }
  /** 410: the resourceVersion or continue token is too old. */
  | { readonly kind: 'gone'; readonly message: string }
  /** Any other 4xx. Nothing was applied. */
  | {
      readonly kind: 'refused';
      readonly status: number;
      readonly reason: string;
      readonly message: string;
      readonly retryAfterMs?: number;
    }
  /** No response, or a 5xx. The request may or may not have been applied. */
  | { readonly kind: 'unknown'; readonly why: string; readonly retryAfterMs?: number };

export type Outcome<T> = { readonly kind: 'done'; readonly value: T } | Failure;

/**
 * Returns the outcome of a request. `read` parses the body of a 2xx response, and returns undefined if it is invalid.
 */
export function outcomeOf<T>(answer: ApiResponse, read: (json: unknown) => T | undefined): Outcome<T> {
  if (answer.kind === 'unknown') {
    return answer;
  }
  const json = parseJson(answer.body);
  if (answer.status >= 200 && answer.status < 300) {
    const value = json === undefined ? undefined : read(json);
    return value === undefined
      ? {
          kind: 'unknown',
          why: `the API server returned HTTP ${answer.status} with an invalid response body`,
        }
      : { kind: 'done', value };
  }
  return failureOf(answer.status, json, answer.retryAfterMs);
}

/** Returns the failure for a status code and, if there is one, the API server's explanation (meta/v1 Status). */
export function failureOf(code: number, explanation: unknown, retryAfterMs?: number): Failure {
  const status = explanationIn(explanation);
  const reason = status?.reason ?? '';
  const message = status?.message ?? `the API server returned HTTP ${code}`;
  const delayMs = retryAfterMs ?? secondsToMs(status?.details?.retryAfterSeconds);
  const retryAfter = delayMs === undefined ? {} : { retryAfterMs: delayMs };
  if (code === 404 && reason === 'NotFound') {
    return { kind: 'not-found', message };
  }
  if (code === 409) {
    return { kind: 'conflict', reason, message };
  }
  if (code === 410) {
    return { kind: 'gone', message };
  }
  // The API server answers a server-side apply with an unknown field or a wrong type with 500.
  return (code >= 400 && code < 500) || message.startsWith('failed to create typed patch object')
    ? { kind: 'refused', status: code, reason, message, ...retryAfter }
    : { kind: 'unknown', why: `${message} (${code}${reason === '' ? '' : ` ${reason}`})`, ...retryAfter };
}

/** Returns a human-readable clause that describes the failure. */
export function failureText(failure: Failure): string {
  switch (failure.kind) {
    case 'unknown':
      return failure.why;
    case 'refused':
      return `${failure.message} (${failure.status}${failure.reason === '' ? '' : ` ${failure.reason}`})`;
    default:
      return failure.message;
  }
}

/** Returns whether the API server rejected the request. After 408 or 429, it is only busy or still starting. */
export function isRejection(failure: Failure): boolean {
  return failure.kind === 'refused' && failure.status !== 408 && failure.status !== 429;
}

/** Recognizes the message of the NamespaceLifecycle admission plugin (Kubernetes 1.22 to 1.34). */
export function isNamespaceTerminating(failure: Failure): boolean {
  return failure.kind === 'refused' && failure.message.endsWith('because it is being terminated');
}

const statusSchema = v.object({
  kind: v.literal('Status'),
  reason: v.optional(v.string()),
  message: v.optional(v.string()),
  details: v.optional(v.object({ retryAfterSeconds: v.optional(v.number()) })),
});

/** Returns the API server's explanation, or undefined if the response is not a meta/v1 Status. */
export function explanationIn(json: unknown): v.InferOutput<typeof statusSchema> | undefined {
  const parsed = v.safeParse(statusSchema, json);
  return parsed.success ? parsed.output : undefined;
}

function secondsToMs(seconds: number | undefined): number | undefined {
  return seconds === undefined || seconds <= 0 ? undefined : seconds * 1_000;
}

/** Returns the value of a call, or undefined if the object is gone or has changed. @throws Error for other failures */
export function valueOrRetry<T>(what: string, outcome: Outcome<T>): T | undefined {
  if (outcome.kind === 'done') {
    return outcome.value;
  }
  if (outcome.kind === 'not-found' || outcome.kind === 'conflict') {
    return undefined;
  }
  throw new Error(`${what}: ${failureText(outcome)}`);
}
