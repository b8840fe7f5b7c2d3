/** Runs the steps of a campaign as a user would, while the monitor checks every snapshot. */

import type { AnyModel } from '../support/any-object.ts';
import { type Commit, nextCommit, specOf } from './commits.ts';
import { type Campaign, isCommit, type Operation, type Step } from './draw-campaign.ts';
import { DEFECTS, FIRST_BACKUP, type Fields, VERSIONS } from './field-generators.ts';
import { type Excuses, isDeleting, Monitor } from './monitor.ts';
import {
  type Check,
  conditionOf,
  describeSnapshot,
  Finding,
  isOpen,
  isTrue,
  type Snapshot,
  type Target,
  versionOf,
} from './target.ts';

const POLL_MS = 1_000;
/** The longest wait that is by design, for clients to reload their CAs, is three minutes. */
const STALLED_MS_MAX = 5 * 60_000;
const ROUND_MS_MAX = 30 * 60_000;
/** Advice is followed only after the status has kept giving it for this long. */
const ADVICE_MS = 15_000;

/** What has happened since the cluster last settled. */
type Round = {
  readonly version: string;
  hasBeenSmall: boolean;
  /** Whether a Pod may have been re-created with a defect through no fault of the product. */
  hasLostPod: boolean;
  hasLostQuorum: boolean;
  /** Whether volumes were to be replaced in a cluster that had too few members at the time. */
  mayBeTooSmall: boolean;
};

export class CampaignRun {
  /** The operations that took effect. A rejected commit, or a fault that is not possible now, does not count. */
  operations = 0;
  readonly #campaign: Campaign;
  readonly #target: Target;
  readonly #excuses: Excuses = { activeFaults: 0, deletedPods: new Set(), mayStayDown: false };
  readonly #monitor = new Monitor(this.#excuses);
  readonly #faults: Promise<void>[] = [];
  #head: Commit;
  #isPaused = false;
  #round: Round;
  #now!: Snapshot;

  constructor(campaign: Campaign, target: Target) {
    this.#campaign = campaign;
    this.#target = target;
    this.#head = { spec: campaign.spec };
    this.#round = newRound(campaign.spec);
  }

