/** Parses an admission.k8s.io/v1 AdmissionReview and builds the response. Pure. */
import * as v from 'valibot';
import type { KubeStatus } from '../../adapters/kube/kubernetes-models.ts';
import {
  type AdmissionInput,
  type KindRules,
  type RuleViolation,
  validateRequest,
  validateScaleRequest,
} from '../../api/validation/evaluate-admission-rules.ts';
import type { RuleSubject } from '../../api/validation/rule-definition.ts';
import { KIND_RULES, type KindName } from '../../api/validation/rules-by-resource-kind.ts';
import { errorText } from '../../runtime/error-text.ts';

export type Review = {
  readonly uid: string;
  /** Undefined for other kinds, which are always allowed. */
  readonly kind: KindName | undefined;
  /** Whether the request only sets the size, through the `scale` subresource. */
  readonly isScale: boolean;
  readonly next: RuleSubject<unknown> | undefined;
  readonly before: RuleSubject<unknown> | undefined;
  /** Whether the object is being deleted. If so, all changes are allowed, so that finalizers can be removed. */
  readonly isDeleting: boolean;
};

type ParsedReview =
  | { readonly kind: 'read'; readonly review: Review }
  | { readonly kind: 'unreadable'; readonly why: string };

/** The `status.code` of a denial, the same as for an object that violates its schema. */
const UNPROCESSABLE = 422;

const KINDS: ReadonlyMap<string, KindName> = new Map([
  ['etcdclusters', 'EtcdCluster'],
  ['etcdbackups', 'EtcdBackup'],
  ['etcdrestores', 'EtcdRestore'],
]);

const objectSchema = v.object({
  metadata: v.object({
    name: v.optional(v.string(), ''),
    namespace: v.optional(v.string()),
    annotations: v.optional(v.record(v.string(), v.string())),
    deletionTimestamp: v.optional(v.string()),
  }),
  spec: v.optional(v.looseObject({ replicas: v.optional(v.unknown()) }), {}),
  status: v.fallback(
    v.object({
      clusterID: v.optional(v.string()),
      generation: v.optional(v.number(), 1),
      migration: v.optional(v.object({ state: v.string() })),
    }),
    { generation: 1 },
  ),
});
type ReviewedObject = v.InferOutput<typeof objectSchema>;

const reviewSchema = v.object({
  apiVersion: v.literal('admission.k8s.io/v1'),
  kind: v.literal('AdmissionReview'),
  request: v.object({
    uid: v.pipe(v.string(), v.nonEmpty()),
    resource: v.object({ group: v.string(), resource: v.string() }),
    subResource: v.optional(v.string(), ''),
    namespace: v.optional(v.string()),
    object: v.nullish(objectSchema),
    oldObject: v.nullish(objectSchema),
  }),
});

/** Parses the body of a request. Never throws. */
export function readReview(text: string): ParsedReview {
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), reviewSchema), text);
  if (!parsed.success) {
    const [issue] = parsed.issues;
    const path = v.getDotPath(issue);
    return { kind: 'unreadable', why: `not a valid v1 AdmissionReview: ${path ?? 'body'}: ${issue.message}` };
  }
  const { uid, resource, subResource, namespace, object, oldObject } = parsed.output.request;
  const isScale = subResource === 'scale';
  const toInput = (each: ReviewedObject | null | undefined): RuleSubject<unknown> | undefined =>
    each === null || each === undefined ? undefined : ruleInputOf(each, namespace, isScale);
  const isKnown = resource.group === 'etcd.etcd.io' && (subResource === '' || isScale);
  return {
    kind: 'read',
    review: {
      uid,
      kind: isKnown ? KINDS.get(resource.resource) : undefined,
      isScale,
      next: toInput(object),
      before: toInput(oldObject),
      isDeleting: oldObject?.metadata.deletionTimestamp !== undefined,
    },
  };
}

/** Returns whether the response depends on the administrator's limits. */
export function needsLimits({ kind, next, isDeleting }: Review): boolean {
  return (
    kind !== undefined &&
    next !== undefined &&
    !isDeleting &&
    rulesOf(kind).requests.some((rule) => rule.isAboutLimits)
  );
}

type ReviewAnswer =
  | { readonly kind: 'answered'; readonly body: object; readonly refusal: RuleViolation | undefined }
  | { readonly kind: 'unreadable'; readonly why: string };

/** Builds the response to a review. Never throws: a spec that does not match its schema is reported as unreadable. */
export function buildReviewResponse(review: Review, limits: AdmissionInput<unknown>['limits']): ReviewAnswer {
  try {
    const refusal = review.isDeleting ? undefined : refusalIn(review, limits);
    return { kind: 'answered', body: bodyOf(review.uid, refusal), refusal };
  } catch (error) {
    return {
      kind: 'unreadable',
      why: `the object does not match the schema of its kind: ${errorText(error)}`,
    };
  }
}

function refusalIn(
  { kind, isScale, next, before }: Review,
  limits: AdmissionInput<unknown>['limits'],
): RuleViolation | undefined {
  if (kind === undefined) {
    return undefined;
  }
  const request = { next, before, limits };
  return isScale ? validateScaleRequest(rulesOf(kind), request) : validateRequest(rulesOf(kind), request);
}

/**
 * The cast is safe because the API server validates the schema first, so the spec has the type that the rules expect.
 */
function rulesOf(kind: KindName): KindRules<unknown> {
  return KIND_RULES[kind] as KindRules<unknown>;
}

/** Converts a reviewed object to the input of the rules. A Scale object omits a size of 0. */
function ruleInputOf(
  { metadata, spec, status }: ReviewedObject,
  namespace: string | undefined,
  isScale: boolean,
): RuleSubject<unknown> {
  const { deletionTimestamp: _, ...rest } = metadata;
  return {
    metadata: { ...rest, namespace: rest.namespace ?? namespace },
    spec: isScale ? { size: spec.replicas ?? 0 } : spec,
    isFormed: status.clusterID !== undefined || status.generation > 1,
    migrationState: status.migration?.state,
  };
}

function bodyOf(uid: string, refusal: RuleViolation | undefined): object {
  const verdict = refusal === undefined ? { allowed: true } : { allowed: false, status: statusOf(refusal) };
  return { apiVersion: 'admission.k8s.io/v1', kind: 'AdmissionReview', response: { uid, ...verdict } };
}

function statusOf({ field, message }: RuleViolation): KubeStatus {
  return {
    status: 'Failure',
    message,
    reason: 'Invalid',
    code: UNPROCESSABLE,
    details: { causes: [{ reason: 'FieldValueInvalid', field, message }] },
  };
}
