/**
 * Evaluates NetworkPolicies (networking.k8s.io/v1) as the API documentation specifies. Only the features that quorate's
 * policies use are supported. Any other feature is an error, so that traffic is never misjudged as allowed or denied.
 * Nodes are not modeled, because traffic from a kubelet to its own Pods is always allowed.
 */
import * as v from 'valibot';

export type NetworkPod = {
  readonly namespace: string;
  readonly labels: Readonly<Record<string, string>>;
  /** Port numbers by name, for policies that use named ports. */
  readonly portNames?: Readonly<Record<string, number>>;
};

const labels = v.record(v.string(), v.string());
const selectorSchema = v.strictObject({ matchLabels: v.optional(labels, {}) });
const peerSchema = v.strictObject({
  podSelector: v.optional(selectorSchema),
  namespaceSelector: v.optional(selectorSchema),
});
const portsSchema = v.pipe(
  v.array(v.strictObject({ port: v.union([v.number(), v.string()]), protocol: v.picklist(['TCP', 'UDP']) })),
  v.minLength(1),
);
const policySchema = v.looseObject({
  kind: v.literal('NetworkPolicy'),
  metadata: v.looseObject({ namespace: v.string() }),
  spec: v.strictObject({
    podSelector: selectorSchema,
    policyTypes: v.array(v.picklist(['Ingress', 'Egress'])),
    ingress: v.optional(
      v.array(
        v.strictObject({ from: v.optional(v.pipe(v.array(peerSchema), v.minLength(1))), ports: portsSchema }),
      ),
      [],
    ),
    egress: v.optional(
      v.array(
        v.strictObject({ to: v.optional(v.pipe(v.array(peerSchema), v.minLength(1))), ports: portsSchema }),
      ),
      [],
    ),
  }),
});

type Policy = v.InferOutput<typeof policySchema>;
type Peer = v.InferOutput<typeof peerSchema>;
type Ports = v.InferOutput<typeof portsSchema>;

/**
 * Returns whether the policies allow a TCP connection from `from` to `port` of `to`.
 * @throws ValiError if a policy uses an unsupported feature
 */
export function isTrafficAllowed(
  policies: readonly unknown[],
  from: NetworkPod,
  to: NetworkPod,
  port: number,
): boolean {
  const all = policies.map((policy) => v.parse(policySchema, policy));
  const into = all.filter((policy) => appliesTo(policy, 'Ingress', to));
  const outOf = all.filter((policy) => appliesTo(policy, 'Egress', from));
  return (
    isOpen(into, ({ metadata, spec }) =>
      spec.ingress.some((rule) => matches(rule.from, rule.ports, metadata.namespace, from, to, port)),
    ) &&
    isOpen(outOf, ({ metadata, spec }) =>
      spec.egress.some((rule) => matches(rule.to, rule.ports, metadata.namespace, to, to, port)),
    )
  );
}

function appliesTo({ metadata, spec }: Policy, type: 'Ingress' | 'Egress', pod: NetworkPod): boolean {
  return (
    spec.policyTypes.includes(type) &&
    metadata.namespace === pod.namespace &&
    isSelected(spec.podSelector.matchLabels, pod.labels)
  );
}

/** A Pod that no policy selects is open. Otherwise, policies are additive. */
function isOpen(policies: readonly Policy[], allows: (policy: Policy) => boolean): boolean {
  return policies.length === 0 || policies.some(allows);
}

function matches(
  peers: readonly Peer[] | undefined,
  ports: Ports,
  namespace: string,
  other: NetworkPod,
  to: NetworkPod,
  port: number,
): boolean {
  const isPort = ports.some(
    (each) =>
      each.protocol === 'TCP' &&
      (typeof each.port === 'number' ? each.port : to.portNames?.[each.port]) === port,
  );
  return isPort && (peers === undefined || peers.some((peer) => isPeer(peer, namespace, other)));
}

/** Without a namespaceSelector, a peer matches only the policy's namespace. Every namespace has its name as a label. */
function isPeer({ podSelector, namespaceSelector }: Peer, namespace: string, pod: NetworkPod): boolean {
  const isInNamespace =
    namespaceSelector === undefined
      ? pod.namespace === namespace
      : isSelected(namespaceSelector.matchLabels, { 'kubernetes.io/metadata.name': pod.namespace });
  return isInNamespace && (podSelector === undefined || isSelected(podSelector.matchLabels, pod.labels));
}

function isSelected(
  required: Readonly<Record<string, string>>,
  actual: Readonly<Record<string, string>>,
): boolean {
  return Object.entries(required).every(([name, value]) => actual[name] === value);
}
