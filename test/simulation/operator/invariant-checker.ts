/** Checks the invariants of restores (docs/contributing/agent-spec.md) at every step, from facts that the operator cannot see. */
import type { EtcdId } from '../../../src/model/member.ts';
import { indexAt } from '../etcd-state.ts';
import type { Volume } from '../kube-state.ts';
import type { WorldFact } from '../world.ts';
import { revisionAt } from './connect-agent.ts';
import type { Change, Json } from './object-store.ts';
import { FORMATION, restoreRecordOf, type Stage } from './stage.ts';

export type Invariant =
  | 'lastCopyKept'
  | 'completedMeansServed'
  | 'selectionIsKept'
  | 'noWriteBeforeCommit'
  | 'revisionNeverDecreases'
  | 'runsAtMostOnce'
  | 'checksComeFirst'
  | 'dataArrivesFirst'
  | 'copyStaysIsolated'
  | 'newerLogKept'
  | 'staleDataStaysStopped'
  | 'adoptionEnds'
  | 'authIsReadAgain'
  | 'statusIsTrue'
  | 'everyRestoreEnds'
  | 'everyObjectCanBeDeleted';

export class Violation extends Error {
  readonly invariant: Invariant;

  constructor(invariant: Invariant, seen: string) {
    super(`${invariant}: ${seen}`);
    this.invariant = invariant;
  }
}

/** The operator reads the Job's Pod a few calls before it writes the record. */
const READ_TO_WRITE_MS = 1_000;

export class InvariantChecker {
  readonly #stage: Stage;
  /** The cluster IDs that the formation record has named, oldest first. */
  readonly #committed: EtcdId[] = [];
  readonly #everCommitted = new Set<EtcdId>();
  readonly #served = new Set<EtcdId>();
  /** Requests that were committed or canceled, with the UID of the object that made each request. */
  readonly #used = new Map<string, string>();
  #lastWrite = { clusterId: '', revision: 0 };
  /** Further checks, while volumes with different logs are adopted. */
  adoption: { afterStep(): void; onFact(fact: WorldFact): void } | undefined;

  constructor(stage: Stage) {
    this.#stage = stage;
    stage.store.listeners.add((change, before) => this.#onChange(change, before));
  }

  /** The cluster whose data must not be lost. */
  get current(): EtcdId | undefined {
    return this.#committed.at(-1);
  }

  get commits(): number {
    return [...this.#everCommitted].filter((id) => this.#stage.copies.has(id)).length;
  }

  /** Resets the checks after the user has deleted the cluster, and so has accepted the loss of its data and history. */
  forgetCluster(): void {
    this.#committed.length = 0;
    this.#used.clear();
    this.#lastWrite = { clusterId: '', revision: 0 };
  }

  holdsCurrentData(volume: Volume | undefined): boolean {
    const dirs = [
      volume?.data,
      ...(volume?.quarantine ?? []),
      ...(volume?.discarded ?? []).map(({ data }) => data),
    ];
    return dirs.some((dir) => dir != null && dir.clusterId === this.current && dir.log.length > 0);
  }

  afterStep(): void {
    this.adoption?.afterStep();
    if (
      this.current !== undefined &&
      !this.#stage.world.kube.volumes.some((volume) => this.holdsCurrentData(volume))
    ) {
      this.#fail('lastCopyKept', `no volume holds the data of ${this.current}`);
    }
  }

  onFact(fact: WorldFact): void {
    this.adoption?.onFact(fact);
    if (fact.kind === 'started') {
      const { data } = fact.pod.volume;
      if (data !== null && this.#stage.copiedData.has(data) && data.membership.members.length > 1) {
        this.#fail('copyStaysIsolated', `member ${fact.pod.ordinal} starts etcd on copied data`);
      }
    } else if (fact.kind === 'elected') {
      this.#served.add(fact.proc.dir.clusterId);
    } else if (fact.kind === 'acknowledged') {
      const { clusterId, log, commit } = fact.proc.dir;
      this.#onWrite(clusterId, revisionAt(this.#stage, clusterId, indexAt(log, commit)));
    }
  }

  #onWrite(clusterId: EtcdId, revision: number): void {
    const isKnown = this.#committed.includes(clusterId);
    if (!this.#everCommitted.has(clusterId) && this.#stage.copies.has(clusterId)) {
      this.#fail('noWriteBeforeCommit', `${clusterId} acknowledged a write before its commit`);
    }
    const last = this.#lastWrite;
    if (isKnown && clusterId !== last.clusterId && revision <= last.revision) {
      this.#fail(
        'revisionNeverDecreases',
        `${clusterId} is at ${revision}, after ${last.clusterId} was at ${last.revision}`,
      );
    }
    if (isKnown) {
      this.#lastWrite = { clusterId, revision: Math.max(revision, last.revision) };
    }
  }

