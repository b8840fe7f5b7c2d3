/** The source of a simulated migration, and what its manager and its disks can do to it. */

import type { EtcdId, Member } from '../../../src/model/member.ts';
import { schedule } from '../base-world.ts';
import { bootEtcd } from '../etcd-boot.ts';
import { isServing } from '../etcd-calls.ts';
import { killEtcdProcess } from '../etcd-exit.ts';
import type { DataDir, Membership } from '../etcd-log.ts';
import { clusterIdOf, memberIdOf, NO_MEMBERS } from '../etcd-log.ts';
import { propose } from '../etcd-replication.ts';
import { createDataDir, truthOf } from '../etcd-state.ts';
import { entryAt } from '../foreign-cluster.ts';
import type { World } from '../world.ts';
import { ordinalOf, peerUrl, SOURCE_ORDINALS } from '../world.ts';

const RESTART_MS = 2_000;

export class SourceCluster {
  readonly clusterId: EtcdId;
  readonly endpoints: readonly string[];
  readonly #world: World;
  readonly members: readonly Member[];
  /** The names of the members that the user has released, or that the manager of the source has removed. */
  readonly dismissed = new Set<string>();
  /** When the manager last removed a member. */
  shrunkAtMs: number | undefined;
  hasLostData = false;
  #dirs: readonly DataDir[];
  /** The earliest time of each member's next start, by name. */
  readonly #downUntilMs = new Map<string, number>();

  constructor(world: World, size: 1 | 3) {
    this.#world = world;
    this.members = SOURCE_ORDINALS.slice(0, size).map((ordinal) => ({
      id: memberIdOf(peerUrl(ordinal), 'source'),
      name: `sim-${ordinal}`,
      peerUrls: [peerUrl(ordinal)],
      clientUrls: [peerUrl(ordinal).replace('2380', '2379')],
      isLearner: false,
    }));
    const voterIds = this.members.map(({ id }) => id);
    this.clusterId = clusterIdOf(memberIdOf('source', 'source'));
    this.endpoints = this.members.slice(0, 1).flatMap(({ clientUrls }) => clientUrls);
    const log = this.members.map((member, position) => ({
      ...entryAt(position + 1),
      change: { kind: 'add', member } as const,
      after: {
        ...NO_MEMBERS,
        members: this.members.slice(0, position + 1),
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
    const downMs = (this.#downUntilMs.get(`sim-${ordinal}`) ?? 0) - world.nowMs;
    if (downMs > 0) {
      schedule(world, Math.min(downMs, 3_600_000), 'source returns', () => this.#start(position));
      return;
    }
    const address = world.dns.published[ordinal] ?? world.kube.nextKey++;
    world.dns.published[ordinal] = address;
    const onExit = (_code: number, why: string): void => {
      const leader = world.etcd.procs.find(({ isLeader }) => isLeader)?.dir;
      if (why.includes('entries conflict') && leader && world.kube.api.migration?.state === 'Aborting') {
        // The status asks the user to start this member, which needs the data of the others for that.
        const { log, commit, durableCommit, membership } = leader;
        Object.assign(this.#dirs[position] ?? {}, { log: [...log], commit, durableCommit, membership });
      }
      schedule(world, RESTART_MS, 'source restarts', () => this.#start(position));
    };
    const place = {
      ordinal,
      address,
      node: ordinal,
      disk: { data: this.#dirs[position] ?? null },
      maxLearners: 1,
      peerUrl: peerUrl(ordinal),
    };
    // A member that was stopped while it was starting has no process to kill yet.
    const onServing = (): void => {
      if ((this.#downUntilMs.get(`sim-${ordinal}`) ?? 0) > world.nowMs) {
        schedule(world, 0, 'source stops', () => this.stop(`sim-${ordinal}`, 0));
      }
    };
    bootEtcd(world, { ...place, ordinalOf, isStarved: () => false, onServing, onExit }, { kind: 'resume' });
  }

  /** Kills a member, which starts again after `downMs`. */
  stop(name: string, downMs = Number.POSITIVE_INFINITY): void {
    const world = this.#world;
    this.#downUntilMs.set(name, Math.max(this.#downUntilMs.get(name) ?? 0, world.nowMs + downMs));
    const proc = world.etcd.procs.find(({ ordinal }) => `sim-${ordinal}` === name);
    if (proc !== undefined) {
      killEtcdProcess(world, proc, 'stopped');
    }
  }

  get names(): readonly string[] {
    return this.members.map(({ name }) => name);
  }

  get membership(): Membership {
    return truthOf(this.#world, this.clusterId).membership;
  }

  get isEveryVoterServing(): boolean {
    const { voterIds } = this.membership;
    return voterIds.every((id) => this.#world.etcd.procs.some((proc) => proc.id === id && isServing(proc)));
  }

  has(id: EtcdId): boolean {
    return this.members.some((member) => member.id === id);
  }

  /** The manager of the source removes its last member, as in a scale-down. */
  shrink(): void {
    const world = this.#world;
    const [last, other] = this.members.filter(({ id }) => this.membership.voterIds.includes(id)).toReversed();
    const leader = world.etcd.procs.find(({ isLeader }) => isLeader);
    if (last && other && leader && this.isEveryVoterServing) {
      this.dismissed.add(last.name);
      this.shrunkAtMs = world.nowMs;
      propose(world, leader, { kind: 'remove', id: last.id }, null, undefined);
    }
  }

  /** Returns a function that puts the volumes back as they are now. The cluster ID stays the same. */
  takeDiskSnapshot(): () => void {
    const world = this.#world;
    const truth = truthOf(world, this.clusterId);
    // The model has no leader lease, so only a later term keeps the new voters from deposing the source's leader.
    const term = this.#dirs.length > 1 ? 100 : 0;
    const dirs = this.#dirs.map((dir) => ({ ...dir, term: dir.term + term, log: [...dir.log] }));
    const newest = dirs.reduce((a, b) => (b.commit > a.commit ? b : a));
    return () => {
      const restarting = this.names.filter((name) =>
        world.etcd.procs.some(({ ordinal }) => `sim-${ordinal}` === name),
      );
      if (restarting.length === dirs.length) {
        for (const name of restarting) {
          this.stop(name, 0);
        }
        this.#dirs = dirs;
        this.hasLostData = true;
        world.isLossAllowed = true;
        truth.committed.length = newest.commit;
        truth.membership = newest.membership;
      }
    };
  }
}
