import type { PodSpec } from '../../adapters/kube/kubernetes-models.ts';
import type { ObjectName, ObjectReader } from '../../adapters/kube/object-client-interface.ts';
import { LEASE } from '../../adapters/kube/resource-type.ts';
import { DEPLOYMENT } from '../../resources/kubernetes-resource-kinds.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { listAll } from '../checked-api.ts';
import type { InspectedOperator } from './observed-cluster-state.ts';

/** The labels that the chart and install.yaml set on the operator. */
export const OPERATOR_SELECTOR = 'app.kubernetes.io/name=quorate,app.kubernetes.io/component=operator';

const SECRETS_ROLE_FLAG = '--secrets-role=';

/** Returns the operator Deployments of all namespaces, or undefined if the user cannot list them. */
export async function findOperators(
  api: Pick<ObjectReader, 'list' | 'read'>,
  signal: AbortSignal,
): Promise<readonly InspectedOperator[] | undefined> {
  const listed = await listAll(api, DEPLOYMENT, { labelSelector: OPERATOR_SELECTOR }, signal);
  if (listed.kind !== 'done') {
    return undefined;
  }
  const operators = listed.value.map(({ metadata: { name, namespace = '' }, spec, status }) => {
    const available = status?.conditions?.find(({ type }) => type === 'Available');
    const since = available?.status === 'False' ? Date.parse(available.lastTransitionTime ?? '') : Number.NaN;
    return {
      name,
      namespace,
      isAvailable: (status?.availableReplicas ?? 0) > 0,
      ...(spec?.template.metadata?.labels && { podLabels: spec.template.metadata.labels }),
      isWanted: spec?.replicas !== 0,
      sinceMs: Number.isNaN(since) ? undefined : since,
      secretsAccess: spec?.template.spec && secretsAccessOf(namespace, spec.template.spec),
    };
  });
  return Promise.all(operators.map((operator) => withLease(api, operator, signal)));
}

function secretsAccessOf(
  namespace: string,
  { serviceAccountName, containers }: PodSpec,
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

/** The operator renews its Lease every 5 s. */
const RENEWAL_MS_MAX = 7_000;

type LeaseState = { readonly isRenewed: boolean; readonly renewedAtMs: number };

/**
 * Checks whether an operator renews its Lease. A Deployment on a lost node stays available for almost a minute. Returns
 * undefined if the Lease cannot be read.
 */
async function checkLease(
  api: Pick<ObjectReader, 'read'>,
  name: ObjectName,
  signal: AbortSignal,
): Promise<LeaseState | undefined> {
  const read = async (): Promise<number | undefined> => {
    const found = await api.read(LEASE, name, signal);
    const time = found.kind === 'done' ? found.value.spec?.renewTime : undefined;
    return time ? Date.parse(time) : undefined;
  };
  const renewedAtMs = await read();
  if (renewedAtMs === undefined) {
    return undefined;
  }
  if (Math.abs(Date.now() - renewedAtMs) <= RENEWAL_MS_MAX) {
    return { isRenewed: true, renewedAtMs };
  }
  // The local clock may differ from the operator's clock, so wait for one renewal before reporting the operator as
  // down.
  await pause(RENEWAL_MS_MAX, signal);
  return { isRenewed: (await read()) !== renewedAtMs, renewedAtMs };
}
