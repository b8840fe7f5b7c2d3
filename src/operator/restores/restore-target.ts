/** The cluster that a restore is for, as its plan and its Job want to know it. Pure. */
import { RESTORE_ANNOTATION } from '../../api/annotations.ts';
import type { ConditionReason } from '../../api/condition-reasons.ts';
import type { EtcdRestoreSpec } from '../../api/etcd-restore.ts';
import { storageClassOf, volumeSizeOf } from '../../api/storage-rules.ts';
import { DEFAULT_ETCD_VERSION, formatEtcdVersion } from '../../model/etcd-version.ts';
import { quorumOf } from '../../model/member.ts';
import { podNameOf } from '../../model/naming.ts';
import { blueprintOf } from '../../resources/blueprint.ts';
import { memberHostOf, objectNamesOf } from '../../resources/names.ts';
import { PORTS } from '../../resources/ports.ts';
import type { ResourceSettings } from '../../resources/resource-settings.ts';
import type { RestoreBlueprint } from '../../resources/restore/restore-job.ts';
import { specOfVersion } from '../../resources/spec-of-version.ts';
import { PLAIN, type TlsMode } from '../../resources/tls-mode.ts';
import { isHealthyVoter, lastStatus, mayServe } from '../members/member-health.ts';
import { survivorsOf } from '../members/survivors.ts';
import { gapsOf } from '../members/wholeness.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import type { ObservedCluster, ObservedPod, ObservedRecord } from '../observe/observed-cluster.ts';
import { wantedSize } from '../plan/plan-size.ts';
import type { ObservedTarget } from './observed-restore.ts';
import type { ChosenSource } from './restore-source-of.ts';

const ENCRYPTED: TlsMode = { client: 'tls', peer: 'tls' };

/** Of TLSReady. */
const WITHOUT_CERTIFICATES: ReadonlySet<string> = new Set<ConditionReason>([
  'SecretsForbidden',
  'CertificatesDelayed',
  'SecretMissing',
  'CertificateUnusable',
  'IssuerUnavailable',
  'IssuerPending',
]);

export function targetOf(observed: ObservedCluster): ObservedTarget {
  const { cluster, pods, record } = observed;
  const known = record.kind === 'present' ? record : undefined;
  const current = generationsOf(known);
  const outdated = pods.filter((pod) => {
    const status = lastStatus(pod);
    // At the gate an agent looks at the record first. Where it could not be read, old data was let start.
    const runs = status !== undefined && status.etcd.state !== 'at-gate' && status.etcd.state !== 'absent';
    return runs && status.data !== null && !current.includes(status.data.generation);
  });
  const voting = pods.filter((pod) => !outdated.includes(pod) && isHealthyVoter(observed, pod));
  const size = wantedSize(observed);
  return {
    record: known?.record,
    restore: known?.restore,
    returned: known?.returned,
    hold: known?.hold,
    survivors: survivorsOf(observed),
    outdatedPods: outdated.filter(({ deleting }) => !deleting).map(({ name }) => name),
    unablePods: pods.filter((pod) => !canRestore(observed, pod)).map(({ name }) => name),
    isWhole: pods.length > 0 && outdated.length === 0 && gapsOf(observed).length === 0,
    hasQuorum: known?.record.phase === 'Formed' && size > 0 && voting.length >= quorumOf(size),
    quorum: quorumOf(size),
    readyPods: pods.filter((pod) => mayServe(observed, pod)).map(({ name }) => name),
    isServed: known?.record.phase === 'Formed' && voting.length > 0,
    whyNoCertificates: whyNoCertificates(observed),
    madeBy: cluster.metadata.annotations?.[RESTORE_ANNOTATION],
  };
}

function whyNoCertificates({ cluster, statefulSet }: ObservedCluster): string | undefined {
  if (statefulSet !== undefined || cluster.spec.security?.tls?.enabled !== true) {
    return undefined;
  }
  const said = cluster.status?.conditions?.find(({ type }) => type === 'TLSReady');
  if (said === undefined) {
    return 'They are not issued yet.';
  }
  return WITHOUT_CERTIFICATES.has(said.reason) ? said.message : undefined;
}

/** Whose data counts. A member whose agent could not read that its old data counts again runs it all the same. */
function generationsOf(
  known: Pick<Extract<ObservedRecord, { kind: 'present' }>, 'record' | 'returned'> | undefined,
): readonly (number | null)[] {
  if (known === undefined) {
    return [];
  }
  const { record, returned } = known;
  return returned?.generation === record.generation
    ? [record.generation, returned.fromGeneration]
    : [record.generation];
}

/** An agent that has not been heard, perhaps since no node has room for its Pod, is as new as the template of that. */
function canRestore({ statefulSet }: ObservedCluster, pod: ObservedPod): boolean {
  const status = lastStatus(pod);
  return status === undefined ? pod.revision === statefulSet?.updateRevision : status.canRestore === true;
}

type BlueprintSource = {
  readonly restore: RestoreBlueprint['restore'];
  readonly spec: EtcdRestoreSpec;
  readonly observed: ClusterObservation;
  readonly chosen: ChosenSource;
  readonly settings: ResourceSettings;
};

/** A sentence where nothing can be built from the spec of the cluster. */
export function restoreBlueprint({
  restore,
  spec,
  observed,
  chosen,
  settings,
}: BlueprintSource): RestoreBlueprint | string {
  const { name, namespace, uid, statefulSet, cluster } = observed;
  const { security, storage, podTemplate, version } = cluster.spec;
  // A new cluster has no Pods yet; it gets what it asks for.
  const tls = statefulSet?.tls ?? (security?.tls?.enabled === true ? ENCRYPTED : PLAIN);
  const running = statefulSet?.templateVersion;
  const runs = running === undefined ? (version ?? DEFAULT_ETCD_VERSION) : formatEtcdVersion(running);
  const blueprint = blueprintOf(
    {
      name,
      namespace,
      uid,
      spec:
        running === undefined
          ? cluster.spec
          : specOfVersion(cluster.spec, running, statefulSet?.templateImage),
    },
    settings,
    'plain',
  );
  if ('reason' in blueprint) {
    return blueprint.message;
  }
  const memberName = 'survivor' in chosen ? chosen.survivor.name : podNameOf(name, 0);
  const host = memberHostOf(objectNamesOf(name), memberName, namespace, settings.clusterDomain);
  return {
    restore,
    ...('survivor' in chosen
      ? {
          store: undefined,
          encryption: undefined,
          pick: {
            kind: 'survivor',
            member: memberName,
            maxLearners: chosen.survivor.maxLearners,
            url:
              tls.client === 'plain'
                ? `http://${host}:${PORTS.agent}/data`
                : `https://${host}:${PORTS.agentTls}/data`,
          },
        }
      : chosen),
    isReplacing: spec.restoreType === 'Replace',
    resources: spec.resources,
    target: {
      version: runs,
      memberName,
      peerUrl: `${tls.peer === 'tls' ? 'https' : 'http'}://${host}:${PORTS.peer}`,
      // Another one for each restore, so that no two have one cluster ID.
      token: restore.uid,
      bumpsRevision: spec.bumpRevision ?? true,
    },
    cluster: {
      name,
      image: blueprint.image,
      tls,
      podTemplate,
      resources: cluster.spec.resources,
      volumeSize: String(volumeSizeOf(storage)),
      storageClassName: storageClassOf(storage),
    },
    settings,
  };
}
