/**
 * The steps of a tour that give the cluster other data: a backup, a deletion, and the cluster as it was before; or a lost
 * quorum, and a new cluster of what is left.
 */
import type { SupervisedCluster } from '../local/local-cluster.ts';
import type { NewData, RestoreDataDeps } from '../local/restore-data.ts';
import type { KeyHistoryApi } from './etcd3-key-history-api.ts';
import type { KeyValueApi } from './key-value-api.ts';
import { killEtcds } from './kill-etcds.ts';
import { endpointsOf, membersOf } from './member-board.ts';
import { roleOf } from './member-role.ts';
import type { MemberWatch } from './member-watch.ts';
import type { NumberRanges } from './number-ranges.ts';
import { readBack } from './read-back.ts';
import type { Recording } from './recording.ts';
import type { BackupStep } from './step.ts';
import { unlessAborted } from './unless-aborted.ts';
import { KEY_END, KEY_PREFIX, keyOf, writeIn } from './write-keys.ts';
import type { WriteLedger } from './write-ledger.ts';
import type { Writer } from './writer.ts';

export type BackupStepsDeps = {
  readonly cluster: Pick<
    SupervisedCluster,
    'replicas' | 'scale' | 'killContainer' | 'restoreData' | 'wipeVolume' | 'template'
  >;
  readonly watch: MemberWatch;
  readonly writer: Writer;
  readonly ledger: WriteLedger;
  readonly api: KeyValueApi;
  readonly history: KeyHistoryApi;
  /** Begins to store the cluster, and all that becomes of it. */
  readonly record: () => Recording;
  /** Makes the data of a new cluster of a member's data directory. */
  readonly recover: (dataDirectory: string, wish: NewData, signal: AbortSignal) => Promise<bigint>;
};

type UntilWhole = (signal: AbortSignal) => Promise<void>;

export class BackupSteps {
  readonly #deps: BackupStepsDeps;
  #recording: Recording | undefined;
  /** The last revision before keys were deleted. */
  #beforeDeletion: bigint | undefined;

  constructor(deps: BackupStepsDeps) {
    this.#deps = deps;
  }

  /**
   * Resolves to what happened, and rejects with one clause for people; `untilWhole` waits for the members in the middle
   * of a step.
   */
  take(step: BackupStep, untilWhole: UntilWhole, signal: AbortSignal): Promise<string> {
    switch (step.kind) {
      case 'backup':
        return this.#backUp(signal);
      case 'delete':
        return this.#deleteKeys(signal);
      case 'restore':
        return this.#restore(step.revision, untilWhole, signal);
      case 'recover':
        return this.#recover(untilWhole, signal);
    }
  }

  /** Ends what is still being stored. */
  async stop(): Promise<void> {
    await this.#recording?.stop();
  }

  async #backUp(signal: AbortSignal): Promise<string> {
    this.#beforeDeletion = undefined;
    this.#recording = this.#deps.record();
    const revision = await unlessAborted(this.#recording.begun, signal);
    return `revision ${revision} is stored, and every change from then on`;
  }

  /** Only what was acknowledged by now: the client writes on meanwhile. */
  async #deleteKeys(signal: AbortSignal): Promise<string> {
    const { ledger, history } = this.#deps;
    const last = ledger.acknowledged.largest;
    const range = [KEY_PREFIX, keyOf(last + 1)] as const;
    const { deleted, revision } = await history.deleteKeys(this.#endpoint(), range, signal);
    ledger.givenUp.noteDeleted(last, revision);
    this.#beforeDeletion = revision - 1n;
    return `revision ${revision} deleted ${deleted} keys, all that the client had written`;
  }

