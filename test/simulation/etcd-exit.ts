import { writeTrace } from './base-world.ts';
import { NO_MEMBERS } from './etcd-log.ts';
import { disturb, type EtcdProc, type EtcdWorld, truthOf } from './etcd-state.ts';

/** Terminates the process for any cause. Its written data is kept. */
export function exitEtcd(world: EtcdWorld, proc: EtcdProc, code: number, why: string): void {
  if (!proc.isAlive) {
    return;
  }
  writeTrace(world, () => `m${proc.ordinal} etcd ${proc.id} exits ${code}: ${why}`);
  proc.isAlive = false;
  proc.isLeader = false;
  proc.isClientOpen = false;
  const { procs } = world.etcd;
  procs.splice(procs.indexOf(proc), 1);
  recordAlive(world, proc);
  disturb(world);
  proc.onExit(code, why);
}

/** Models SIGSTOP or a hung machine: the sockets stay open, but nothing responds. */
export function pauseEtcd(world: EtcdWorld, proc: EtcdProc): void {
  recordAlive(world, proc);
  proc.isPaused = true;
  disturb(world);
}

/** Models SIGCONT. */
export function continueEtcd(world: EtcdWorld, proc: EtcdProc): void {
  proc.isPaused = false;
  proc.linkedSinceMs = world.nowMs;
  disturb(world);
}

function recordAlive(world: EtcdWorld, proc: EtcdProc): void {
  if (!proc.isPaused) {
    truthOf(world, proc.dir.clusterId).lastAliveMs.set(proc.id, world.nowMs);
  }
}

/**
 * Models SIGKILL or a power loss. etcd persists the commit index only with the next entry, so a 3.5 or 3.6 member may
 * restart with a lower commit index (seen on 3.5.35 and 3.6.16, but not on 3.7.3).
 */
export function killEtcdProcess(world: EtcdWorld, proc: EtcdProc, why: string): void {
  exitEtcd(world, proc, 137, why);
  const { dir } = proc;
  if (world.etcd.minor >= 7 || dir.durableCommit >= dir.commit || world.random.chance(0.5)) {
    return;
  }
  dir.commit = dir.durableCommit;
  dir.membership = NO_MEMBERS;
  for (let position = dir.commit - 1; position >= 0; position--) {
    const after = dir.log[position]?.after;
    if (after !== undefined) {
      dir.membership = after;
      return;
    }
  }
}
