import type { Decision } from '../../../model/agent-decision.ts';
import { type MemberView, type Self, waitedMs } from '../../../model/agent-observed-state.ts';
import {
  FORM_WITHOUT_KEY,
  type FormingRecord,
  tokenOf,
  type UnformedRecord,
} from '../../../model/cluster-formation-record.ts';
import { memberNameOf } from '../../../model/member-names-and-urls.ts';
import type { Sibling } from '../../../model/peer-pod-state.ts';
import type { Marker } from '../../../model/volume-identity-marker.ts';
import { wait } from '../build-decisions.ts';
import { waitForRestoreSpace } from '../restore/check-restore-disk-space.ts';
import { TIMEOUTS_MS } from '../timeouts.ts';
import { isSeedOf, versionedRecordOf } from './volume-data-ownership.ts';

/** Returns the decision for an empty volume if the record shows that the cluster was never formed. */
export function decideUnformed(
  view: MemberView,
  record: UnformedRecord,
  resourceVersion: string,
  marker: Marker,
): Decision {
  const holder = view.siblings.find((sibling) => sibling.agent.kind === 'answers' && sibling.agent.hasData);
  if (holder !== undefined) {
    return record.discarding === true
      ? wait(
          'forming',
          'SeedTurn',
          `Waiting for ${memberNameOf(view.self.names, holder.ordinal)} to quarantine its discarded data before the cluster is created.`,
        )
      : wait(
          'forming',
          'ForeignData',
          `The volume of ${memberNameOf(view.self.names, holder.ordinal)} holds etcd data, although the formation record (a ConfigMap) says that the cluster was never created (phase Unformed). No new cluster is created while that data exists.`,
        );
  }
  return (
    waitForVolumes(view, record) ??
    waitForSeedTurn(view) ??
    waitForRestoreSpace(view) ??
    claimSeed(view, record, resourceVersion, marker, 1)
  );
}

/** Returns the decision for an empty volume if a seed was chosen but has not formed the cluster yet. */
export function decideForming(
  view: MemberView,
  record: FormingRecord,
  resourceVersion: string,
  marker: Marker,
): Decision {
  if (record.seed.ordinal !== view.self.ordinal) {
    return wait(
      'forming',
      'SeedElsewhere',
      `Waiting for ${memberNameOf(view.self.names, record.seed.ordinal)} to create the cluster. This member joins afterward.`,
    );
  }
  if (record.seed.volumeId !== marker.volumeId) {
    return (
      waitForRestoreSpace(view) ?? claimSeed(view, record, resourceVersion, marker, record.seed.attempt + 1)
    );
  }

  if (!isSeedOf(marker, record)) {
    return {
      kind: 'write-marker',
      stage: 'forming',
      reason: 'SeedClaimed',
      message:
        'This member is the seed (first member) of the new cluster. Recording this in the marker file on the volume before etcd starts.',
      marker: {
        clusterUid: record.clusterUid,
        generation: record.generation,
        maxLearners: record.maxLearners,
        clusterId: null,
        intent: { kind: 'seed', token: tokenOf(record, record.seed.attempt) },
        released: false,
      },
    };
  }
  if (marker.released) {
    // etcd was started before, but left no data. Only a compare-and-swap proves that the record is still Forming. A
    // stale read must not start a second cluster with the token of the first.
    return claimSeed(view, record, resourceVersion, marker, record.seed.attempt + 1);
  }

  const source = versionedRecordOf(view)?.restore;
  if (source?.generation === record.generation) {
    return {
      kind: 'take-restored-data',
      stage: 'forming',
      reason: 'DataRestored',
      message: `This member is the seed (first member) of the restored cluster (data generation ${record.generation}). Downloading the restored data.`,
      source,
    };
  }
  return {
    kind: 'seed',
    stage: 'starting',
    reason: 'SeedClaimed',
    message: `Starting etcd as the first member of a new cluster (attempt ${record.seed.attempt}).`,
    token: tokenOf(record, record.seed.attempt),
    maxLearners: record.maxLearners,
  };
}

/**
 * Returns a wait unless it is this member's turn to claim the seed. Ordinal 0 claims immediately. A higher ordinal
 * claims only if ordinal 0 is confirmed not to run, after a delay that grows with the ordinal. If ordinal 0 is
 * excluded, the first claim wins.
 */