  /** @throws Finding */
  async run(): Promise<void> {
    const target = this.#target;
    await this.#commit(this.#head);
    await target.backUp(FIRST_BACKUP);
    if (this.#campaign.hasSchedule) {
      await target.backUp('nightly', '@yearly');
    }
    await this.#settle();

    try {
      for (const [index, step] of this.#campaign.steps.entries()) {
        const dueMs = target.nowMs() + step.afterMs;
        await this.#until('converges', 'the next step is due', ({ atMs }) => atMs + POLL_MS >= dueMs);
        await target.sleep(Math.max(0, dueMs - target.nowMs()));
        target.log(`step ${index} ${JSON.stringify(step)}`);
        if (step.kind === 'settle') {
          await this.#settle();
        } else if (await this.#perform(step, index)) {
          this.operations += 1;
        } else {
          target.log(`step ${index} had no effect`);
        }
      }
    } finally {
      await Promise.allSettled(this.#faults);
    }
  }

  async #perform(step: Step & Operation, index: number): Promise<boolean> {
    if (isCommit(step)) {
      const next = nextCommit(this.#head, step);
      return next !== this.#head && this.#commit(next);
    }
    switch (step.kind) {
      case 'pause':
      case 'resume':
        this.#isPaused = step.kind === 'pause';
        return this.#commit(this.#head);
      case 'backup':
        await this.#target.backUp(`backup-${index}`);
        return true;
      case 'restore': {
        const names = this.#now.backups.flatMap(({ metadata, status }) =>
          status?.phase === 'Completed' && /^backup-/.test(metadata.name) ? metadata.name : [],
        );
        await this.#target.restore(`restore-${index}`, names[index % (names.length + 1)] ?? FIRST_BACKUP);
        return true;
      }
      case 'replace':
      case 'restoreKeys':
        this.#round.hasLostPod ||= step.kind === 'replace';
        return (await this.#target.start?.(step, this.#now.members)) ?? false;
      case 'fault':
        return this.#inject(step);
      default:
        return this.#target.perform(step.kind);
    }
  }

  async #commit(next: Commit): Promise<boolean> {
    const [before, spec] = [specOf(this.#head), specOf(next)];
    if (!(await this.#target.apply({ ...spec, pause: this.#isPaused }))) {
      return false;
    }
    this.#head = next;

    const round = this.#round;
    const isStorageEdited = JSON.stringify(before.storage) !== JSON.stringify(spec.storage);
    round.mayBeTooSmall ||= round.hasBeenSmall && (isStorageEdited || spec.storage.medium === 'Ephemeral');
    round.hasBeenSmall ||= spec.size < 3;
    return true;
  }

  #edit(fields: Fields): Promise<boolean> {
    this.#target.log(`edit ${JSON.stringify(fields)}`);
    return this.#commit(nextCommit(this.#head, { kind: 'edit', fields }));
  }

  async #inject({ fault, member, forMs }: Extract<Operation, { kind: 'fault' }>): Promise<boolean> {
    const { members, voters, claims, restores, cluster, statefulSet } = this.#now;
    const first = member % members.length;
    const count = fault === 'loseQuorum' ? Math.ceil(members.length / 2) : 1;
    const victims = [...members, ...members].slice(first, first + count);

    // Data is destroyed only while another member is certain to keep a copy.
    const isEphemeral = cluster.spec.storage.medium === 'Ephemeral';
    const deletesPods = ['deletePod', 'loseVolume', 'loseQuorum'].includes(fault);
    const isSpared =
      voters.length >= 3 &&
      [members.length, cluster.spec.size, statefulSet?.spec.replicas].every(
        (size) => size === voters.length,
      ) &&
      members.every(({ pod, serves }) => serves && !isDeleting(pod)) &&
      !claims.some(isDeleting) &&
      !restores.some(isOpen) &&
      (conditionOf(this.#now, 'Progressing')?.reason === 'Settled' || !isEphemeral);
    // Without the StatefulSet, which has the record, the operator has only the spec to create it from.
    const isIrreplaceable = fault === 'orphanPods' && (this.#isPaused || this.#head.defect !== undefined);
    if (
      victims.length === 0 ||
      isIrreplaceable ||
      (deletesPods && (fault !== 'deletePod' || isEphemeral) && !isSpared)
    ) {
      return false;
    }

    const end = await this.#target.inject(fault, victims, forMs);
    if (end === undefined) {
      return false;
    }
    for (const { pod } of deletesPods ? victims : []) {
      this.#excuses.deletedPods.add(pod.metadata.uid);
    }
    this.#round.hasLostPod ||= deletesPods;
    this.#round.hasLostQuorum ||= fault === 'loseQuorum';
    this.#excuses.activeFaults += 1;
    const ended = this.#target.sleep(forMs).then(end);
    this.#faults.push(
      ended.finally(() => {
        this.#excuses.activeFaults -= 1;
      }),
    );
    return true;
  }

  /** Ends everything that keeps the cluster from its spec, one cause after another, and checks the end state. */
  async #settle(): Promise<void> {
    await this.#until('converges', 'the faults have ended', () => this.#excuses.activeFaults === 0);
    await Promise.all(this.#faults.splice(0));
    this.#isPaused = false;
    await this.#commit(this.#head);
    if (this.#head.spec.size === 0) {
      await this.#until(
        'converges',
        'the cluster hibernates',
        (now) => now.members.length === 0 || now.restores.some(isOpen),
      );
      await this.#edit({ size: 3 });
    }

    const { defect } = this.#head;
    if (defect !== undefined) {
      const { cause } = DEFECTS[defect];
      const isNamed = (now: Snapshot): boolean =>
        cause.test(JSON.stringify(now.cluster.status).replaceAll('\\', ''));
      await this.#until(
        'causeIsNamed',
        `the status matches ${cause}`,
        (now) => isNamed(now) || adviceIn(now) !== undefined,
      );
      this.#target.log('correct the defect');
      if (!(await this.#commit({ spec: this.#head.spec }))) {
        await this.#commit(nextCommit({ spec: this.#head.spec }, { kind: 'edit', fields: DEFECTS_UNDONE }));
      }
    }

    await this.#converge();
    this.#checkRestores();
    this.#checkSafetyBackup();
    await this.#target.verify(this.#now);
    this.#head = { spec: this.#head.spec };
    this.#round = newRound(this.#head.spec);
  }

  async #converge(): Promise<void> {
    for (let followed = 0; followed < 5; followed++) {
      let sinceMs = this.#target.nowMs();
      await this.#until('converges', 'the cluster matches its spec', (now) => {
        sinceMs = adviceIn(now) === undefined ? now.atMs : sinceMs;
        return isSettled(now, this.#head.spec) || now.atMs - sinceMs > ADVICE_MS;
      });
      const advice = adviceIn(this.#now);
      if (advice === undefined) {
        return;
      }
      await this.#follow(advice);
    }
    throw new Finding('converges', `the advice does not help${describeSnapshot(this.#now)}`);
  }

  async #follow(advice: Advice): Promise<void> {
    const { hasLostQuorum, mayBeTooSmall } = this.#round;
    if ('command' in advice ? !hasLostQuorum : 'size' in advice.fields && !mayBeTooSmall) {
      throw new Finding(
        'converges',
        `the user must act, although the steps were possible${describeSnapshot(this.#now)}`,
      );
    }
    await ('command' in advice ? this.#target.run(advice.command) : this.#edit(advice.fields));
    const text = JSON.stringify(advice);
    await this.#until(
      'converges',
      'the advice has an effect',
      (now) => JSON.stringify(adviceIn(now)) !== text,
    );
  }

