/** Evaluates NetworkPolicies (networking.k8s.io/v1) as the Kubernetes API documentation specifies. */

import type {
  NetworkPolicy,
  NetworkPolicyPeer,
  NetworkPolicyPort,
} from '../../adapters/kube/kubernetes-models.ts';
import type { Labels } from '../../api/types/kubernetes.ts';

/** Every namespace has this label with its name since Kubernetes 1.21. */
export const NAMESPACE_NAME_LABEL = 'kubernetes.io/metadata.name';

export type NetworkPod = {
  readonly namespace: string;
  readonly labels: Labels;
  /** Port numbers by name, for policies that use named ports. */
  readonly portNames?: Readonly<Record<string, number>>;
};

/** An end is undefined if it is not a Pod whose labels are known. The port can be unknown too. */
type Connection = NetworkPolicyPort & {
  readonly from: NetworkPod | undefined;
  readonly to: NetworkPod | undefined;
};

/** `unknown` means that the result depends on addresses, or on labels that are not known. */
export type TrafficVerdict = 'allowed' | 'unknown' | 'denied';

type Direction = 'Ingress' | 'Egress';
type Selector = NonNullable<NetworkPolicyPeer['podSelector']>;

/** A connection must be allowed out of its source and into its destination. */
export function evaluateTraffic(policies: readonly NetworkPolicy[], connection: Connection): TrafficVerdict {
  return worstVerdictOf([
    evaluate(policies, 'Egress', connection),
    evaluate(policies, 'Ingress', connection),
  ]);
}

export function worstVerdictOf(verdicts: readonly TrafficVerdict[]): TrafficVerdict {
  return (['denied', 'unknown'] as const).find((verdict) => verdicts.includes(verdict)) ?? 'allowed';
}

export function bestVerdictOf(verdicts: readonly TrafficVerdict[]): TrafficVerdict {
  return (['allowed', 'unknown'] as const).find((verdict) => verdicts.includes(verdict)) ?? 'denied';
}

/** Returns whether the policy limits the Pod to the traffic that a rule allows. */
export function isolates({ metadata, spec }: NetworkPolicy, direction: Direction, pod: NetworkPod): boolean {
  return (
    metadata.namespace === pod.namespace &&
    spec?.policyTypes?.includes(direction) === true &&
    matchesSelector(spec.podSelector, pod.labels)
  );
}

function evaluate(
  policies: readonly NetworkPolicy[],
  direction: Direction,
  connection: Connection,
): TrafficVerdict {
  const [own, other] =
    direction === 'Egress' ? [connection.from, connection.to] : [connection.to, connection.from];
  const isolating = policies.filter((policy) => own !== undefined && isolates(policy, direction, own));
  if (own === undefined || isolating.length === 0) {
    return 'allowed';
  }

  const rules = isolating.flatMap(({ spec }) =>
    direction === 'Egress'
      ? (spec?.egress ?? []).map(({ to: peers = [], ports = [] }) => ({ peers, ports }))
      : (spec?.ingress ?? []).map(({ from: peers = [], ports = [] }) => ({ peers, ports })),
  );
  if (connection.port === undefined && rules.some(({ ports }) => ports.length > 0)) {
    return rules.some(({ peers, ports }) => peers.length + ports.length === 0) ? 'allowed' : 'unknown';
  }
  return bestVerdictOf(
    rules
      .filter(({ ports }) => ports.length === 0 || ports.some((port) => coversPort(port, connection)))
      .flatMap(({ peers }) =>
        peers.length === 0 ? 'allowed' : peers.map((peer) => evaluatePeer(peer, own.namespace, other)),
      ),
  );
}

function coversPort({ port, endPort, protocol = 'TCP' }: NetworkPolicyPort, connection: Connection): boolean {
  const first = typeof port === 'string' ? (connection.to?.portNames?.[port] ?? Number.NaN) : port;
  const actual = Number(connection.port);
  return (
    protocol === (connection.protocol ?? 'TCP') &&
    (first === undefined || (actual >= first && actual <= (endPort ?? first)))
  );
}

function evaluatePeer(
  { podSelector, namespaceSelector, ipBlock }: NetworkPolicyPeer,
  namespace: string,
  pod: NetworkPod | undefined,
): TrafficVerdict {
  if (ipBlock !== undefined || pod === undefined) {
    return 'unknown';
  }
  if (!matchesSelector(podSelector, pod.labels)) {
    return 'denied';
  }

  const selector = namespaceSelector ?? { matchLabels: { [NAMESPACE_NAME_LABEL]: namespace } };
  if (requirementsOf(selector).some(({ key }) => key !== NAMESPACE_NAME_LABEL)) {
    return 'unknown';
  }
  return matchesSelector(selector, { [NAMESPACE_NAME_LABEL]: pod.namespace }) ? 'allowed' : 'denied';
}

/** Evaluates a label selector, or a term of a node selector. An absent selector matches everything. */
export function matchesSelector(selector: Selector | undefined, labels: Labels): boolean {
  return requirementsOf(selector ?? {}).every(({ key, operator, values = [] }) => {
    const value = Object.hasOwn(labels, key) ? labels[key] : undefined;
    const results: Readonly<Record<string, boolean>> = {
      In: value !== undefined && values.includes(value),
      NotIn: value === undefined || !values.includes(value),
      Exists: value !== undefined,
      DoesNotExist: value === undefined,
      Gt: Number(value) > Number(values[0]),
      Lt: Number(value) < Number(values[0]),
    };
    return results[operator] === true;
  });
}

function requirementsOf({
  matchLabels = {},
  matchExpressions = [],
}: Selector): NonNullable<Selector['matchExpressions']> {
  const equalities = Object.entries(matchLabels).map(([key, value]) => ({
    key,
    operator: 'In',
    values: [value],
  }));
  return [...equalities, ...matchExpressions];
}
