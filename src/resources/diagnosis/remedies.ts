/** What to do about what Kubernetes and agents say, who name a cause and cannot name the field that is to blame. */

/** The first that fits counts. Kubernetes is quoted as 1.34 says it; older ones say the same. */
const REMEDIES: readonly (readonly [says: RegExp, remedy: string])[] = [
  [
    /must specify (limits|requests)\./,
    'State them in spec.resources for etcd, and in spec.agent.resources for the agent.',
  ],
  [
    /exceeded quota: .*\b(requests\.storage|persistentvolumeclaims)\b/,
    'Have that quota raised, or lower spec.storage.size or spec.size.',
  ],
  [
    /exceeded quota: .*\b(cpu|memory|ephemeral-storage|pods)\b/,
    'Have that quota raised, or lower spec.resources, spec.agent.resources or spec.size.',
  ],
  [/exceeded quota: /, 'Have that quota raised.'],
  [
    /storage usage per PersistentVolumeClaim/,
    'Set spec.storage.size to what the LimitRange allows: `kubectl describe limitrange`.',
  ],
  [
    /usage per (Container|Pod) is|max limit to request ratio/,
    'Set spec.resources and spec.agent.resources to what the LimitRange allows: `kubectl describe limitrange`.',
  ],
  [/violates PodSecurity/, 'Correct spec.podTemplate, or have the namespace allow it.'],
  [
    /unable to validate against any security context constraint/,
    'Let the namespace pick the user: set spec.podTemplate.spec.securityContext to {$patch: replace, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}.',
  ],
  [/no PriorityClass with name/, 'Correct spec.podTemplate.priorityClassName.'],
  [/RuntimeClass .*not found/, 'Correct runtimeClassName in spec.podTemplate.spec.'],
  [
    /storageclass\S* "\S*" not found|no storage class is set/,
    'Set spec.storage.storageClassName to one that `kubectl get storageclass` lists.',
  ],
  [
    /^container agent: .*(image|manifest|registry)/is,
    'The operator was installed with that image (--agent-image): have the nodes reach it, or install it with another one.',
  ],
  [
    /^container \S+: .*(pull|image|manifest|registry)/is,
    'Correct spec.image, spec.repository or spec.version; a registry that asks who pulls needs spec.podTemplate.imagePullSecrets.',
  ],
  [
    /(secret|configmap) "?\S+"? not found|couldn't find key|references non-existent \S+ key/i,
    'Create it, or correct its name in the spec.',
  ],
  [
    /unbound immediate PersistentVolumeClaims/,
    'Its claim waits for a volume: `kubectl describe pvc` says for what.',
  ],
  [
    /has no address|does not resolve/,
    'If that lasts, is that the domain of this Kubernetes? It is set by --cluster-domain of the operator, clusterDomain in the values of its chart.',
  ],
  [/Insufficient \S+/, 'Lower spec.resources, or add nodes.'],
  [/untolerated taint/, 'Tolerate it in spec.podTemplate.tolerations, or add other nodes.'],
  [
    /volume node affinity conflict/,
    'Its volume is bound to nodes that cannot take it: bring one of them back. If a node is gone for good: `kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`.',
  ],
  [
    /anti-affinity rules|topology spread constraints/,
    'Add nodes, or loosen spec.podTemplate.affinity and topologySpreadConstraints.',
  ],
  [
    /node affinity\/selector/,
    'Correct spec.podTemplate.nodeSelector or affinity, or label nodes so that they fit.',
  ],
];

/** `text` as a sentence, and what to do about it, if that is known. */
export function withRemedy(text: string, _reason?: string): string {
  // Kubernetes ends its messages without a full stop.
  const sentence = /[.!?]$/.test(text) ? text : `${text}.`;
  const remedy = REMEDIES.find(([says]) => says.test(text))?.[1];
  return remedy === undefined ? sentence : `${sentence} ${remedy}`;
}
