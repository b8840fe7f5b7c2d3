/**
 * Decides the agent's next action from its view. The function is pure: it has no clock, no I/O and no state.
 *
 *                      etcd asks at the gate
 *                               │
 *        ┌──────────────┬───────┴────────┬──────────────────┐
 *     own data      empty volume    foreign or          unreadable or
 *        │              │           removed data        unknown data
 *        │         ┌────┴─────┐          │                  │
 *        │     Unformed     Formed   set-data-aside       wait
 *        │         │          │      (then: empty)     (report, never wipe)
 *        │     claim-seed  join-as-learner
 *        │         │       remove-lost-identity
 *        │         │          │
 *      resume     seed    start-joined        ◀── the only three ways etcd starts
 *        └─────────┴──────────┘
 *                  │
 *          running: seal ▸ catch up ▸ promote-self ▸ settled (housekeeping on the leader)
 *
 * The first matching rule applies. An unknown fact is never treated as absent: if a rule lacks a fact, the decision is
 * `wait` with a reason. docs/contributing/agent-spec.md lists the rules and their sources.
 */

import type { Decision } from '../../model/agent-decision.ts';
import { isOwnPodStaying, type MemberView, type Self } from '../../model/agent-observed-state.ts';
import type { FormationRecord } from '../../model/cluster-formation-record.ts';
import type { LocalEtcd } from '../../model/local-etcd-state.ts';
import type { Denial, Volume } from '../../model/member-volume-state.ts';
import type { Marker } from '../../model/volume-identity-marker.ts';
import { stayOut, wait } from './build-decisions.ts';
import { guardAgainstLostData } from './migration/detect-lost-source-data.ts';
import { guardVersion, waitForPreparation } from './migration/join-source.ts';
import { decideAbort } from './migration/leave-source.ts';
import { decideRestoreRollback } from './restore/restore-rollback.ts';
import { stopForRestore } from './restore/switch-to-restored-data.ts';
import { decideWhileEtcdRuns } from './running/decide-while-etcd-runs.ts';
import { decideSickDisk } from './running/move-slow-leader.ts';
import { decideForming, decideUnformed } from './startup/form-new-cluster.ts';
import { decideJoining } from './startup/join-existing-cluster.ts';
import { decideUnreadableData, decideWithData } from './startup/start-with-existing-data.ts';
import { isMarkedAsFormed, markerOf } from './startup/volume-data-ownership.ts';
import { decideStarting, describeQueryError } from './startup/wait-while-etcd-starts.ts';

/** Returns the agent's next decision for `view`. */
export function decide(view: MemberView): Decision {
  const { volume, etcd } = view;
  const stop = stopForRestore(view) ?? guardAgainstLostData(view) ?? decideSickDisk(view);
  if (stop !== undefined) {
    return stop;
  }

  if (etcd.kind === 'running') {
    return decideWhileEtcdRuns(view, etcd);
  }
  if (volume.kind === 'unreadable') {
    return waitForVolume(view.self, volume);
  }
  if (etcd.kind === 'absent') {
    return wait(
      'gated',
      'EtcdNotAsking',
      'Waiting for the etcd container to start. etcd is not running and has not requested its configuration.',
    );
  }
  if (etcd.kind === 'gate-unusable') {
    return wait(
      'gated',
      'GateUnusable',
      `etcd cannot request its configuration from the agent: ${etcd.why}.`,
    );
  }
  if (etcd.kind === 'unresponsive') {
    return waitForResponse(etcd);
  }
  if (etcd.kind === 'starting') {
    return decideStarting(view, etcd);
  }

  return (
    waitIfSuperseded(view) ??
    waitIfPortTaken(etcd) ??
    waitIfCertificatesUnusable(view) ??
    deleteTemporaryFiles(volume) ??
    guardVersion(view, decideAtGate(view, volume))
  );
}

