/** The source of a simulated migration, and the invariants of a migration. Both simulators use them. */

import type { EtcdId, Member } from '../../../src/model/member.ts';
import { quorumOf } from '../../../src/model/member.ts';
import type { MigrationState } from '../../../src/model/migration/migration-record.ts';
import { isCommitted } from '../../../src/model/migration/migration-record.ts';
import { schedule } from '../base-world.ts';
import { bootEtcd } from '../etcd-boot.ts';
import { killEtcdProcess } from '../etcd-exit.ts';
import type { DataDir } from '../etcd-log.ts';
import { clusterIdOf, memberIdOf, NO_MEMBERS } from '../etcd-log.ts';
import { createDataDir, truthOf } from '../etcd-state.ts';
import { entryAt } from '../foreign-cluster.ts';
import type { World, WorldFact } from '../world.ts';
import { ordinalOf, peerUrl, SOURCE_ORDINALS } from '../world.ts';

export type MigrationInvariant =
  | 'checksComeFirst'
  | 'sourceKeepsMajority'
  | 'sourceStaysUntilCutover'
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

const RESTART_MS = 2_000;

export class SourceCluster {
  readonly clusterId: EtcdId;
  readonly endpoints: readonly string[];
  readonly #world: World;
  readonly #members: readonly Member[];
  readonly #dirs: readonly DataDir[];
  /** The members that the user has stopped, by name. Any other member is restarted when it exits. */
  readonly #stopped = new Set<string>();

  constructor(world: World, size: 1 | 3) {
    this.#world = world;
    this.#members = SOURCE_ORDINALS.slice(0, size).map((ordinal) => ({
      id: memberIdOf(peerUrl(ordinal), 'source'),
      name: `sim-${ordinal}`,
      peerUrls: [peerUrl(ordinal)],
      clientUrls: [peerUrl(ordinal).replace('2380', '2379')],
      isLearner: false,
    }));
    const voterIds = this.#members.map(({ id }) => id);
    this.clusterId = clusterIdOf(memberIdOf('source', 'source'));
    this.endpoints = this.#members.slice(0, 1).flatMap(({ clientUrls }) => clientUrls);
    const log = this.#members.map((member, position) => ({
      ...entryAt(position + 1),
      change: { kind: 'add', member } as const,
      after: {
        ...NO_MEMBERS,
        members: this.#members.slice(0, position + 1),
        voterIds: voterIds.slice(0, position + 1),
      },
    }));
    const membership = log.at(-1)?.after ?? NO_MEMBERS;
    const truth = truthOf(world, this.clusterId, 'source');
    truth.committed.push(...log);
    truth.membership = membership;
    this.#dirs = voterIds.map((id) => {
      const dir = Object.assign(createDataDir(world, this.clusterId, id), {
        term: 1,
        commit: size,
        durableCommit: size,
        membership,
      });
      dir.log.push(...log);
      truth.ranOn.set(id, dir.key);
      return dir;
    });
    for (const position of voterIds.keys()) {
      this.#start(position);
    }
  }

  #start(position: number): void {
    const world = this.#world;
    const ordinal = SOURCE_ORDINALS[position] ?? 0;
    if (this.#stopped.has(`sim-${ordinal}`)) {
      return;
    }
    const address = world.dns.published[ordinal] ?? world.kube.nextKey++;
    world.dns.published[ordinal] = address;
    const onExit = (): void => schedule(world, RESTART_MS, 'source restarts', () => this.#start(position));
    const place = {
      ordinal,
      address,
      node: ordinal,
      disk: { data: this.#dirs[position] ?? null },
      maxLearners: 1,
      peerUrl: peerUrl(ordinal),
    };
    bootEtcd(
      world,
      { ...place, ordinalOf, isStarved: () => false, onServing: () => undefined, onExit },
      { kind: 'resume' },
    );
  }

  /** Kills a member. It restarts, unless `isPermanent` is set. */
  stop(name: string, isPermanent: boolean): void {
    if (isPermanent) {
      this.#stopped.add(name);
    }
    const proc = this.#world.etcd.procs.find(({ ordinal }) => `sim-${ordinal}` === name);
    if (proc !== undefined) {
      killEtcdProcess(this.#world, proc, 'stopped');
    }
  }

  get names(): readonly string[] {
    return this.#members.map(({ name }) => name);
  }

  /** Checks each committed membership change against the states that the migration has been in. */
  onFact(fact: WorldFact): void {
    if (fact.kind !== 'changed') {
      return;
    }
    const states = this.#world.kube.past.flatMap(({ migration }) => migration ?? []);
    const voters = fact.after.voterIds;
    const source = this.#members.filter(({ id }) => voters.includes(id)).length;
    if (!states.some(({ state }) => state === 'Joining')) {
      this.#fail('checksComeFirst', `${fact.change.kind} before the source was checked and backed up`);
    } else if (source < this.#members.length && !states.some(({ state }) => state === 'Retiring')) {
      this.#fail('sourceStaysUntilCutover', 'a member of the source was removed');
    } else if (source < quorumOf(voters.length) && !states.some(isCommitted)) {
      this.#fail('sourceKeepsMajority', `the source has ${source} of ${voters.length} votes`);
    }
  }

  /** Checks the member list at the moment at which the migration reports its end. */
  checkEnd(state: MigrationState): void {
    const listed = truthOf(this.#world, this.clusterId).membership.members;
    const source = listed.filter(({ id }) => this.#members.some((member) => member.id === id));
    if (state === 'Aborted' && (source.length !== listed.length || source.length !== this.#members.length)) {
      this.#fail(
        'abortLeavesSource',
        `the source lists ${listed.map(({ peerUrls }) => peerUrls).join(', ')}`,
      );
    } else if (state === 'Completed' && source.length > 0) {
      this.#fail('completedMeansMoved', `${source.map(({ name }) => name).join(', ')} is still listed`);
    }
  }

  #fail(invariant: MigrationInvariant, seen: string): void {
    this.#world.failure ??= new MigrationViolation(invariant, seen);
  }
}
