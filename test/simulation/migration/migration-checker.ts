/** The invariants of a migration. Both simulators check them against the ground truth. */

import type { MigrationStatus } from '../../../src/api/types/migration.ts';
import { quorumOf } from '../../../src/model/member.ts';
import type { MigrationRecord, MigrationState } from '../../../src/model/migration/migration-record.ts';
import { isCommitted } from '../../../src/model/migration/migration-record.ts';
import { isServing } from '../etcd-calls.ts';
import { canExchange, truthOf } from '../etcd-state.ts';
import { linkAgeStartMs } from '../network.ts';
import type { FactOf, World, WorldFact } from '../world.ts';
import type { SourceCluster } from './source-cluster.ts';

export type MigrationInvariant =
  | 'checksComeFirst'
  | 'sourceKeepsMajority'
  | 'sourceReachesQuorum'
  | 'onlyReleasedMembersGo'
  | 'runningMembersStay'
  | 'newerLogSurvives'
  | 'statusIsTrue'
  | 'abortLeavesSource'
  | 'completedMeansMoved'
  | 'everyMigrationEnds';

export class MigrationViolation extends Error {
  readonly invariant: MigrationInvariant;

  constructor(invariant: MigrationInvariant, seen: string) {
    super(`${invariant}: ${seen}`);
    this.invariant = invariant;
  }
}

/** A report counts for 45 s, and outages of the API server and the operator delay the status further. */
const STATUS_LAG_MS = 80_000;
/** After the manager has removed a member, the agents need a quorum and the API to give up a vote. */
const REBALANCE_MS = 150_000;
/** An agent acts on an observation of this age at most. */
const OBSERVATION_MS = 10_000;

type Truth = { readonly voters: number; readonly source: number; readonly own: number };

type Facts = {
  readonly listed: Truth;
  /** A restarted member votes before it opens its client port. */
  readonly voting: Truth;
  readonly serving: Truth;
  readonly ownMembers: number;
};

/** What must have been true if the status contains the text. */
const CLAIMS: Readonly<Record<string, (facts: Facts) => boolean>> = {
  'majority on its own': ({ listed, voting }) => voting.source >= quorumOf(listed.voters),
  'The new members serve clients': ({ serving }) => serving.own > 0,
  'only that member': ({ listed }) => listed.own >= 3,
  'The source has not been changed': ({ ownMembers }) => ownMembers === 0,
  'the source has only its own members': ({ ownMembers }) => ownMembers === 0,
  'All members of the source have been removed': ({ listed }) => listed.source === 0,
};

export class MigrationChecker {
  readonly #world: World;
  readonly #source: SourceCluster;
  readonly #states = new Set<MigrationState>();
  readonly #trueAtMs = new Map<string, number>();

  constructor(world: World, source: SourceCluster) {
    this.#world = world;
    this.#source = source;
  }

  onFact(fact: WorldFact): void {
    if (fact.kind === 'changed' && fact.cluster.id === this.#source.clusterId) {
      this.#checkChange(fact);
    } else if (fact.kind === 'quarantined' && this.#world.kube.api.record?.generation === 1) {
      const { log, commit, clusterId } = fact.data;
      if (log[commit - 1] !== truthOf(this.#world, clusterId).committed[commit - 1]) {
        this.#fail('newerLogSurvives', `m${fact.pod.ordinal} quarantines entries that the source lacks`);
      }
    }
  }

  #checkChange({ change, after, leader }: FactOf<'changed'>): void {
    const world = this.#world;
    const source = this.#source;
    const removed = source.members.find(({ id }) => change.kind === 'remove' && change.id === id);
    const proc = world.etcd.procs.find(({ id }) => id === removed?.id);
    const heardSinceMs =
      proc && Math.max(proc.linkedSinceMs, linkAgeStartMs(world.network, proc.node, leader.node));
    const wasHeard =
      proc && canExchange(world, leader, proc) && world.nowMs - (heardSinceMs ?? 0) > OBSERVATION_MS;
    const votes = after.voterIds.filter((id) => source.has(id)).length;
    if (removed === undefined && !this.#states.has('Joining')) {
      this.#fail('checksComeFirst', `${change.kind} before the source was checked and backed up`);
    } else if (removed !== undefined && !source.dismissed.has(removed.name)) {
      this.#fail('onlyReleasedMembersGo', `${removed.name} was removed`);
    } else if (wasHeard && this.#states.has('Retiring') && source.shrunkAtMs === undefined) {
      this.#fail('runningMembersStay', `${removed?.name} was removed while the leader heard from it`);
    } else if (
      votes < quorumOf(after.voterIds.length) &&
      !this.#wasCommitted &&
      source.shrunkAtMs === undefined
    ) {
      this.#fail('sourceKeepsMajority', `the source has ${votes} of ${after.voterIds.length} votes`);
    }
  }

