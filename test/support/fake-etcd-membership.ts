import { randomBytes } from 'node:crypto';
import { type EtcdId, etcdIdOfHex, quorumOf } from '../../src/model/member.ts';

export type FakeEtcdMember = {
  readonly id: EtcdId;
  /** The name of the member's Pod. */
  readonly name: string;
  role: 'Unstarted' | 'Learner' | 'Voter';
};

/**
 * The externally visible state of one etcd cluster: its members, which of them run, and its leader. This state is part
 * of the members' data, so it outlives all Pods and all Kubernetes objects except the volumes.
 */
export class FakeEtcdMembership {
  readonly clusterId: EtcdId;
  readonly #members = new Map<EtcdId, FakeEtcdMember>();
  readonly #running = new Set<EtcdId>();
  #leaderId: EtcdId | undefined;
  #term = 1;

  /** Creates a cluster whose only member is `seed`, which is not running yet. */
  constructor(seed: string) {
    this.clusterId = anEtcdId();
    this.add(seed).role = 'Voter';
  }

  get members(): readonly FakeEtcdMember[] {
    return [...this.#members.values()];
  }

  get leaderId(): EtcdId | undefined {
    return this.#leaderId;
  }

  get term(): number {
    return this.#term;
  }

  member(id: EtcdId | undefined): FakeEtcdMember | undefined {
    return id === undefined ? undefined : this.#members.get(id);
  }

  named(name: string): FakeEtcdMember | undefined {
    return this.members.find((member) => member.name === name);
  }

  hasQuorum(): boolean {
    const voters = this.members.filter(({ role }) => role === 'Voter');
    return voters.filter(({ id }) => this.#running.has(id)).length >= quorumOf(voters.length);
  }

  /** Adds a learner that has not started yet. */
  add(name: string): FakeEtcdMember {
    const member: FakeEtcdMember = { id: anEtcdId(), name, role: 'Unstarted' };
    this.#members.set(member.id, member);
    return member;
  }

  start(id: EtcdId): void {
    const member = this.#members.get(id);
    if (member?.role === 'Unstarted') {
      member.role = 'Learner';
    }
    this.#running.add(id);
    this.#elect();
  }

  /** Stops the process of this member. A leader transfers leadership to another voter, if there is one. */
  stop(id: EtcdId): void {
    this.#running.delete(id);
    this.#elect();
  }

  promote(id: EtcdId): void {
    const member = this.#members.get(id);
    if (member !== undefined) {
      member.role = 'Voter';
    }
    this.#elect();
  }

  remove(id: EtcdId | undefined): void {
    if (id !== undefined) {
      this.#members.delete(id);
      this.#running.delete(id);
    }
    this.#elect();
  }

  /** Transfers leadership to this member. */
  moveLeader(name: string): void {
    this.#leaderId = this.named(name)?.id;
    this.#term += 1;
  }

  #elect(): void {
    const hasLeader = this.#leaderId !== undefined && this.#running.has(this.#leaderId);
    if (hasLeader && this.hasQuorum()) {
      return;
    }
    const next = this.members.find(({ id, role }) => role === 'Voter' && this.#running.has(id));
    this.#leaderId = this.hasQuorum() ? next?.id : undefined;
    this.#term += this.#leaderId === undefined ? 0 : 1;
  }
}

/** Returns a random ID, because real etcd IDs also look random. */
function anEtcdId(): EtcdId {
  const id = etcdIdOfHex(randomBytes(8).toString('hex').replace(/^0/, 'a'));
  if (id === undefined) {
    throw new Error('zero is not a valid etcd ID');
  }
  return id;
}
