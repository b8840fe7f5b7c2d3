import * as v from 'valibot';
import type { ApiTransport } from './api-transport.ts';
import { type Outcome, outcomeOf } from './outcome.ts';

/** What somebody wants to do, as Roles have it. */
export type Wish = {
  readonly verb: string;
  /** Empty for the core group. */
  readonly group: string;
  /** Such as `pods/exec`. */
  readonly resource: string;
  /** All namespaces unless given. */
  readonly namespace?: string | undefined;
};

const REVIEW_TIMEOUT_MS = 10_000;
/** The answer has a dozen short fields, and the reason of an authorizer. */
const REVIEW_BYTES_MAX = 64 * 1024;
const PATH = '/apis/authorization.k8s.io/v1/selfsubjectaccessreviews';

const reviewSchema = v.object({ status: v.object({ allowed: v.boolean() }) });

/** Whether we may do that, as `kubectl auth can-i` asks it. */
export async function mayDo(
  transport: Pick<ApiTransport, 'exchange'>,
  { verb, group, resource: path, namespace }: Wish,
  signal: AbortSignal,
): Promise<Outcome<boolean>> {
  const [resource, subresource] = path.split('/');
  const resourceAttributes = { verb, group, resource, subresource, namespace };
  const body = JSON.stringify({
    apiVersion: 'authorization.k8s.io/v1',
    kind: 'SelfSubjectAccessReview',
    spec: { resourceAttributes },
  });
  const answer = await transport.exchange(
    {
      method: 'POST',
      path: PATH,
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
