/** Serves admission reviews over HTTPS. */

import type { IncomingMessage } from 'node:http';
import type { Server } from 'node:https';
import * as v from 'valibot';
import {
  type EndpointResponse,
  plainTextResponse,
} from '../../adapters/controller-runtime/endpoints/endpoint-server.ts';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectName, ObjectReader } from '../../adapters/kube/object-client-interface.ts';
import type { AdmissionInput } from '../../api/validation/evaluate-admission-rules.ts';
import { CONFIG_MAP } from '../../resources/kubernetes-resource-kinds.ts';
import { errorText } from '../../runtime/error-text.ts';
import { readUpTo } from '../../runtime/http-response.ts';
import { createBoundedServerOnlyTlsServer } from '../../runtime/http-server-with-limits.ts';
import { type ListenAddress, listenAt } from '../../runtime/listen-address.ts';
import type { Logger } from '../../runtime/logger.ts';
import { buildReviewResponse, needsLimits, readReview } from './admission-review.ts';
import { REVIEW_PATH } from './webhook-config.ts';

/** Handles the body of an admission review. */
type ReviewHandler = (body: string, signal: AbortSignal) => Promise<EndpointResponse>;

/** The API server keeps one or two connections, and opens more under load. */
const CONNECTION_LIMITS = { connections: 64 } as const;
/** A review contains the object twice, before and after the change. quorate's objects are a few KiB each. */
const REVIEW_BYTES_MAX = 1024 * 1024;
/** Shorter than the API server's timeout, so that the API server logs the actual cause. */
const HANDLER_TIMEOUT_MS = 4_000;

/**
 * Serves reviews at `address` until the server is closed. Rejects if the address is in use. The server accepts
 * connections only after it has been given a certificate. Clients are not authenticated, because responses reveal only
 * the rules.
 */
export async function openWebhookServer(address: ListenAddress, handler: ReviewHandler): Promise<Server> {
  const server = createBoundedServerOnlyTlsServer(CONNECTION_LIMITS, (request, response) => {
    void handleRequest(request, handler).then(({ status, body, contentType }) => {
      // Otherwise the unread part of the body would be parsed as the next request.
      const closeHeader = request.complete ? {} : { connection: 'close' };
      response.writeHead(status, {
        'content-type': contentType,
        'cache-control': 'no-store',
        ...closeHeader,
      });
      response.end(body);
    });
  });
  await listenAt(server, address);
  return server;
}

/** Handles one request. Never rejects. */
async function handleRequest(request: IncomingMessage, handler: ReviewHandler): Promise<EndpointResponse> {
  const path = URL.parse(request.url ?? '/', 'https://operator')?.pathname;
  if (path !== REVIEW_PATH) {
    return plainTextResponse(404, `not found; the only endpoint is ${REVIEW_PATH}\n`);
  }
  if (request.method !== 'POST') {
    return plainTextResponse(405, 'method not allowed; use POST\n');
  }
  try {
    const body = await readUpTo(REVIEW_BYTES_MAX, request);
    return body === undefined
      ? plainTextResponse(413, `the request body exceeds the limit of ${REVIEW_BYTES_MAX} bytes\n`)
      : await handler(body, AbortSignal.timeout(HANDLER_TIMEOUT_MS));
  } catch (error) {
    return plainTextResponse(500, `${errorText(error)}\n`);
  }
}

/** The outcome of a review, as a metric label. */
export type ReviewOutcome = 'allowed' | 'refused' | 'unanswered';

type ReviewHandlerDeps = {
  readonly reader: Pick<ObjectReader, 'read'>;
  /** The ConfigMap with the administrator's limits. It may not exist. */
  readonly limits: ObjectName;
  readonly logger: Logger;
  readonly onOutcome: (outcome: ReviewOutcome) => void;
};

type Limits = AdmissionInput<unknown>['limits'];

const limitsSchema = v.object({ data: v.optional(v.record(v.string(), v.string()), {}) });

/**
 * Returns a handler that validates reviews against the rules. If the review or the limits cannot be read, it responds
 * with an error. The API server ignores that error and allows the request.
 */
export function createReviewHandler({ reader, limits, logger, onOutcome }: ReviewHandlerDeps): ReviewHandler {
  const fail = (status: number, why: string): EndpointResponse => {
    onOutcome('unanswered');
    logger.warn({ status }, `failed to process an admission review: ${why}`);
    return plainTextResponse(status, `${why}\n`);
  };
  return async (body, signal) => {
    const reading = readReview(body);
    if (reading.kind === 'unreadable') {
      return fail(400, reading.why);
    }
    const { review } = reading;
    const currentLimits = needsLimits(review) ? await readLimits(reader, limits, signal) : {};
    if (typeof currentLimits === 'string') {
      return fail(503, currentLimits);
    }
    const answer = buildReviewResponse(review, currentLimits);
    if (answer.kind === 'unreadable') {
      return fail(400, answer.why);
    }
    onOutcome(answer.refusal === undefined ? 'allowed' : 'refused');
    if (answer.refusal !== undefined) {
      const { name, field } = answer.refusal;
      const { namespace, name: object } = (review.next ?? review.before)?.metadata ?? {};
      logger.info({ rule: name, field, namespace, object }, 'denied an admission request');
    }
    return { status: 200, body: JSON.stringify(answer.body), contentType: 'application/json' };
  };
}

/** Returns the limits, or a message that says why they cannot be read. */
async function readLimits(
  reader: Pick<ObjectReader, 'read'>,
  place: ObjectName,
  signal: AbortSignal,
): Promise<Limits | string> {
  const found = await reader.read(CONFIG_MAP, place, signal);
  if (found.kind === 'not-found') {
    return {};
  }
  if (found.kind !== 'done') {
    return `failed to read ConfigMap ${place.name}: ${failureText(found)}`;
  }
  const parsed = v.safeParse(limitsSchema, found.value);
  return parsed.success ? parsed.output.data : `ConfigMap ${place.name} contains values that are not strings`;
}
