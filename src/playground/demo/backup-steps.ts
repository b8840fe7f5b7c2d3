/**
 * The demo steps that replace the cluster's data: back up, delete keys and restore; or lose quorum and recover from the
 * surviving member.
 */

import { unlessAborted } from '../../runtime/abort-signals.ts';
import type { SupervisedCluster } from '../local/local-cluster.ts';
import type { BuiltRevision, RestoreDataDeps, RestoreDataTarget } from '../local/restore-local-cluster.ts';
import type { ContinuousWriteClient } from './continuous-write-client.ts';
import type { BackupStep } from './demo-steps.ts';
import type { KeyHistoryApi, KeyValueApi } from './etcd3-key-value-api.ts';
import { endpointsOf, membersOf, roleOf } from './member-states.ts';
import { killEtcds } from './run-step.ts';
import type { MemberStateTracker } from './track-member-states.ts';
import { verifyAcknowledgedWrites } from './verify-acknowledged-writes.ts';
import { DEMO_KEYS, type WriteLedger } from './write-ledger.ts';

/** A running continuous backup of the demo cluster: a snapshot, and an archive of every later change. */
export type DemoBackup = {
  /** Resolves to the snapshot's revision when the snapshot is stored and archiving has begun. Rejects on failure. */
  readonly begun: Promise<bigint>;
  /** Waits until `revision` is archived, and then builds a data directory with the state at that revision. */
  readonly dataAt: (
    revision: bigint,
    target: RestoreDataTarget,
    signal: AbortSignal,
  ) => Promise<BuiltRevision>;
  /** Stops the backup. It is safe to call twice. */
  readonly stop: () => Promise<void>;
};

export type BackupStepsDeps = {
  readonly cluster: Pick<
    SupervisedCluster,
    'replicas' | 'scale' | 'killContainer' | 'restoreData' | 'wipeVolume' | 'template'
  >;
  readonly watch: MemberStateTracker;
  readonly writer: ContinuousWriteClient;
  readonly ledger: WriteLedger;
  readonly api: KeyValueApi;
  readonly history: KeyHistoryApi;
  /** Starts a continuous backup of the cluster. */
  readonly startBackup: () => DemoBackup;
  /** Builds the data of a new cluster from a member's data directory. */
  readonly recover: (
    dataDirectory: string,
    target: RestoreDataTarget,
    signal: AbortSignal,
  ) => Promise<bigint>;
};

type WaitUntilHealthy = (signal: AbortSignal) => Promise<void>;

export class BackupSteps {
  readonly #deps: BackupStepsDeps;
  #backup: DemoBackup | undefined;
  /** The last revision before keys were deleted. */
  #beforeDeletion: bigint | undefined;

  constructor(deps: BackupStepsDeps) {
    this.#deps = deps;
  }

  /**
   * Runs a step and resolves to a description of its result, or rejects with an error clause for the user.
   * `waitUntilHealthy` waits for the members during a step.
   */
  run(step: BackupStep, waitUntilHealthy: WaitUntilHealthy, signal: AbortSignal): Promise<string> {
    switch (step.kind) {
      case 'backup':
        return this.#backUp(signal);
      case 'delete':
        return this.#deleteKeys(signal);
      case 'restore':
        return this.#restore(step.revision, waitUntilHealthy, signal);
      case 'recover':
        return this.#recover(waitUntilHealthy, signal);
    }
  }

  /** Stops the continuous backup, if it is running. */
  async stop(): Promise<void> {
    await this.#backup?.stop();
  }

  async #backUp(signal: AbortSignal): Promise<string> {
    this.#beforeDeletion = undefined;
    this.#backup = this.#deps.startBackup();
    const revision = await unlessAborted(this.#backup.begun, signal);
    return `backed up revision ${revision}; every later change is being archived`;
  }

  /** Deletes the keys of the writes that have been acknowledged so far. The client keeps writing in the meantime. */
  async #deleteKeys(signal: AbortSignal): Promise<string> {
    const { ledger, history } = this.#deps;
    const last = ledger.acknowledged.largest;
    const range = [DEMO_KEYS.prefix, DEMO_KEYS.keyOf(last + 1)] as const;
    const { deleted, revision } = await history.deleteKeys(this.#endpoint(), range, signal);
    ledger.discarded.recordDeleted(last, revision);
    this.#beforeDeletion = revision - 1n;
    return `deleted ${deleted} keys at revision ${revision} (every key that the demo client had written)`;
  }