  /** To `wanted`, or to the moment before the last deletion. */
  async #restore(wanted: bigint | undefined, untilWhole: UntilWhole, signal: AbortSignal): Promise<string> {
    const { api, watch } = this.#deps;
    const recording = this.#recording;
    const revision = wanted ?? this.#beforeDeletion;
    if (recording === undefined || revision === undefined) {
      throw new Error('nothing was stored that could be brought back; take the step backup before');
    }
    const last = await this.#lastWriteAt(revision, await recording.begun, signal);
    const { before, after } = await this.#replaceData({ recording, revision, last }, untilWhole, signal);
    this.#recording = undefined;
    this.#beforeDeletion = undefined;
    const read = await readBack(api, endpointsOf(watch.board), after, signal);
    if (read.kind === 'unreadable' || read.lost > 0) {
      const why = read.kind === 'unreadable' ? read.why : `${read.lost} of ${after.total} keys are missing`;
      throw new Error(`revision ${revision} did not come back whole: ${why}`);
    }
    const returned = after.filter((number) => !before.has(number)).total;
    const undone = before.filter((number) => !after.has(number)).total;
    return `revision ${revision} is back with ${after.total} keys, ${returned} of them deleted before; ${undone} later writes are given up`;
  }

  /** Asked of the cluster itself, which still has its history: the backup is not to judge itself. */
  async #lastWriteAt(revision: bigint, first: bigint, signal: AbortSignal): Promise<number> {
    const { history } = this.#deps;
    const range = [KEY_PREFIX, KEY_END] as const;
    const { newest } = await history.lastKeyAt(this.#endpoint(), range, 0n, signal);
    if (revision < first || revision > newest) {
      throw new Error(`revision ${revision} is not stored; name one from ${first} to ${newest}`);
    }
    const { key } = await history.lastKeyAt(this.#endpoint(), range, revision, signal);
    return key === undefined ? 0 : writeIn(key);
  }

  /** Gives which writes were to be there right before, and which are now. The client writes on until it cannot. */
  async #replaceData(
    {
      recording,
      revision,
      last,
    }: { readonly recording: Recording; readonly revision: bigint; readonly last: number },
    untilWhole: UntilWhole,
    signal: AbortSignal,
  ): Promise<{ readonly before: NumberRanges; readonly after: NumberRanges }> {
    const { ledger } = this.#deps;
    let expected = { before: ledger.expected(), after: ledger.expected() };
    const build = (wish: NewData): Promise<bigint> =>
      recording.dataAt(revision, wish, signal).then(() => revision);
    await this.#swap('Replace', build, untilWhole, signal, () => {
      const before = ledger.expected();
      ledger.givenUp.noteRestored(revision, last, ledger.acknowledged.largest);
      expected = { before, after: ledger.expected() };
    });
    return expected;
  }

  /** `beforeStart` runs while no member does. */
  async #swap(
    kind: RestoreDataDeps['kind'],
    build: RestoreDataDeps['build'],
    untilWhole: UntilWhole,
    signal: AbortSignal,
    beforeStart = (): void => undefined,
  ): Promise<void> {
    const { cluster } = this.#deps;
    const size = cluster.replicas();
    const start = (): Promise<void> => {
      beforeStart();
      cluster.scale(size);
      return untilWhole(signal);
    };
    try {
      await cluster.restoreData({ kind, build, stop: () => this.#stopAll(signal), start }, signal);
    } catch (error) {
      cluster.scale(size);
      throw error;
    }
  }

  /** Whatever was acknowledged, the leader had: nothing may be missing afterwards. */
  async #recover(untilWhole: UntilWhole, signal: AbortSignal): Promise<string> {
    const { cluster, watch, recover } = this.#deps;
    const members = membersOf(watch.board);
    const leader = members.find((member) => roleOf(member) === 'leader');
    if (leader === undefined) {
      throw new Error('no member says that it leads');
    }
    const lost = members.filter((member) => member !== leader).map(({ ordinal }) => ordinal);
    await unlessAborted(Promise.all(lost.map((ordinal) => cluster.wipeVolume(ordinal))), signal);
    const build = (wish: NewData, survivor: number): Promise<bigint> =>
      recover(cluster.template.paths.dataOf(survivor), wish, signal);
    await this.#swap('Survivor', build, untilWhole, signal);
    this.#recording = undefined;
    this.#beforeDeletion = undefined;
    return `${lost.length} of ${members.length} disks were lost; the new cluster has all that member ${leader.ordinal} had`;
  }

  async #stopAll(signal: AbortSignal): Promise<void> {
    const { cluster, watch, writer } = this.#deps;
    await this.#recording?.stop();
    cluster.scale(0);
    while (watch.board.size > 0) {
      signal.throwIfAborted();
      // What they hold is set aside. Before its Pod is being deleted the kubelet would start one again.
      killEtcds(cluster, endingIn(watch));
      await watch.changed(signal);
    }
    // Whatever the old data had acknowledged is in the books now.
    await writer.idle();
  }

  #endpoint(): string {
    const [endpoint] = endpointsOf(this.#deps.watch.board);
    if (endpoint === undefined) {
      throw new Error('no member serves');
    }
    return endpoint;
  }
}

function endingIn({ board }: MemberWatch): readonly number[] {
  return membersOf(board).flatMap(({ ordinal, isDeleting }) => (isDeleting ? [ordinal] : []));
}