  #onChange({ kind, object }: Change, before: Json): void {
    if (object.kind === 'ConfigMap' && object.metadata.name === FORMATION && kind !== 'deleted') {
      this.#onRecord(object, before);
    } else if (
      object.kind === 'EtcdRestore' &&
      object.status?.phase === 'Completed' &&
      before?.status?.phase !== 'Completed'
    ) {
      this.#onCompleted(object);
    } else if (object.kind === 'EtcdCluster' && !this.#stage.mayLoseQuorum) {
      const lost = object.status?.conditions?.find(({ type }: Json) => type === 'QuorumLost');
      if (lost?.status === 'True') {
        this.#fail('statusIsTrue', `no member was lost, but the status says: ${lost.message}`);
      }
    }
    const wasProtected = before?.metadata.finalizers?.length > 0;
    if (
      object.kind === 'EtcdRestore' &&
      object.metadata.deletionTimestamp &&
      wasProtected &&
      this.current !== undefined
    ) {
      this.#used.set(requestOf(object), this.#used.get(requestOf(object)) ?? object.metadata.uid);
    }
  }

  #onRecord(configMap: Json, before: Json): void {
    const { phase, clusterId } = JSON.parse(configMap.data.record);
    const { active } = restoreRecordOf(configMap) ?? {};
    const { selection, offered = [] } = active ?? {};
    if (selection !== undefined && offered.some(({ revision }: Json) => revision !== selection.revision)) {
      this.#fail(
        'selectionIsKept',
        `revision ${selection.revision} was selected, but ${JSON.stringify(offered)} was offered`,
      );
    }
    if (
      active?.cutover !== undefined &&
      before !== undefined &&
      restoreRecordOf(before)?.active?.cutover === undefined
    ) {
      this.#onCutover(active.offered[0]?.clusterId);
    }
    if (phase !== 'Formed' || clusterId === this.current || configMap.metadata.deletionTimestamp) {
      return;
    }
    if (this.#committed.includes(clusterId)) {
      this.#fail('noWriteBeforeCommit', `the committed cluster ${this.current} was rolled back`);
    }
    this.#committed.push(clusterId);
    this.#everCommitted.add(clusterId);
    const { restore } = this.#stage.copies.get(clusterId) ?? {};
    if (restore !== undefined) {
      this.#used.set(requestOf(restore), restore.metadata.uid);
    }
  }

  #onCutover(clusterId: EtcdId | undefined): void {
    const { copies, world, faults } = this.#stage;
    const copy = clusterId && copies.get(clusterId);
    if (copy === undefined || world.nowMs - (copy.endedAtMs ?? world.nowMs) > READ_TO_WRITE_MS) {
      this.#fail('checksComeFirst', 'the members are stopped, but no Job serves the data');
      return;
    }
    const { spec, metadata } = copy.restore;
    // After a loss, the volumes may be new, and no agent may have reported their size.
    const isPointless =
      spec.requireQuorumLoss ||
      (faults.areVolumesSmall && copy.bytes > 4e9 && world.kube.api.pods.some((pod) => pod?.isRunning));
    if (spec.dryRun || (isPointless && !this.#stage.mayLoseQuorum)) {
      this.#fail('checksComeFirst', `the members are stopped for ${JSON.stringify(spec)}`);
    }
    if (spec.restoreType === 'Replace' && !this.#stage.mayLoseQuorum && !copy.wasDownloaded) {
      this.#fail('dataArrivesFirst', 'the members are stopped before any of them has the restored data');
    }
    if ((this.#used.get(requestOf(copy.restore)) ?? metadata.uid) !== metadata.uid) {
      this.#fail('runsAtMostOnce', `${metadata.name} runs although it has already run or was canceled`);
    }
  }

  #onCompleted(restore: Json): void {
    const { clusterID } = restore.status;
    const producer = this.#stage.copies.get(clusterID)?.restore;
    const isProven =
      producer !== undefined && requestOf(producer) === requestOf(restore) && this.#served.has(clusterID);
    if (!restore.spec.dryRun && !isProven) {
      this.#fail(
        'completedMeansServed',
        `${restore.metadata.name} is Completed with the cluster ID ${clusterID}`,
      );
    }
    if (!restore.spec.dryRun && this.#stage.withAuth.has(clusterID)) {
      this.#fail(
        'authIsReadAgain',
        `${restore.metadata.name} is Completed, but the users of the backup lock clients out`,
      );
    }
  }

  #fail(invariant: Invariant, seen: string): void {
    this.#stage.world.failure ??= new Violation(invariant, seen);
  }
}

function requestOf({ metadata, spec }: Json): string {
  return JSON.stringify([metadata.name, spec]);
}
