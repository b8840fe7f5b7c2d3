import type {
  Affinity,
  Container,
  PodSpec,
  PodVolume,
  TopologySpreadConstraint,
} from '../adapters/kube/kubernetes-models.ts';
import type { Annotations, Labels, PassThrough } from '../api/types/kubernetes.ts';
import {
  agentOrdinaryContainer,
  agentSidecar,
  configuredAgentResources,
  pipeInitContainer,
} from './agent-container.ts';
import { ETCD_CONTAINER, etcdContainer, withoutPeerProxy } from './etcd-container.ts';
import { labelsOf, selectorLabelsOf } from './labels.ts';
import { POD_MERGE_KEYS } from './pod-merge-keys.ts';
import { POD_SECURITY } from './pod-security.ts';
import { gracePeriodSecondsOf, stopsEtcdInPlace } from './pod-termination-settings.ts';
import { tlsAnnotationsOf } from './pod-tls-volumes.ts';
import { volumesOf } from './pod-volumes.ts';
import { findForbiddenPodChange } from './reject-protected-pod-changes.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { findPatchFault, strategicMerge } from './strategic-merge.ts';

type MemberPodSpec = PodSpec & {
  readonly serviceAccountName: string;
  readonly initContainers: readonly Container[];
  readonly volumes: readonly PodVolume[];
};

export type MemberPodTemplate = {
  readonly metadata: { readonly labels: Labels; readonly annotations: Annotations };
  readonly spec: MemberPodSpec;
};

/**
 * Builds the template of the member Pods. It must not depend on anything that scaling changes, or scaling would restart
 * all members.
 */
export function podTemplate(resolved: ResolvedSpec): MemberPodTemplate {
  const base = baseTemplate(resolved);
  const patch = resolved.spec.podTemplate?.spec;
  const spec = patch === undefined ? base.spec : applyPatch(base.spec, patch);
  return { ...base, spec: { ...spec, containers: spec.containers.map(withoutPeerProxy) } };
}

/** Messages are truncated, because names in a patch can be arbitrarily long. */
const MESSAGE_CHARS_MAX = 1_000;

/** Returns why `podTemplate.spec` cannot be merged into the Pod spec, or undefined if the patch is valid or absent. */
export function validatePodPatch(resolved: ResolvedSpec): string | undefined {
  const patch = resolved.spec.podTemplate?.spec;
  if (patch === undefined) {
    return undefined;
  }
  const fault = findPatchFault(patch, POD_MERGE_KEYS);
  if (fault !== undefined) {
    return `podTemplate.spec cannot be merged: ${fault}`.slice(0, MESSAGE_CHARS_MAX);
  }
  const base = baseTemplate(resolved).spec;
  return findForbiddenPodChange(base, applyPatch(base, patch))?.slice(0, MESSAGE_CHARS_MAX);
}

/** Applies the user's patch. The cast is safe because `validatePodPatch` ensures that the required parts remain. */
function applyPatch(base: PodSpec, patch: PassThrough): MemberPodSpec {
  return strategicMerge(base, patch, POD_MERGE_KEYS) as MemberPodSpec;
}

export function memberLabelsOf(cluster: Parameters<typeof labelsOf>[0], spec: ResolvedSpec['spec']): Labels {
  return {
    ...spec.commonMetadata?.labels,
    ...spec.podTemplate?.metadata?.labels,
    ...labelsOf(cluster, 'database'),
  };
}

function baseTemplate(resolved: ResolvedSpec): MemberPodTemplate {
  const { names, version, ownerUid, spec } = resolved;
  const { metadata, securityContext } = spec.podTemplate ?? {};
  const cluster = { name: names.cluster, version, isManaged: ownerUid !== undefined };
  return {
    metadata: {
      labels: memberLabelsOf(cluster, spec),
      annotations: {
        'kubectl.kubernetes.io/default-container': ETCD_CONTAINER,
        ...spec.commonMetadata?.annotations,
        ...metadata?.annotations,
        ...tlsAnnotationsOf(resolved),
      },
    },
    spec: {
      serviceAccountName: names.agent,
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: gracePeriodSecondsOf(spec),
      securityContext: { ...POD_SECURITY, ...securityContext },
      shareProcessNamespace: stopsEtcdInPlace(resolved) || undefined,
      ...containersOf(resolved),
      volumes: volumesOf(resolved),
      ...placementOf(resolved),
    },
  };
}

function containersOf(resolved: ResolvedSpec): Pick<MemberPodSpec, 'initContainers' | 'containers'> {
  const etcd = etcdContainer(resolved);
  switch (resolved.settings.sidecarMode) {
    case 'native':
      return { initContainers: [agentSidecar(resolved)], containers: [etcd] };
    case 'ordinary':
      // Containers start in this order, and the agent takes longer to start than etcd.
      return {
        initContainers: [pipeInitContainer(resolved.settings, configuredAgentResources(resolved))],
        containers: [agentOrdinaryContainer(resolved), etcd],
      };
  }
}

function placementOf({ names, spec }: ResolvedSpec): Partial<MemberPodSpec> {
  // The CRD passes these structures through, and the API server validates them in the StatefulSet.
  const settings = (spec.podTemplate ?? {}) as Partial<PodSpec>;
  return {
    affinity: settings.affinity ?? affinityOf(names.cluster),
    topologySpreadConstraints: settings.topologySpreadConstraints ?? topologySpreadOf(names.cluster),
    nodeSelector: settings.nodeSelector,
    tolerations: settings.tolerations,
    priorityClassName: settings.priorityClassName,
    imagePullSecrets: settings.imagePullSecrets,
  };
}

// The default placement of member Pods. They are spread out if possible, but spreading never blocks scheduling.

/** Returns an anti-affinity that prefers different nodes. */
function affinityOf(cluster: string): Affinity {
  return {
    podAntiAffinity: {
      preferredDuringSchedulingIgnoredDuringExecution: [
        {
          weight: 100,
          podAffinityTerm: {
            topologyKey: 'kubernetes.io/hostname',
            labelSelector: { matchLabels: selectorLabelsOf(cluster) },
          },
        },
      ],
    },
  };
}

/** Returns a constraint that prefers an even spread across zones. */
function topologySpreadOf(cluster: string): readonly TopologySpreadConstraint[] {
  return [
    {
      maxSkew: 1,
      topologyKey: 'topology.kubernetes.io/zone',
      whenUnsatisfiable: 'ScheduleAnyway',
      labelSelector: { matchLabels: selectorLabelsOf(cluster) },
    },
  ];
}
