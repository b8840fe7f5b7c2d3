/**
 * The rows of the diagnosis table for problems that Kubernetes reports. Kubernetes names a cause, but not the field of
 * the EtcdCluster that fixes it.
 */
import { AGENT_CONTAINER } from '../agent-container.ts';
import { ETCD_CONTAINER } from '../etcd-container.ts';
import type { KubernetesRow } from './diagnosis-entry-types.ts';
import {
  patchSpec,
  replaceMemberOr,
  revertVersion,
  runKubectl,
  runOnPod,
  showPreviousLog,
} from './suggested-command-builders.ts';
import { defaultRequestsPatch, moreMemoryPatch } from './suggested-spec-patches.ts';

const QUOTA_EXCEEDED = {
  summary: ({ subject, captured }) =>
    `${subject} cannot proceed: ResourceQuota ${captured} would be exceeded.`,
  command: runKubectl('describe resourcequota'),
} satisfies Partial<KubernetesRow>;

const NODES_TOO_SMALL = {
  summary: ({ subject, captured }) => `${subject} cannot be scheduled: no node has enough ${captured}.`,
  advice: 'Lower spec.resources, or add nodes.',
} satisfies Partial<KubernetesRow>;

const IMAGE_PULL_FAILED = {
  reasons: ['ErrImagePull', 'ImagePullBackOff', 'ErrImageNeverPull', 'InvalidImageName'],
  pattern:
    /(?:failed to pull|pulling image|default image tag|ErrImage|ImagePullBackOff|InvalidImageName|pull access denied|reading manifest|manifest (?:for|unknown)|pull policy of Never)(?:[^"]*"([^"\s]+)")?/i,
  summary: ({ subject, captured }) =>
    `${subject} cannot start: failed to pull ${captured === undefined ? 'the container image' : `image ${captured}`}.`,
} satisfies Partial<KubernetesRow>;

const ETCD_IMAGE_ADVICE =
  'Check spec.image, spec.repository and spec.version. If the registry requires authentication, set spec.podTemplate.imagePullSecrets.';

const LIST_NODES = (): string => 'kubectl get nodes';

export const KUBERNETES_ROWS = [
  {
    cause: 'QuotaRequiresResources',
    pattern: /must specify (?:limits|requests)\./,
    advice:
      'Set the requests and limits that the ResourceQuota requires in spec.resources for etcd, and in spec.agent.resources for the agent.',
  },
  {
    cause: 'StorageQuotaExceeded',
    pattern: /exceeded quota: ([^,]+).*\b(?:requests\.storage|persistentvolumeclaims)\b/,
    advice: 'Raise the ResourceQuota, or lower spec.storage.size or spec.size.',
    ...QUOTA_EXCEEDED,
  },
  {
    cause: 'ComputeQuotaExceeded',
    pattern: /exceeded quota: ([^,]+).*\b(?:cpu|memory|ephemeral-storage|pods)\b/,
    advice: 'Raise the ResourceQuota, or lower spec.resources, spec.agent.resources or spec.size.',
    ...QUOTA_EXCEEDED,
  },
  {
    cause: 'QuotaExceeded',
    pattern: /exceeded quota: ([^,]+)/,
    advice: 'Raise the ResourceQuota.',
    ...QUOTA_EXCEEDED,
  },
  {
    cause: 'StorageOutsideLimitRange',
    pattern: /storage usage per PersistentVolumeClaim/,
    advice: 'Set spec.storage.size to a value that the LimitRange allows; see `kubectl describe limitrange`.',
    command: runKubectl('describe limitrange'),
  },
  {
    cause: 'ResourcesOutsideLimitRange',
    pattern: /usage per (?:Container|Pod) is|max limit to request ratio/,
    advice:
      'Set spec.resources and spec.agent.resources to values that the LimitRange allows; see `kubectl describe limitrange`.',
    command: runKubectl('describe limitrange'),
  },
  {
    cause: 'PodSecurityViolated',
    pattern: /violates PodSecurity/,
    advice: 'Correct spec.podTemplate, or change the Pod Security level of the namespace.',
  },
  {
    cause: 'SecurityContextConstraintViolated',
    pattern: /unable to validate against any security context constraint/,
    advice:
      'Let the namespace assign the user ID: set spec.podTemplate.spec.securityContext to {$patch: replace, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}.',
  },
  {
    cause: 'PodFieldInvalid',
    pattern: /failed to create typed patch object/,
    advice: 'Correct or remove that field in spec.podTemplate or spec.jobPodTemplate.',
  },
  {
    cause: 'PriorityClassMissing',
    pattern: /no PriorityClass with name/,
    advice: 'Correct spec.podTemplate.priorityClassName.',
  },
  {
    cause: 'RuntimeClassMissing',
    pattern: /RuntimeClass .*not found/,
    advice: 'Correct runtimeClassName in spec.podTemplate.spec.',
  },
  {
    cause: 'StorageClassMissing',
    pattern: /storageclass\S* "(\S*)" not found/,
    summary: ({ subject, captured }) =>
      `${subject} cannot get a volume: StorageClass "${captured}" does not exist.`,
    advice: 'Set spec.storage.storageClassName to a class that `kubectl get storageclass` lists.',
    command: patchSpec(() => ({ storage: { storageClassName: null } })),
  },
  {
    cause: 'NoDefaultStorageClass',
    pattern: /no storage class is set/,
    advice: 'Set spec.storage.storageClassName to a class that `kubectl get storageclass` lists.',
    command: runKubectl('get storageclass'),
  },
  {
    cause: 'AgentImagePullFailed',
    ...IMAGE_PULL_FAILED,
    // The init container that creates the gate also uses the agent's image.
    containers: [AGENT_CONTAINER, 'gate'],
    advice:
      "The agent's image is set by the operator's --agent-image flag. Make the image available to the nodes, or install the operator with another image.",
    command: runOnPod('describe pod'),
  },
  {
    cause: 'EtcdImagePullFailed',
    ...IMAGE_PULL_FAILED,
    containers: [ETCD_CONTAINER],
    advice: ETCD_IMAGE_ADVICE,
    command: revertVersion,
  },
  {
    cause: 'ImagePullFailed',
    ...IMAGE_PULL_FAILED,
    advice: `${ETCD_IMAGE_ADVICE} The agent's image is set by the operator's --agent-image flag.`,
    command: revertVersion,
  },
  {
    cause: 'ContainerCrashing',
    reasons: ['CrashLoopBackOff'],
    summary: ({ subject, symptom: { container } }) =>
      `${subject} cannot run: ${container === undefined ? 'a container' : `container ${container}`} keeps crashing.`,
    command: showPreviousLog,
  },
  {
    cause: 'ContainerOutOfMemory',
    reasons: ['OOMKilled'],
    command: patchSpec((spec) => moreMemoryPatch(spec)),
  },
  {
    cause: 'SecretOrConfigMapMissing',
    pattern: /(?:secret|configmap) "?\S+"? not found|couldn't find key|references non-existent \S+ key/i,
    advice: 'Create the missing Secret, ConfigMap or key, or correct its name in the spec.',
  },
  {
    cause: 'VolumeUnbound',
    pattern: /unbound immediate PersistentVolumeClaims/,
    summary: ({ subject }) => `${subject} cannot be scheduled: the PVC is not bound to a volume.`,
    advice: 'To see why the PVC is not bound, run `kubectl describe pvc`.',
    command: runKubectl('describe pvc'),
  },
  {
    cause: 'CpuOrMemoryInsufficient',
    pattern: /Insufficient (cpu|memory)\b/,
    ...NODES_TOO_SMALL,
    command: patchSpec(defaultRequestsPatch),
  },
  { cause: 'NodeResourceInsufficient', pattern: /Insufficient (\S+?)[.,]?(?: |$)/, ...NODES_TOO_SMALL },
  {
    cause: 'SpreadUnsatisfiable',
    pattern: /anti-affinity rules|topology spread constraints/,
    advice: 'Add nodes, or relax spec.podTemplate.affinity and topologySpreadConstraints.',
  },
  // The next rows match the sentences of `explainUnschedulable`. The scheduler also lists the nodes that could never run
  // the Pod, so without access to the Nodes, a taint or a selector is the cause only if it excludes all of them.
  {
    cause: 'VolumeNodeUnavailable',
    pattern: /The node of the volume is unavailable(: .*?)\.(?: |$)|volume(?:'s)? node affinity/i,
    summary: ({ subject, captured = '' }) =>
      `${subject} cannot be scheduled: the node that has the volume is unavailable${captured}.`,
    advice:
      'Bring that node back, or uncordon it. If the node is permanently lost, run `kubectl taint node NODE node.kubernetes.io/out-of-service=nodeshutdown:NoExecute`. While the cluster has a quorum, the operator replaces the local volume of a Node that has this taint or no longer exists.',
    command: replaceMemberOr(LIST_NODES),
  },
  {
    cause: 'TaintNotTolerated',
    pattern:
      /The Pod does not tolerate the taints|0\/(\d+) nodes are available: \1 node\S* had (?:untolerated )?taint/,
    advice: 'Add a toleration to spec.podTemplate.tolerations, or add nodes without the taint.',
  },
  {
    cause: 'NodeSelectorUnmatched',
    pattern:
      /node selector and affinity match no node|0\/(\d+) nodes are available: \1 [^,]*node affinity\/selector/,
    advice: 'Correct spec.podTemplate.nodeSelector or affinity, or add the matching labels to nodes.',
  },
  { cause: 'Unschedulable', reasons: ['Unschedulable'], command: LIST_NODES },
] as const satisfies readonly KubernetesRow[];
