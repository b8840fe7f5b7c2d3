/** Decides what a missing formation record must say, from what the agents have found on their volumes. Pure. */

import { compareVolumes } from '../cluster/adoption/compare-adopted-volumes.ts';
import { surveyVolumes } from '../cluster/adoption/survey-volumes.ts';
import { freshStatus } from '../cluster/members/member-health.ts';
import type { FormationRecord } from '../model/cluster-formation-record.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import { survivorText } from '../model/surviving-member.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';

/**
 * etcd's default. With a higher limit, several members would join at once, and the raft log could then not be replayed
 * by the members that a live migration adds.
 */
export const MAX_LEARNERS = 1;

/** Returns the record, or a sentence that says what to wait for. */
export function planFirstRecord(observed: ObservedCluster, clusterUid: string): FormationRecord | string {
  const { name } = observed.cluster.metadata;
  const size = observed.statefulSet?.replicas ?? 0;
  const reports = ordinalsOf(size).map((ordinal) => {
    const pod = observed.pods.find((each) => each.ordinal === ordinal && !each.deleting);
    return { pod: podNameOf(name, ordinal), status: pod && freshStatus(observed, pod) };
  });
  const unknown = reports.filter(({ status }) => status?.isEmpty !== true && !status?.data);
  if (size === 0 || unknown.length > 0) {
    return `Waiting for the agents to report an empty volume or readable data: ${unknown.map(({ pod }) => pod).join(', ')}.`;
  }

  const found = reports.flatMap(({ status }) => status?.data ?? []);
  const [first] = found;
  if (first === undefined) {
    const unseen = observed.claims.filter(
      ({ ordinal, hasVolume, deleting }) => ordinal >= size && hasVolume && !deleting,
    );
    return unseen.length === 0
      ? { phase: 'Unformed', clusterUid, generation: 1, maxLearners: MAX_LEARNERS }
      : `No cluster is created, because these PVCs may hold data: ${unseen.map((claim) => claim.name).join(', ')}. Increase replicaCount, or delete the PVCs.`;
  }

  const identities = new Set(
    found.map(({ clusterId, maxLearners }) => `${clusterId} ${maxLearners ?? MAX_LEARNERS}`),
  );
  if (identities.size > 1) {
    const list = reports.flatMap(({ pod, status }) =>
      status?.data ? `${pod} has cluster ${status.data.clusterId}` : [],
    );
    return `The volumes hold data of different clusters: ${list.join(', ')}. Delete the PVCs and the Pods that have the wrong data.`;
  }

  const generation = Math.max(...found.map((data) => data.generation ?? 1));
  const isUnmanaged = found.every((data) => data.generation === null);
  return (
    (isUnmanaged ? whyNotAdopt(observed) : undefined) ?? {
      phase: 'Formed',
      clusterUid,
      generation,
      maxLearners: first.maxLearners ?? MAX_LEARNERS,
      clusterId: first.clusterId,
    }
  );
}

/** Compares the volumes of an unmanaged etcd. Volumes with a marker start without the record, so they cannot be held. */
function whyNotAdopt(observed: ObservedCluster): string | undefined {
  const { found, unreported } = surveyVolumes(observed);
  if (unreported.length > 0) {
    return `Waiting for ${unreported.join(', ')} to report the volume contents, because any volume may have the newest writes. If replicaCount excludes such a Pod, increase replicaCount, or delete its PVC.`;
  }
  const comparison = compareVolumes(found);
  return comparison.kind === 'agree'
    ? undefined
    : `The data is not adopted, because ${comparison.why}. The raft logs end as follows: ${found.map(survivorText).join(', ')}. Delete the PVCs and the Pods that have the wrong data.`;
}