  get #wasCommitted(): boolean {
    return [...this.#states].some((state) => isCommitted({ state }));
  }

  /** `isGone` says that no Pod of the new cluster can ever run again. */
  afterStep(status: Pick<MigrationStatus, 'message' | 'wayBack'> | undefined, isGone = false): void {
    const world = this.#world;
    const source = this.#source;
    const { voterIds, members } = source.membership;
    const count = (ids: typeof voterIds): Truth => {
      const ofSource = ids.filter((id) => source.has(id)).length;
      return { voters: ids.length, source: ofSource, own: ids.length - ofSource };
    };
    const listed = count(voterIds);
    const countIf = (holds: typeof isServing): Truth =>
      count(voterIds.filter((id) => world.etcd.procs.some((proc) => proc.id === id && holds(proc))));
    const voting = countIf(({ isAlive, isPaused }) => isAlive && !isPaused);
    const serving = countIf(isServing);
    const ownMembers = members.filter(({ id }) => !source.has(id)).length;
    const isOverdue = world.nowMs - (source.shrunkAtMs ?? world.nowMs) > REBALANCE_MS;
    if (isGone && listed.source > 0 && listed.own > 0 && !source.hasLostData) {
      this.#fail('sourceReachesQuorum', `the source keeps ${listed.own} dead voters of ${listed.voters}`);
    } else if (isOverdue && !this.#wasCommitted && listed.source < quorumOf(listed.voters)) {
      this.#fail('sourceKeepsMajority', `the source still has ${listed.source} of ${listed.voters} votes`);
    }
    for (const [claim, holds] of Object.entries(CLAIMS)) {
      if (holds({ listed, voting, serving, ownMembers })) {
        this.#trueAtMs.set(claim, world.nowMs);
      } else if (
        world.nowMs - (this.#trueAtMs.get(claim) ?? Number.NEGATIVE_INFINITY) > STATUS_LAG_MS &&
        (status?.message.includes(claim) || status?.wayBack.includes(claim))
      ) {
        this.#fail('statusIsTrue', `the status says "${claim}"`);
      }
    }
  }

  /** Checks the member list at the moment at which the record enters a state. */
  onRecord({ state, lost }: Pick<MigrationRecord, 'state' | 'lost'>): void {
    const source = this.#source;
    const { members } = source.membership;
    const own = members.filter(({ id }) => !source.has(id));
    this.#states.add(state);
    if (lost !== undefined && !source.hasLostData) {
      this.#fail('statusIsTrue', `the source has its data, but the record says: ${lost}`);
    } else if (state === 'Aborted' && (own.length > 0 || members.length === 0)) {
      this.#fail(
        'abortLeavesSource',
        `the source lists ${members.map(({ peerUrls }) => peerUrls).join(', ')}`,
      );
    } else if (state === 'Completed' && own.length < members.length) {
      this.#fail('completedMeansMoved', 'a member of the source is still listed');
    }
  }

  /** Only a recovery from a source that has lost its data may end a migration while the source still has members. */
  onStatus(state: MigrationState): void {
    if (state === 'Completed' && !this.#source.hasLostData) {
      this.onRecord({ state });
    }
  }

  #fail(invariant: MigrationInvariant, seen: string): void {
    this.#world.failure ??= new MigrationViolation(invariant, seen);
  }
}
