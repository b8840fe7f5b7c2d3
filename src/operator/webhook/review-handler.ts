import * as v from 'valibot';
import {
  type EndpointResponse,
  plainTextResponse,
} from '../../adapters/controller-runtime/endpoints/endpoint-server.ts';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectName, ObjectReader } from '../../adapters/kube/object-client-interface.ts';
import type { AdmissionInput } from '../../api/validation/evaluate-admission-rules.ts';
import { CONFIG_MAP } from '../../resources/kubernetes-resource-kinds.ts';
import type { Logger } from '../../runtime/logger.ts';
import { buildReviewResponse, needsLimits, readReview } from './admission-review.ts';
import type { ReviewHandler } from './webhook-server.ts';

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