function waitForResponse({ isDenied, error }: Extract<LocalEtcd, { kind: 'unresponsive' }>): Decision {
  return isDenied
    ? wait(
        'gated',
        'CredentialsMissing',
        'etcd is running, but has authentication enabled and rejects its agent, which has no credentials for the role root. The member cannot be monitored or repaired. Run `etcdctl --user root auth disable`, and enable authentication with spec.security.auth instead.',
      )
    : wait(
        'gated',
        'EtcdUnresponsive',
        error === undefined
          ? 'etcd is running, but no longer responds to its agent. It may be busy, stopping or stuck.'
          : `etcd is running, but ${describeQueryError(error)}`,
      );
}

function waitForVolume(
  self: Self,
  { why, holdsData, denial }: Extract<Volume, { kind: 'unreadable' }>,
): Decision {
  return wait(
    'gated',
    'VolumeUnreadable',
    holdsData === true
      ? `The volume has etcd data in several places, and the agent cannot determine which to use (${why}). The volume is not changed. Keep the correct data directory, and move the others off the volume.`
      : `The volume cannot be read (${why}). The volume is not changed. ${denial === undefined ? 'Check its mount and permissions.' : ownerText(self, denial)}`,
  );
}

/** Returns advice for files that another user owns. The patch command applies only if an operator manages the Pods. */
function ownerText({ names, clusterUid }: Self, { owner, user }: Denial): string {
  const asOwner = { runAsUser: owner, runAsGroup: owner, fsGroup: owner };
  const securityContext = owner === 0 ? { ...asOwner, runAsNonRoot: false } : asOwner;
  const patch = JSON.stringify({ spec: { podTemplate: { securityContext } } });
  const ownership = `Its files belong to user ${owner}, and this Pod runs as user ${user}.`;
  return clusterUid === undefined
    ? `${ownership} Run the Pod as their owner, or change their owner to user ${user}.`
    : `${ownership} Run the Pods as their owner: \`kubectl --namespace ${names.namespace} patch etcdcluster ${names.cluster} --type=merge --patch '${patch}'\`.`;
}

/**
 * Returns a wait if this Pod was replaced. After a forced deletion, two Pods can have the same ordinal, and the Pod
 * that the API no longer has must not start etcd (F16).
 */
function waitIfSuperseded(view: MemberView): Decision | undefined {
  const ownPod = view.intent.known ? view.intent.value.ownPod : undefined;
  return ownPod !== undefined && ownPod !== null && ownPod.uid !== view.self.podUid
    ? wait(
        'gated',
        'PodSuperseded',
        `This Pod (UID ${view.self.podUid}) has been replaced by a Pod with the same name (UID ${ownPod.uid}). etcd is not started, so that the member does not run twice.`,
      )
    : undefined;
}

/** Returns a wait if a port of etcd is in use. Another start would fail again, whatever the volume holds. */
function waitIfPortTaken(etcd: Extract<LocalEtcd, { kind: 'at-gate' }>): Decision | undefined {
  return etcd.takenPort === undefined
    ? undefined
    : wait(
        'gated',
        'PortTaken',
        `etcd cannot listen on ${etcd.takenPort}, because another process uses that address. Stop that process, or configure another port for etcd.`,
      );
}

/**
 * Returns a wait if the certificates are unusable: etcd would exit, or its peers would reject it. An etcd that is
 * already running is not affected.
 */
function waitIfCertificatesUnusable({ certificates }: MemberView): Decision | undefined {
  return certificates.kind === 'unusable'
    ? wait(
        'gated',
        'CertificatesUnusable',
        `The TLS certificates of this member are unusable (${certificates.why}). etcd starts when they are fixed. It never falls back to plain text.`,
      )
    : undefined;
}

function deleteTemporaryFiles({
  hasTestData,
  receivedBytes,
}: Extract<Volume, { kind: 'readable' }>): Decision | undefined {
  const what = hasTestData ? 'the directory of the test start' : 'a partly received snapshot';
  return hasTestData || receivedBytes !== undefined
    ? { kind: 'delete-temporary-files', stage: 'gated', reason: 'EtcdStarting', message: `Deleting ${what}.` }
    : undefined;
}

