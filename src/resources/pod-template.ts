import type { Annotations, Labels, LocalReference, PassThrough } from '../api/types/kubernetes.ts';
import { agentNextToEtcd, agentSidecar, pipeMaker, statedForAgent } from './agent-container.ts';
import type { Container } from './container.ts';
import { ETCD_CONTAINER, etcdContainer } from './etcd-container.ts';
import { labelsOf } from './labels.ts';
import { affinityOf, topologySpreadOf } from './placement.ts';
import { brokenGuard } from './pod-guards.ts';
import { gracePeriodSecondsOf, stopsEtcdInPlace } from './pod-lifetime.ts';
import { POD_MERGE_KEYS } from './pod-merge-keys.ts';
import { POD_SECURITY } from './pod-security.ts';
import type { ResolvedSpec } from './resolved-spec.ts';
import { patchFault, strategicMerge } from './strategic-merge.ts';
import { tlsAnnotationsOf } from './tls.ts';
import { type Volume, volumesOf } from './volumes.ts';

export type PodTemplate = {
  readonly metadata: { readonly labels: Labels; readonly annotations: Annotations };
  readonly spec: PodSpec;
};

/** The part of a Pod's spec (core/v1) that we set. */
type PodSpec = {
  readonly serviceAccountName: string;
  readonly automountServiceAccountToken: false;
  readonly enableServiceLinks: false;
  readonly terminationGracePeriodSeconds: number;
  readonly securityContext: PassThrough;
  readonly shareProcessNamespace?: true;
  readonly initContainers: readonly Container[];
  readonly containers: readonly Container[];
  readonly volumes: readonly Volume[];
  readonly affinity: PassThrough;
  readonly topologySpreadConstraints: readonly PassThrough[];
  readonly nodeSelector?: Labels;
  readonly tolerations?: readonly PassThrough[];
  readonly priorityClassName?: string;
  readonly imagePullSecrets?: readonly LocalReference[];
};

/**
 * The template of the members' Pods. It must not depend on anything that scaling changes, or a new size would restart
 * all members.
 */
export function podTemplate(resolved: ResolvedSpec): PodTemplate {
  const own = ownTemplate(resolved);
  const piece = resolved.spec.podTemplate?.spec;
  return piece === undefined ? own : { ...own, spec: withPiece(own.spec, piece) };
}

/** Names in a piece are as long as their author likes. */
const SENTENCE_CHARS_MAX = 1_000;

/** Why the owner's piece of a Pod's spec cannot be merged into ours; undefined where it can, or there is none. */
export function whyNoPod(resolved: ResolvedSpec): string | undefined {
  const piece = resolved.spec.podTemplate?.spec;
  if (piece === undefined) {
    return undefined;
  }
  const fault = patchFault(piece, POD_MERGE_KEYS);
  if (fault !== undefined) {
    return `podTemplate.spec cannot be merged: ${fault}`.slice(0, SENTENCE_CHARS_MAX);
  }
  const own = ownTemplate(resolved).spec;
  return brokenGuard(own, withPiece(own, piece))?.slice(0, SENTENCE_CHARS_MAX);
}

/** The guards see to it that what makes it one of ours is still there. */
function withPiece(own: PodSpec, piece: PassThrough): PodSpec {
  return strategicMerge(own, piece, POD_MERGE_KEYS) as PodSpec;
}

function ownTemplate(resolved: ResolvedSpec): PodTemplate {
  const { names, version, ownerUid, spec } = resolved;
  const { metadata, securityContext } = spec.podTemplate ?? {};
  const cluster = { name: names.cluster, version, isManaged: ownerUid !== undefined };
  return {
    metadata: {
      labels: { ...metadata?.labels, ...labelsOf(cluster, 'database') },
      annotations: {
        'kubectl.kubernetes.io/default-container': ETCD_CONTAINER,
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
      ...(stopsEtcdInPlace(resolved) ? { shareProcessNamespace: true } : {}),
      ...containersOf(resolved),
      volumes: volumesOf(resolved),
      ...placementOf(resolved),
    },
  };
}

function containersOf(resolved: ResolvedSpec): Pick<PodSpec, 'initContainers' | 'containers'> {
  const etcd = etcdContainer(resolved);
  switch (resolved.settings.sidecarMode) {
    case 'native':
      return { initContainers: [agentSidecar(resolved)], containers: [etcd] };
    case 'ordinary':
      // Containers start in this order, and the agent takes longer than etcd.
      return {
        initContainers: [pipeMaker(resolved.settings, statedForAgent(resolved))],
        containers: [agentNextToEtcd(resolved), etcd],
      };
  }
}

function placementOf({
  names,
  spec: { podTemplate: given = {} },
}: ResolvedSpec): Pick<
  PodSpec,
  | 'affinity'
  | 'topologySpreadConstraints'
  | 'nodeSelector'
  | 'tolerations'
  | 'priorityClassName'
  | 'imagePullSecrets'
> {
  const { nodeSelector, tolerations, priorityClassName, imagePullSecrets } = given;
  return {
    affinity: given.affinity ?? affinityOf(names.cluster),
    topologySpreadConstraints: given.topologySpreadConstraints ?? topologySpreadOf(names.cluster),
    ...(nodeSelector === undefined ? {} : { nodeSelector }),
    ...(tolerations === undefined ? {} : { tolerations }),
    ...(priorityClassName === undefined ? {} : { priorityClassName }),
    ...(imagePullSecrets === undefined ? {} : { imagePullSecrets }),
  };
}
