/**
 * Plans the adoption of old data. No etcd runs yet, so this is the only time at which all volumes can be compared. Only
 * the name of a Pod in the annotation can override a volume that is unread or that disagrees.
 */

import { ADOPT_ANNOTATION } from '../../../api/annotations.ts';
import { compareVolumes, newestOf } from '../../../cluster/adoption/compare-adopted-volumes.ts';
import type { FoundVolume, Survey } from '../../../cluster/adoption/survey-volumes.ts';
import { desiredSizeOf } from '../../../cluster/desired-spec.ts';
import { migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import { firstReport } from '../../../cluster/members/describe-pod-state.ts';
import type { AdoptionRecord } from '../../../model/adoption-record.ts';
import type { FormedRecord } from '../../../model/cluster-formation-record.ts';
import { etcdIdOfHex } from '../../../model/member.ts';
import { ordinalOfPodName } from '../../../model/member-names-and-urls.ts';
import { chooseSurvivor, survivorText } from '../../../model/surviving-member.ts';
import type { ObservedCluster } from '../../../resources/read/observed-cluster.ts';

/** `adoption` is absent if every volume with the data may start. */
type Adopted = { readonly record: Omit<FormedRecord, 'clusterUid'>; readonly adoption?: AdoptionRecord };
type Refusal = { readonly problem: string };

/** Plans the adoption for the `value` of the annotation: `true`, a cluster ID, or the name of a Pod. */
export function planAdoption(observed: ObservedCluster, survey: Survey, value: string): Adopted | Refusal {
  if (ordinalOfPodName(observed.cluster.metadata.name, value) !== undefined) {
    const chosen = chooseSurvivor(value, survey.found);
    if (chosen === undefined) {
      return { problem: `Cannot adopt the data of ${value}: the Pod has not reported a readable raft log.` };
    }
    const same = survey.found.filter(({ data }) => data.clusterId === chosen.data.clusterId);
    return mayVoteInSource(observed, chosen) ? resume(chosen, same, []) : rebuildFrom(observed, chosen);
  }
  const volumes = volumesToAdopt(observed, survey, value);
  if ('problem' in volumes) {
    return volumes;
  }
  const comparison = compareVolumes(volumes);
  if (comparison.kind === 'undecided') {
    return {
      problem: `Cannot adopt the data automatically, because ${comparison.why}. ${describeChoice(observed, volumes)}`,
    };
  }
  const { newest, former, needsRebuild } = comparison;
  return needsRebuild ? rebuildFrom(observed, newest) : resume(newest, volumes, former);
}

/** Returns the volumes of the cluster to adopt, once every volume has been read. */
function volumesToAdopt(
  observed: ObservedCluster,
  { found, unreported, unreadable }: Survey,
  value: string,
): readonly FoundVolume[] | Refusal {
  const ids = [...new Set(found.map(({ data }) => data.clusterId))];
  const clusterId = value === 'true' ? ids[0] : etcdIdOfHex(value);
  if (value !== 'true' && clusterId === undefined) {
    return {
      problem: `The annotation ${ADOPT_ANNOTATION} has the invalid value "${value}". Set it to true, to a hexadecimal cluster ID, or to the name of a member Pod.`,
    };
  }
  if (value === 'true' && ids.length > 1) {
    return {
      problem: `The volumes hold data of more than one cluster. Specify the cluster ID to adopt, for example: ${commandFor(observed, ids[0] ?? '')}.`,
    };
  }

  const volumes = found.filter(({ data }) => data.clusterId === clusterId);
  const unread = [...unreported, ...unreadable];
  if (unread.length > 0) {
    const blocked = observed.pods.filter(({ name }) => unread.includes(name));
    const sentences = [
      `Waiting for ${unread.join(', ')} to report readable volume contents, because any volume may have the newest writes.`,
      volumes.length === 0
        ? []
        : `If a volume is permanently lost, continue without its data. ${describeChoice(observed, volumes)}`,
      firstReport(observed, blocked) ?? [],
    ];
    return { problem: sentences.flat().join(' ') };
  }

  if (volumes.length > 0) {
    return volumes;
  }
  return clusterId === undefined
    ? { problem: 'There is no data to adopt.' }
    : { problem: `Cannot adopt cluster ${clusterId}: no volume is known to hold its data.` };
}

/**
 * Suggests the newest log among the members that every volume lists, which after a forced recovery is the member that
 * continued. The command comes before the details, because long status messages are truncated.
 */
function describeChoice(observed: ObservedCluster, volumes: readonly FoundVolume[]): string {
  const listedByAll = volumes.filter(({ data: { memberId } }) =>
    volumes.every(({ data }) => data.members?.includes(memberId) !== false),
  );
  const suggested = newestOf(listedByAll) ?? newestOf(volumes);
  if (suggested !== undefined && mayVoteInSource(observed, suggested)) {
    return `To resume the members that can start, whose votes the source of the migration may need, run ${commandFor(observed, suggested.name)}.`;
  }
  return suggested === undefined
    ? 'No volume has reported a readable raft log.'
    : `To rebuild the cluster from the data of ${suggested.name}, run ${commandFor(observed, suggested.name)}, or name another Pod. Writes that only other volumes have will be lost. The raft logs end as follows: ${volumes.map(survivorText).join(', ')}.`;
}

/** A rebuild would create another cluster, and leave the source of a migration without the votes of these members. */
function mayVoteInSource(observed: ObservedCluster, { data }: FoundVolume): boolean {
  return migrationOfCluster(observed) !== undefined && data.foreignPeers === undefined;
}

function commandFor({ cluster }: ObservedCluster, value: string): string {
  const { name, namespace = 'default' } = cluster.metadata;
  return `\`kubectl --namespace ${namespace} annotate etcdcluster ${name} ${ADOPT_ANNOTATION}=${value} --overwrite\``;
}

/** Returns the records with which no member starts until a recovery has rebuilt the cluster from `chosen`. */
function rebuildFrom(observed: ObservedCluster, { name, ordinal, data }: FoundVolume): Adopted | Refusal {
  if (ordinal >= desiredSizeOf(observed)) {
    const { name: cluster, namespace = 'default' } = observed.cluster.metadata;
    // The size of an EtcdCluster must be odd.
    const patch = JSON.stringify({ spec: { size: ordinal + 1 + (ordinal % 2) } });
    return {
      problem: `Cannot rebuild the cluster from the data of ${name}, because spec.size does not include that Pod. Run \`kubectl --namespace ${namespace} patch etcdcluster ${cluster} --type=merge --patch '${patch}'\`, and scale down after the adoption.`,
    };
  }
  const { clusterId } = data;
  const generation = data.generation ?? 1;
  return {
    record: { phase: 'Formed', generation, maxLearners: data.maxLearners ?? 1, clusterId },
    adoption: { clusterId, generation, formerMembers: [], rebuildFrom: name },
  };
}

/**
 * Returns the records with which the members resume, with the generation and the learner limit from the volume markers.
 * A member of another generation belongs to another cluster, and members with different limits can end up with different
 * member lists. Data without a marker was written by plain etcd.
 */
function resume(
  { data: { clusterId } }: FoundVolume,
  volumes: readonly FoundVolume[],
  former: readonly FoundVolume[],
): Adopted | Refusal {
  const generation = Math.max(1, ...volumes.map(({ data }) => data.generation ?? 1));
  const limits = new Set(volumes.map(({ data }) => data.maxLearners ?? 1));
  const [maxLearners = 1] = limits;
  if (limits.size > 1) {
    return {
      problem: `Cannot adopt cluster ${clusterId}: its volumes were written with different learner limits (${[...limits].join(', ')}), set by the etcd option max-learners. If these members were started together, their member lists could diverge.`,
    };
  }
  const formerMembers = former.map(({ data }) => data.memberId);
  return {
    record: { phase: 'Formed', generation, maxLearners, clusterId },
    ...(former.length === 0 ? {} : { adoption: { clusterId, generation, formerMembers } }),
  };
}