function decideAtGate(view: MemberView, volume: Extract<Volume, { kind: 'readable' }>): Decision {
  switch (volume.wal.kind) {
    case 'present':
      return decideWithData(view, volume.wal);
    case 'unreadable':
      return decideUnreadableData(view, volume.wal);
    case 'none':
      return decideEmpty(view);
  }
}

function decideEmpty(view: MemberView): Decision {
  if (!view.record.known || view.record.value === 'absent') {
    const why = view.record.known ? 'the formation record does not exist' : view.record.why;
    return wait(
      'gated',
      'FormationUnknown',
      `Cannot determine whether this cluster was already created: the volume is empty, and ${why}. etcd is not started until the formation record (ConfigMap ${view.self.names.cluster}-formation) can be read.`,
    );
  }

  const { record, resourceVersion } = view.record.value;
  if (record.phase === 'Blocked') {
    return wait('gated', 'FormationBlocked', record.message);
  }
  const first = waitForPreparation(view) ?? decideAbort(view, 'gated') ?? decideRestoreRollback(view);
  if (first !== undefined) {
    return first;
  }

  if (!view.intent.known) {
    return wait(
      'gated',
      'IntentUnknown',
      `The volume is empty, and the desired cluster size is unknown (${view.intent.why}). Waiting for the Kubernetes API before joining.`,
    );
  }
  if (!isOwnPodStaying(view.intent.value, view.self)) {
    return wait(
      'gated',
      'PodSuperseded',
      'This Pod is being deleted or replaced, and its volume is empty. The replacement Pod will join the cluster.',
    );
  }
  if (view.self.ordinal >= view.intent.value.replicas || view.intent.value.statefulSetDeleting) {
    return stayOut(
      'ScaledAway',
      `This Pod (ordinal ${view.self.ordinal}) does not join, because ${view.intent.value.statefulSetDeleting ? 'the StatefulSet is being deleted' : `the cluster is scaled to ${view.intent.value.replicas}`}.`,
    );
  }

  const marker = markerOf(view);
  if (marker === undefined) {
    return initializeVolumeForJoin(view, record) ?? initializeVolume(view);
  }
  if (record.phase === 'Formed') {
    return decideJoining(view, record, marker);
  }
  if (isMarkedAsFormed(marker, record)) {
    return wait(
      'gated',
      'FormationUnknown',
      `The formation record (a ConfigMap) says that the cluster has not been created yet (phase ${record.phase}), but this empty volume belonged to the formed cluster ${marker.clusterId}. The record is stale or was reset manually. No new cluster is created, because it could replace the existing one.`,
    );
  }
  return record.phase === 'Unformed'
    ? decideUnformed(view, record, resourceVersion, marker)
    : decideForming(view, record, resourceVersion, marker);
}

const NEW_VOLUME: Omit<Marker, 'volumeId'> = {
  clusterUid: null,
  generation: 1,
  maxLearners: null,
  clusterId: null,
  intent: { kind: 'none' },
  released: false,
};

/**
 * Creates the marker of a new volume together with the intent to join, in one write. This saves one observation cycle.
 */
function initializeVolumeForJoin(view: MemberView, record: FormationRecord): Decision | undefined {
  if (record.phase !== 'Formed' || view.volume.kind !== 'readable' || view.volume.marker.kind !== 'none') {
    return undefined;
  }
  const decision = decideJoining(view, record, { ...NEW_VOLUME, volumeId: '' });
  return decision.kind === 'write-marker' ? decision : undefined;
}

/** Creates a marker with a new volume ID. A volume without a readable marker counts as new, whatever it held before. */
function initializeVolume(view: MemberView): Decision {
  const finding = view.volume.kind === 'readable' ? view.volume.marker : undefined;
  const marker = NEW_VOLUME;
  return {
    kind: 'write-marker',
    stage: 'gated',
    reason: 'NewVolume',
    message:
      finding?.kind === 'invalid'
        ? `The volume is empty, and its marker file cannot be parsed (${finding.why}). Initializing it as a new volume.`
        : 'The volume is new and empty. Writing the marker file, which records the cluster that the volume belongs to.',
    marker,
  };
}
