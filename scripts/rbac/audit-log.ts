/**
 * Reads the API calls from an API server's audit log (audit.k8s.io/v1, one line of JSON for each event, level
 * Metadata). The audit log is the only source that has the account, the parsed request and the RBAC decision for every
 * call. A proxy would see only the clients that are configured to use it.
 */
import * as v from 'valibot';
import type { Call } from './permission.ts';

export type AuditedCall = Call & {
  /** Such as `system:serviceaccount:NAMESPACE:NAME`. */
  readonly account: string;
  /** Undefined if the request has no namespace. */
  readonly namespace: string | undefined;
  /** Whether RBAC allowed the call. Quotas and other admission checks might still have rejected it. */
  readonly isAllowed: boolean;
};

const eventSchema = v.object({
  kind: v.literal('Event'),
  verb: v.string(),
  user: v.object({ username: v.string() }),
  /** Absent for non-resource requests, such as `/version`. */
  objectRef: v.optional(
    v.object({
      resource: v.optional(v.string(), ''),
      subresource: v.optional(v.string(), ''),
      apiGroup: v.optional(v.string(), ''),
      namespace: v.optional(v.string()),
      name: v.optional(v.string()),
    }),
  ),
  responseStatus: v.optional(v.object({ code: v.optional(v.number()) }), {}),
  annotations: v.optional(v.record(v.string(), v.string()), {}),
});

/** An annotation on every request that was allowed or denied (since Kubernetes 1.9). */
const DECISION = 'authorization.k8s.io/decision';
const CREATED = 201;

/** Returns the calls in `log` in order, ignoring an incomplete last line. @throws Error if another line is invalid */
export function callsInAuditLog(log: string): readonly AuditedCall[] {
  const lines = log.split('\n');
  const complete = log.endsWith('\n') ? lines : lines.slice(0, -1);
  return complete.filter((line) => line !== '').flatMap(callsIn);
}

function callsIn(line: string): readonly AuditedCall[] {
  const event = v.parse(v.pipe(v.string(), v.parseJson(), eventSchema), line);
  const { verb, objectRef, responseStatus, annotations } = event;
  if (objectRef === undefined) {
    return [];
  }
  const { resource, subresource, apiGroup: group, namespace, name } = objectRef;
  const call: AuditedCall = {
    account: event.user.username,
    group,
    resource: subresource === '' ? resource : `${resource}/${subresource}`,
    verb,
    namespace,
    name,
    isAllowed: annotations[DECISION] === 'allow',
  };
  // A server-side apply that creates an object also needs `create`, which is not logged (`withAuthorization`,
  // Kubernetes 1.34).
  return verb === 'patch' && responseStatus.code === CREATED
    ? [call, { ...call, verb: 'create', name: undefined }]
    : [call];
}