  #checkRestores(): void {
    for (const { metadata, status } of this.#now.restores) {
      const [{ reason, message }] = status.conditions;
      if (status.phase === 'Failed' && !RESTORE_REFUSALS.includes(reason)) {
        throw new Finding('restoreSucceeds', `${metadata.name} failed with ${reason}: ${message}`);
      }
    }
  }

  #checkSafetyBackup(): void {
    const { version } = this.#head.spec;
    const isBackedUp =
      this.#now.backups.some(
        ({ metadata, status }) =>
          metadata.name.includes(`before-3-${version.split('.')[1]}`) && status.phase === 'Completed',
      ) || this.#target.eventReasons().includes('WithoutBackup');
    if (this.#campaign.hasSchedule && version !== this.#round.version && !isBackedUp) {
      throw new Finding('upgradeIsBackedUp', `the upgrade to ${version} has no safety backup and no Event`);
    }
  }

  /** Checks snapshots until `isOver`. Fails if the status and the Pods stop changing first. */
  async #until(check: Check, what: string, isOver: (now: Snapshot) => boolean): Promise<void> {
    const startMs = this.#target.nowMs();
    for (let [last, changedMs] = ['', startMs]; ; await this.#target.sleep(POLL_MS)) {
      const now = await this.#target.observe();
      const { hasLostPod, hasBeenSmall, hasLostQuorum } = this.#round;
      const mayHaveDefect = this.#head.defect !== undefined || this.#isPaused;
      this.#excuses.mayStayDown = hasLostQuorum || (mayHaveDefect && (hasLostPod || hasBeenSmall));
      this.#now = now;
      this.#monitor.check(now);
      if (isOver(now)) {
        return;
      }

      const state = progressOf(now);
      [last, changedMs] =
        state === last && now.platformFault === undefined ? [last, changedMs] : [state, now.atMs];
      if (now.atMs - changedMs > STALLED_MS_MAX || now.atMs - startMs > ROUND_MS_MAX) {
        throw new Finding(check, `timed out waiting until ${what}${describeSnapshot(now)}`);
      }
    }
  }
}

/** The API server accepts the return from another StorageClass, but not from larger volumes, without this field. */
const DEFECTS_UNDONE: Fields = { 'storage.updateStrategy': 'Replace' };

/** A restore may be refused if the backup does not suit the cluster, or if the quorum has returned. */
const RESTORE_REFUSALS: readonly string[] = ['BackupNeedsTls', 'QuorumServes', 'QuorumLeft'];

function newRound({ version, size }: AnyModel): Round {
  return { version, hasBeenSmall: size < 3, hasLostPod: false, hasLostQuorum: false, mayBeTooSmall: false };
}

type Advice = { readonly command: string } | { readonly fields: Fields };

/** Returns what the status asks the user to do. */
function adviceIn(now: Snapshot): Advice | undefined {
  if (now.cluster.status?.observedGeneration !== now.cluster.metadata.generation) {
    return undefined;
  }
  const messageOf = (type: string): string => (isTrue(now, type) ? conditionOf(now, type).message : '');
  const command = /`(kubectl [^`]* patch etcdcluster [^`]*)`/.exec(messageOf('QuorumLost'))?.[1];
  const version = /Set spec\.version to (?:a )?(3\.\d)/.exec(messageOf('UpgradeBlocked'))?.[1];
  if (command !== undefined && !now.restores.some(isOpen)) {
    return { command };
  }
  if (version !== undefined) {
    return { fields: { version: VERSIONS.find((each) => each.startsWith(`v${version}`)) } };
  }
  return /Set spec\.size to 3/.test(conditionOf(now, 'Progressing')?.message)
    ? { fields: { size: 3 } }
    : undefined;
}

function isSettled(now: Snapshot, { size, version }: AnyModel): boolean {
  const { cluster, members, voters, restores, backups } = now;
  return (
    cluster.status?.observedGeneration === cluster.metadata.generation &&
    isTrue(now, 'Ready') &&
    conditionOf(now, 'Progressing').reason === 'Settled' &&
    conditionOf(now, 'TLSReady').reason !== 'ReplacingAuthority' &&
    conditionOf(now, 'TLSReady').reason !== 'TLSUnderWay' &&
    [members.length, voters.length].every((count) => count === size) &&
    members.every(({ pod, serves }) => serves && !isDeleting(pod) && versionOf(pod) === version) &&
    ![...restores, ...backups].some(isOpen) &&
    now.credentialsProblem === undefined &&
    now.platformFault === undefined
  );
}

function progressOf({ cluster, members, restores }: Snapshot): string {
  return JSON.stringify([
    cluster.metadata.generation,
    cluster.status?.conditions?.map(({ type, status, message }: AnyModel) => [
      status,
      type === 'TLSReady' && message,
    ]),
    members.map(({ pod }) => pod.metadata.uid),
    restores.map(({ status }) => status?.state),
  ]);
}