function waitForSeedTurn(view: MemberView): Decision | undefined {
  const { restore, record } = versionedRecordOf(view) ?? {};
  const chosen = restore?.generation === record?.generation ? restore?.seed : undefined;
  if (chosen !== undefined) {
    return chosen === view.self.ordinal
      ? undefined
      : wait(
          'forming',
          'SeedElsewhere',
          `Waiting for ${memberNameOf(view.self.names, chosen)} to create the cluster, because the data for that cluster is on its volume.`,
        );
  }

  if (view.self.ordinal === 0 || isLeftOut(view, 0)) {
    return undefined;
  }
  const first = view.siblings.find((sibling) => sibling.ordinal === 0);
  if (first === undefined || !first.pod.known) {
    return wait(
      'forming',
      'SeedTurn',
      `Waiting for ${memberNameOf(view.self.names, 0)} to create the cluster. The state of its Pod is not known yet.`,
    );
  }
  if (first.pod.value.kind === 'present' && first.pod.value.running) {
    return wait(
      'forming',
      'SeedElsewhere',
      `Waiting for ${memberNameOf(view.self.names, 0)} to create the cluster. This member joins afterward.`,
    );
  }

  const dueMs = TIMEOUTS_MS.seedPerOrdinal * view.self.ordinal;
  return waitedMs(view, 'forming') < dueMs
    ? wait(
        'forming',
        'SeedTurn',
        `Waiting for ${memberNameOf(view.self.names, 0)}, which is not running yet, to create the cluster. This member creates it instead after ${dueMs / 1000} s.`,
      )
    : undefined;
}

function claimSeed(
  view: MemberView,
  record: UnformedRecord | FormingRecord,
  resourceVersion: string,
  marker: Marker,
  attempt: number,
): Decision {
  return {
    kind: 'claim-seed',
    stage: 'forming',
    reason: attempt === 1 ? 'Unformed' : 'SeedVolumeLost',
    message:
      attempt === 1
        ? 'The cluster does not exist yet. Claiming the role of seed (first member) in the formation record, a ConfigMap, so that only this member creates the cluster.'
        : `The data of the seed (first member) was lost before the cluster was formed. Creating the cluster again with a new cluster token (attempt ${attempt}).`,
    resourceVersion,
    record: {
      phase: 'Forming',
      clusterUid: record.clusterUid,
      generation: record.generation,
      maxLearners: record.maxLearners,
      seed: { ordinal: view.self.ordinal, podUid: view.self.podUid, volumeId: marker.volumeId, attempt },
    },
  };
}

// Prevents a new cluster from replacing data that a volume may hold. A late Pod or an unresponsive agent proves
// nothing. Each desired member must report that its volume is empty, unless the user allows the cluster to form without
// that member.

/** Returns a wait for the members that have not reported an empty volume, or undefined if there are none. */
function waitForVolumes(view: MemberView, record: UnformedRecord): Decision | undefined {
  // Discarding the data on the volumes also covers members that do not respond.
  const unconfirmed = record.discarding === true ? [] : unconfirmedMembers(view);
  const volumes = unconfirmed.length === 1 ? 'its volume is' : 'their volumes are';
  return unconfirmed.length === 0
    ? undefined
    : wait(
        'forming',
        'VolumeUnheard',
        `Waiting for ${unconfirmed.join(', ')} to confirm that ${volumes} empty before creating the cluster. A volume could hold data of an earlier cluster. If this wait continues, find out why those Pods are not running. If you do not need any data that their volumes may hold, run \`${commandFor(view.self, unconfirmed)}\`.`,
      );
}

/** Returns whether the user allows the cluster to form without a report from the member with this ordinal. */
function isLeftOut(view: MemberView, ordinal: number): boolean {
  const { formWithout = [] } = versionedRecordOf(view) ?? {};
  return formWithout.includes(memberNameOf(view.self.names, ordinal));
}

function unconfirmedMembers(view: MemberView): readonly string[] {
  const desiredSize = view.intent.known ? view.intent.value.replicas : 0;
  return Array.from({ length: desiredSize }, (_, ordinal) => ordinal)
    .filter((ordinal) => ordinal !== view.self.ordinal && !isLeftOut(view, ordinal))
    .filter((ordinal) => !view.siblings.some((sibling) => sibling.ordinal === ordinal && isEmpty(sibling)))
    .map((ordinal) => memberNameOf(view.self.names, ordinal));
}

function isEmpty({ agent }: Sibling): boolean {
  return agent.kind === 'answers' && agent.isEmpty;
}

function commandFor({ names, formCommand }: Self, members: readonly string[]): string {
  const patch = JSON.stringify({ data: { [FORM_WITHOUT_KEY]: members.join(' ') } });
  return formCommand === undefined
    ? `kubectl --namespace ${names.namespace} patch configmap ${names.cluster}-formation --type=merge --patch '${patch}'`
    : `${formCommand} ${members.join(' ')}`;
}
