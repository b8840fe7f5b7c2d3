/** The result of an agent's connection to an etcd: client ports, peer ports and the local process. */

import type { EtcdStatus } from '../../src/model/local-etcd-state.ts';
import type { PeerContact } from '../../src/model/member-list-query-result.ts';
import type { Agent } from './agent-state.ts';
import { resolve } from './dns-model.ts';
import { memberOf } from './etcd-log.ts';
import { type EtcdProc, indexAt, procAt } from './etcd-state.ts';
import { canDial } from './network.ts';
import { ordinalOf, podOfAddress, SOURCE_ORDINALS, type World } from './world.ts';

/** The process that was reached, or the kind of failure. */
export type Reached = EtcdProc | 'refuses' | 'silent' | 'unresolved';

/** Connects to a client or peer URL. An agent reaches its own etcd by address, without DNS. */
export function reachEtcd(world: World, { pod }: Agent, url: string): Reached {
  const ordinal = ordinalOf(url);
  if (ordinal === pod.ordinal) {
    return reachLocal(pod.etcd);
  }
  const address = ordinal === undefined ? undefined : resolve(world.dns, ordinal);
  return address === undefined ? 'unresolved' : reachAddress(world, pod.node, address);
}

function reachLocal(etcd: Agent['pod']['etcd']): Reached {
  if (etcd.kind !== 'serving') {
    return etcd.kind === 'booting' && etcd.boot.isPaused ? 'silent' : 'refuses';
  }
  return etcd.proc.isPaused ? 'silent' : etcd.proc;
}

/** Connects to `address` from `node`. */
export function reachAddress(world: World, node: number, address: number): Reached {
  const proc = procAt(world, address);
  if (proc !== undefined) {
    return proc.isPaused || !canDial(world.network, node, proc.node) ? 'silent' : proc;
  }
  const pod = podOfAddress(world, address);
  // An address that no Pod has anymore does not respond.
  return pod === undefined || !canDial(world.network, node, pod.node) || pod.etcd.kind === 'booting'
    ? 'silent'
    : 'refuses';
}

/** Returns how the peer port at `address` behaves for a connection from `node`. */
export function contactAt(world: World, node: number, address: number): PeerContact {
  const reached = reachAddress(world, node, address);
  switch (reached) {
    case 'refuses':
      return { kind: 'refuses' };
    case 'silent':
      return { kind: 'silent' };
    case 'unresolved':
      return { kind: 'unresolved' };
    default:
      return { kind: 'answers', etcdVersion: versionOf(world) };
  }
}

export function versionOf({ version }: World): string {
  return `3.${version.minor}.${version.patch}`;
}

/** Returns the response to etcd's Status call. */
export function statusOf(world: World, proc: EtcdProc): EtcdStatus {
  const { dir } = proc;
  const index = BigInt(indexAt(dir.log, dir.commit));
  return {
    clusterId: dir.clusterId,
    memberId: proc.id,
    isLearner: memberOf(dir.membership, proc.id)?.isLearner === true,
    leaderId: proc.leaderId,
    version: versionOf(world),
    raftTerm: BigInt(dir.term),
    raftIndex: index,
    raftAppliedIndex: index,
    ...(SOURCE_ORDINALS.includes(proc.ordinal) ? { revision: index } : {}),
    dbSizeBytes: 0,
    dbSizeInUseBytes: 0,
    errors: [],
  };
}
