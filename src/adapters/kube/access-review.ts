import * as v from 'valibot';
import { type Outcome, outcomeOf } from './api-call-outcome.ts';
import type { ApiTransport } from './api-transport.ts';
import type { AccessReviewSpec } from './kubernetes-models.ts';

/** An action to check, in the terms of an RBAC rule. */
export type AccessReviewRequest = {
  readonly verb: string;
  /** Empty for the core group. */
  readonly group: string;
  /** Such as `pods/exec`. */
  readonly resource: string;
  /** Defaults to all namespaces. */
  readonly namespace?: string | undefined;
  /** `NAMESPACE:NAME`. Defaults to the current user. An admin of `namespace` may ask about a ServiceAccount. */
  readonly serviceAccount?: string;
};

const REVIEW_TIMEOUT_MS = 10_000;
/** The response has a dozen short fields, plus the authorizer's reason. */
const REVIEW_BYTES_MAX = 64 * 1024;
const API_PATH = '/apis/authorization.k8s.io/v1';

const reviewSchema = v.object({ status: v.object({ allowed: v.boolean() }) });

/** Returns whether the user may perform the action, like `kubectl auth can-i`. */
export async function checkAccess(
  transport: Pick<ApiTransport, 'exchange'>,
  { verb, group, resource: path, namespace, serviceAccount }: AccessReviewRequest,
  signal: AbortSignal,
): Promise<Outcome<boolean>> {
  const [resource, subresource] = path.split('/');
  const spec: AccessReviewSpec = { resourceAttributes: { verb, group, resource, subresource, namespace } };
  const body = JSON.stringify({
    apiVersion: 'authorization.k8s.io/v1',
    ...(serviceAccount === undefined
      ? { kind: 'SelfSubjectAccessReview', spec }
      : {
          kind: 'LocalSubjectAccessReview',
          metadata: { namespace },
          spec: { ...spec, ...subjectOf(serviceAccount) },
        }),
  });
  const reviews =
    serviceAccount === undefined
      ? 'selfsubjectaccessreviews'
      : `namespaces/${namespace}/localsubjectaccessreviews`;

  const answer = await transport.exchange(
    {
      method: 'POST',
      path: `${API_PATH}/${reviews}`,
      body,
      contentType: 'application/json',
      timeoutMs: REVIEW_TIMEOUT_MS,
      bodyBytesMax: REVIEW_BYTES_MAX,
    },
    signal,
  );
  return outcomeOf(answer, (json) => {
    const parsed = v.safeParse(reviewSchema, json);
    return parsed.success ? parsed.output.status.allowed : undefined;
  });
}

/** Returns the user and the groups as which a ServiceAccount authenticates. */
function subjectOf(serviceAccount: string): AccessReviewSpec {
  const [namespace] = serviceAccount.split(':');
  return {
    user: `system:serviceaccount:${serviceAccount}`,
    groups: ['system:authenticated', 'system:serviceaccounts', `system:serviceaccounts:${namespace}`],
  };
}
