import * as v from 'valibot';
import type { ObjectReader } from '../../adapters/kube/object-client-interface.ts';
import { DEPLOYMENT } from '../../resources/kubernetes-resource-kinds.ts';
import { maybe } from '../../resources/read/why-pod-is-not-running.ts';
import { listAll } from './list-all.ts';
import type { InspectedOperator } from './observed-cluster-state.ts';
import { checkLease } from './operator-lease.ts';

/** The labels that the chart and install.yaml set on the operator. */
export const OPERATOR_SELECTOR = 'app.kubernetes.io/name=quorate,app.kubernetes.io/component=operator';

const SECRETS_ROLE_FLAG = '--secrets-role=';

const podSpecSchema = v.object({
  serviceAccountName: maybe(v.string()),
  containers: v.array(v.object({ args: maybe(v.array(v.string())) })),
});
const deploymentSchema = v.object({
  metadata: v.object({ name: v.string(), namespace: v.string() }),
  spec: v.object({ replicas: maybe(v.number()), template: maybe(v.object({ spec: podSpecSchema })) }),
  status: maybe(
    v.object({
      availableReplicas: maybe(v.number()),
      conditions: maybe(
        v.array(v.object({ type: v.string(), status: v.string(), lastTransitionTime: maybe(v.string()) })),
      ),
    }),
  ),
});

/** Returns the operator Deployments of all namespaces, or undefined if the user cannot list them. */
export async function findOperators(
  api: Pick<ObjectReader, 'list' | 'read'>,
  signal: AbortSignal,
): Promise<readonly InspectedOperator[] | undefined> {
  const listed = await listAll(api, DEPLOYMENT, { labelSelector: OPERATOR_SELECTOR }, signal);
  if (listed.kind !== 'done') {
    return undefined;
  }
  const operators = listed.value.flatMap((object) => {
    const parsed = v.safeParse(deploymentSchema, object);
    if (!parsed.success) {
      return [];
    }
    const { metadata, spec, status } = parsed.output;
    const available = status?.conditions?.find(({ type }) => type === 'Available');
    const since = available?.status === 'False' ? Date.parse(available.lastTransitionTime ?? '') : Number.NaN;
    return {
      ...metadata,
      isAvailable: (status?.availableReplicas ?? 0) > 0,
      isWanted: spec.replicas !== 0,
      sinceMs: Number.isNaN(since) ? undefined : since,
      secretsAccess:
        spec.template == null ? undefined : secretsAccessOf(metadata.namespace, spec.template.spec),
    };
  });
  return Promise.all(operators.map((operator) => withLease(api, operator, signal)));
}

function secretsAccessOf(
  namespace: string,
  { serviceAccountName, containers }: v.InferOutput<typeof podSpecSchema>,
): InspectedOperator['secretsAccess'] {
  const flag = containers.flatMap(({ args }) => args ?? []).find((arg) => arg.startsWith(SECRETS_ROLE_FLAG));
  return flag === undefined
    ? undefined
    : {
        clusterRole: flag.slice(SECRETS_ROLE_FLAG.length),
        serviceAccount: `${namespace}:${serviceAccountName ?? 'default'}`,
      };
}

/** The chart names the Lease after the Deployment. */
async function withLease(
  api: Pick<ObjectReader, 'read'>,
  operator: InspectedOperator,
  signal: AbortSignal,
): Promise<InspectedOperator> {
  const { namespace, name, isAvailable } = operator;
  const lease = isAvailable ? await checkLease(api, { namespace, name }, signal) : undefined;
  if (lease === undefined) {
    return operator;
  }
  return lease.isRenewed
    ? { ...operator, isRenewingLease: true }
    : { ...operator, isRenewingLease: false, isAvailable: false, sinceMs: lease.renewedAtMs };
}
