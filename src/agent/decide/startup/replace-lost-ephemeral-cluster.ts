/**
 * Replaces a cluster whose data was deleted with its Pods. This applies only to a release of the etcd chart without
 * persistence, for which the user expects an empty cluster.
 */
import type { Decision } from '../../../model/agent-decision.ts';
import type { MemberView } from '../../../model/agent-observed-state.ts';
import { memberNameOf, ORDINAL_MAX, ordinalsOf } from '../../../model/member-names-and-urls.ts';
import type { Marker } from '../../../model/volume-identity-marker.ts';
import { wait } from '../build-decisions.ts';
import { versionedRecordOf } from './volume-data-ownership.ts';

/** Returns whether all copies of the data may be lost. The agent then queries every possible Pod. */
export function mayHaveLostAllData({ self, volume, voters }: MemberView): boolean {
  const isEmpty = volume.kind === 'readable' && volume.wal.kind === 'none';
  return self.isEphemeral === true && isEmpty && voters.kind === 'silent';
}

/** Returns the decision for an empty volume if no voter responds, or undefined if the member must try to join. */
export function replaceLostCluster(view: MemberView, marker: Marker): Decision | undefined {
  const { record, resourceVersion = '', hold } = versionedRecordOf(view) ?? {};
  // During a recovery, the setup Job may have a copy of the data.
  if (record?.phase !== 'Formed' || hold?.generation === record.generation || !mayHaveLostAllData(view)) {
    return undefined;
  }

  const { names, ordinal, podUid } = view.self;
  const holders = ordinalsOf(ORDINAL_MAX + 1)
    .filter((other) => other !== ordinal && mayHoldData(view, other))
    .map((other) => memberNameOf(names, other));
  if (holders.length > 0 || ordinal !== 0) {
    const next =
      holders.length > 0
        ? `Waiting for ${holders.join(', ')}, which may still have the data. If no Pod has it, the agents create an empty cluster.`
        : `No Pod has the data. Waiting for ${memberNameOf(names, 0)} to create an empty cluster.`;
    return wait('gated', 'PeersUnreachable', `No voter responds. ${next}`);
  }

  const { clusterUid, generation, maxLearners, clusterId } = record;
  return {
    kind: 'claim-seed',
    stage: 'forming',
    reason: 'EphemeralDataLost',
    message: `All data of cluster ${clusterId} was lost, because all Pods were replaced and persistence is disabled. Creating an empty cluster.`,
    resourceVersion,
    record: {
      phase: 'Forming',
      clusterUid,
      generation: generation + 1,
      maxLearners,
      seed: { ordinal, podUid, volumeId: marker.volumeId, attempt: 1 },
    },
  };
}

/** An empty data directory is not enough, because the rollback of a restore brings data back from the quarantine. */
function mayHoldData({ siblings, intent }: MemberView, ordinal: number): boolean {
  const { pod, agent } = siblings.find((each) => each.ordinal === ordinal) ?? {};
  if (!intent.known || !pod?.known) {
    return true;
  }
  return ordinal < intent.value.replicas
    ? !(agent?.kind === 'answers' && agent.isEmpty && agent.findsNoVoter)
    : pod.value.kind !== 'absent';
}
