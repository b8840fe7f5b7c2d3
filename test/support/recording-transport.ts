/** A fake API server that responds to any request, and records the requests. */
import { once } from 'node:events';
import type { ApiRequest, ApiResponse, ApiTransport } from '../../src/adapters/kube/api-transport.ts';
import fc from './fast-check.ts';
import { resourceInPath } from './resource-in-path.ts';

/** The outcome of a request. With `new`, no object exists yet, and any object can be created. */
export type RequestOutcome = 'done' | 'new' | 'not-found' | 'conflict' | 'forbidden' | 'silent';

/** A request and the HTTP status of its response, or 0 if there was no response. */
export type RecordedRequest = ApiRequest & { readonly status: number };

/** A sequence of outcomes, which is applied cyclically. */
export const anyRequestOutcomes: fc.Arbitrary<readonly RequestOutcome[]> = fc.array(
  fc.oneof(
    { weight: 6, arbitrary: fc.constant<RequestOutcome>('done') },
    { weight: 3, arbitrary: fc.constant<RequestOutcome>('new') },
    { weight: 1, arbitrary: fc.constant<RequestOutcome>('not-found') },
    { weight: 1, arbitrary: fc.constantFrom<RequestOutcome>('conflict', 'forbidden', 'silent') },
  ),
  { minLength: 1, maxLength: 20 },
);

/** Metadata that every object in a response has. */
type Known = {
  readonly labels?: Readonly<Record<string, string>>;
  readonly annotations?: Readonly<Record<string, string>>;
};

/**
 * Returns a transport that responds with these outcomes. A successful response contains the object that was sent, or
 * else an object with the `known` metadata.
 */
export function aRecordingTransport(
  outcomes: readonly RequestOutcome[],
  known: Known,
  requests: RecordedRequest[],
): ApiTransport {
  return {
    exchange: async (request) => {
      const outcome = outcomes[requests.length % outcomes.length] ?? 'done';
      const answer = answerTo(request, outcome, known);
      requests.push({ ...request, status: answer.kind === 'answered' ? answer.status : 0 });
      return answer;
    },
    stream: async (request, signal) => {
      requests.push({ ...request, status: 200 });
      return { kind: 'streaming', chunks: emptyStreamUntil(signal) };
    },
    close: async () => {},
  };
}

function emptyStreamUntil(signal: AbortSignal): AsyncIterable<Uint8Array> {
  const next = async (): Promise<IteratorReturnResult<undefined>> => {
    if (!signal.aborted) {
      await once(signal, 'abort');
    }
    return { done: true, value: undefined };
  };
  return { [Symbol.asyncIterator]: () => ({ next }) };
}

const REFUSALS = {
  'not-found': [404, 'NotFound'],
  conflict: [409, 'Conflict'],
  forbidden: [403, 'Forbidden'],
} as const;

function answerTo(request: ApiRequest, drawn: RequestOutcome, known: Known): ApiResponse {
  const isNew = drawn === 'new';
  const outcome = isNew ? (request.method === 'GET' ? 'not-found' : 'done') : drawn;
  if (outcome === 'silent') {
    return { kind: 'unknown', why: 'no answer in time' };
  }
  if (outcome !== 'done') {
    const [status, reason] = REFUSALS[outcome];
    return { kind: 'answered', status, body: JSON.stringify({ kind: 'Status', reason, message: outcome }) };
  }
  const { name, namespace, subresource } = resourceInPath(request.path);
  const sent = request.body === undefined ? {} : JSON.parse(request.body);
  const metadata = { uid: 'any', resourceVersion: '8', ...known, name, namespace, ...sent.metadata };
  const isList = name === undefined && request.method === 'GET';
  const item = { metadata: { ...metadata, name: 'one', namespace: namespace ?? 'anywhere' } };
  const body = isList ? { metadata, items: [item] } : { spec: {}, ...sent, metadata };
  // A request that has a UID or targets a subresource does not create an object.
  const isCreated = isNew && sent.metadata?.uid === undefined && subresource === undefined;
  return { kind: 'answered', status: isCreated ? 201 : 200, body: JSON.stringify(body) };
}