  /** Restores the revision `requested`, or by default the last revision before the latest deletion. */
  async #restore(
    requested: bigint | undefined,
    waitUntilHealthy: WaitUntilHealthy,
    signal: AbortSignal,
  ): Promise<string> {
    const { api, watch, ledger } = this.#deps;
    const backup = this.#backup;
    const revision = requested ?? this.#beforeDeletion;
    if (backup === undefined || revision === undefined) {
      throw new Error('there is no backup to restore; add a backup step before this step');
    }

    const last = await this.#lastWriteAt(revision, await backup.begun, signal);
    let before = ledger.expected();
    let after = before;
    const build = (target: RestoreDataTarget) => backup.dataAt(revision, target, signal);
    // The client keeps writing until the members stop, so the expected writes are known only then.
    await this.#restartWithNewData('Replace', build, waitUntilHealthy, signal, () => {
      before = ledger.expected();
      ledger.discarded.recordRestored(revision, last, ledger.acknowledged.largest);
      after = ledger.expected();
    });

    const read = await verifyAcknowledgedWrites(api, endpointsOf(watch.states), after, signal);
    if (read.kind === 'unreadable' || read.lost > 0) {
      const why = read.kind === 'unreadable' ? read.why : `${read.lost} of ${after.total} keys are missing`;
      throw new Error(`failed to verify the restore of revision ${revision}: ${why}`);
    }
    const returned = after.filter((number) => !before.has(number)).total;
    const undone = before.filter((number) => !after.has(number)).total;
    return `restored revision ${revision} with ${after.total} keys, of which ${returned} had been deleted; ${undone} later writes were discarded as expected`;
  }

  /**
   * Returns the last write at `revision`. It queries the live cluster, so that the backup is verified independently.
   */
  async #lastWriteAt(revision: bigint, first: bigint, signal: AbortSignal): Promise<number> {
    const { history } = this.#deps;
    const range = [DEMO_KEYS.prefix, DEMO_KEYS.end] as const;
    const { newest } = await history.lastKeyAt(this.#endpoint(), range, 0n, signal);
    if (revision < first || revision > newest) {
      throw new Error(
        `revision ${revision} is not in the backup; specify a revision from ${first} to ${newest}`,
      );
    }
    const { key } = await history.lastKeyAt(this.#endpoint(), range, revision, signal);
    return key === undefined ? 0 : (DEMO_KEYS.numberOf(key) ?? Number.NaN);
  }

  /** Stops the members, replaces their data and starts them again. `beforeStart` runs while all members are stopped. */
  async #restartWithNewData(
    kind: RestoreDataDeps['kind'],
    build: RestoreDataDeps['build'],
    waitUntilHealthy: WaitUntilHealthy,
    signal: AbortSignal,
    beforeStart = (): void => undefined,
  ): Promise<void> {
    const { cluster } = this.#deps;
    const size = cluster.replicas();
    const start = (): Promise<void> => {
      beforeStart();
      cluster.scale(size);
      return waitUntilHealthy(signal);
    };
    try {
      await cluster.restoreData({ kind, build, stop: () => this.#stopAll(signal), start }, signal);
    } catch (error) {
      cluster.scale(size);
      throw error;
    }
    this.#backup = undefined;
    this.#beforeDeletion = undefined;
  }

  /** Wipes all followers and recovers from the leader. The leader has every acknowledged write, so none may be lost. */
  async #recover(waitUntilHealthy: WaitUntilHealthy, signal: AbortSignal): Promise<string> {
    const { cluster, watch, recover } = this.#deps;
    const members = membersOf(watch.states);
    const leader = members.find((member) => roleOf(member) === 'leader');
    if (leader === undefined) {
      throw new Error('no member currently reports being the leader');
    }
    const lost = members.filter((member) => member !== leader).map(({ ordinal }) => ordinal);
    await unlessAborted(Promise.all(lost.map((ordinal) => cluster.wipeVolume(ordinal))), signal);
    const build = async (target: RestoreDataTarget, survivor: number) => ({
      revision: await recover(cluster.template.paths.dataOf(survivor), target, signal),
    });
    await this.#restartWithNewData('Survivor', build, waitUntilHealthy, signal);
    return `wiped ${lost.length} of ${members.length} volumes, and recovered the cluster with all data of member ${leader.ordinal}`;
  }

  async #stopAll(signal: AbortSignal): Promise<void> {
    const { cluster, watch, writer } = this.#deps;
    await this.#backup?.stop();
    cluster.scale(0);
    while (watch.states.size > 0) {
      signal.throwIfAborted();
      // Their data will be quarantined, so kill them. Skip Pods that are not being deleted yet, because the kubelet
      // would restart their etcd.
      const terminating = membersOf(watch.states).flatMap(({ ordinal, isDeleting }) =>
        isDeleting ? [ordinal] : [],
      );
      killEtcds(cluster, terminating);
      await watch.changed(signal);
    }
    // After this, the ledger has every write that the old cluster acknowledged.
    await writer.idle();
  }

  #endpoint(): string {
    const [endpoint] = endpointsOf(this.#deps.watch.states);
    if (endpoint === undefined) {
      throw new Error('no member is serving');
    }
    return endpoint;
  }
}
