/** The state of one run: the agents' simulated world, the API server, and the facts that only the checker knows. */
import type { StatusPublisher } from '../../../src/agent/http/status-long-poll-publisher.ts';
import type { EtcdId } from '../../../src/model/member.ts';
import { parseRestoreRecord, type RestoreRecord } from '../../../src/model/restore-progress-record.ts';
import type { Agent } from '../agent-state.ts';
import { schedule, writeTrace } from '../base-world.ts';
import type { DataDir } from '../etcd-log.ts';
import type { Pod } from '../kube-state.ts';
import type { World } from '../world.ts';
import type { Json, ObjectStore } from './object-store.ts';

export const CLUSTER = 'sim';
export const FORMATION = 'sim-formation';

/** The data that one Pod of a restore Job has prepared. */
export type Copy = {
  readonly dir: DataDir;
  /** The survivor's data, if this is a recovery. */
  readonly source?: DataDir | undefined;
  /** The EtcdRestore as the Job found it. */
  readonly restore: Json;
  readonly url: string;
  readonly listSha256: string;
  readonly bytes: number;
  /** The difference between the revision and the raft index. */
  readonly revisionOffset: number;
  /** When the Pod stopped serving. */
  endedAtMs: number | undefined;
  wasDownloaded?: true;
};

export type Stage = {
  readonly world: World;
  readonly store: ObjectStore;
  readonly isEphemeral: boolean;
  readonly publishers: WeakMap<Agent, StatusPublisher>;
  readonly copies: Map<EtcdId, Copy>;
  /** Data that was copied from another namespace. */
  readonly copiedData: Set<DataDir>;
  /** Data that lists the peer URLs of the etcd chart. */
  readonly chartData: Set<DataDir>;
  readonly hasTls: boolean;
  /** The cluster IDs whose data has authentication enabled. */
  readonly withAuth: Set<EtcdId>;
  /** Work outside the simulation that the next step must wait for. */
  realWork: Promise<unknown> | undefined;
  /** Pods whose node is down, and since when. */
  readonly downSinceMs: Map<Pod, number>;
  /** The current faults. Healing resets them. */
  faults: ActiveFaults;
  /** Whether a fault has removed or stopped a member, so that the quorum may really be lost. */
  mayLoseQuorum: boolean;
  /** Returns the StatefulSet whose template a new Pod gets, if a partition selects an earlier one. */
  setForNewPod?: (set: Json) => Json;
  /** Returns whether the startup probe has succeeded, if it checks more than that etcd serves. */
  hasStarted?: (pod: Pod) => boolean;
  killOperator: () => void;
};

export type ActiveFaults = {
  /** The probability that the operator dies after a write, or loses its response. */
  readonly operatorCrashes: number;
  /** The longest delay of a watch event or an agent's report. */
  readonly lagMs: number;
  /** Whether the seed cannot reach the Job. */
  readonly isDownloadBlocked: boolean;
  readonly areVolumesSmall: boolean;
};

export const NO_FAULTS: ActiveFaults = {
  operatorCrashes: 0,
  lagMs: 0,
  isDownloadBlocked: false,
  areVolumesSmall: false,
};

/** Schedules a callback that may resolve a promise. */
export function later({ world }: Pick<Stage, 'world'>, delayMs: number, run: () => void): void {
  schedule(world, delayMs, 'stage', () => {
    world.isAwake = true;
    run();
  });
}

export function sleep(stage: Pick<Stage, 'world'>, ms: number): Promise<void> {
  return new Promise((resolve) => later(stage, ms, resolve));
}

export function traceLine({ world }: Stage, text: string): void {
  writeTrace(world, () => text);
}

export function restoreRecordOf(configMap: Json): RestoreRecord | undefined {
  const record = parseRestoreRecord(configMap?.data.restores ?? '');
  return 'invalid' in record ? undefined : record;
}

export function isFinished({ status }: Json): boolean {
  return status?.phase === 'Completed' || status?.phase === 'Failed';
}

/** Records a Warning about an object, as a controller of Kubernetes does at each attempt. */
export function warnAbout(
  { store }: Stage,
  { metadata: { uid } }: Json,
  reason: string,
  message: string,
): void {
  const event = { kind: 'Event', metadata: { name: uid, namespace: CLUSTER }, involvedObject: { uid } };
  const lastTimestamp = store.timestamp().replace(/\dZ$/, '0Z');
  store.apply({ ...event, type: 'Warning', reason, message, lastTimestamp }, 'kubernetes');
}

export function ownedBy({ apiVersion, kind, metadata: { name, uid } }: Json): Json[] {
  return [{ apiVersion, kind, name, uid, controller: true }];
}
