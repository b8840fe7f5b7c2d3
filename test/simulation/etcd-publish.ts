import { schedule } from './base-world.ts';
import { reachableLeaderOf } from './etcd-election.ts';
import { propose } from './etcd-replication.ts';
import type { EtcdProc, EtcdWorld } from './etcd-state.ts';

const PUBLISH_MS_MIN = 10;
const PUBLISH_MS_MAX = 80;
/** The retry interval of a publish without a response. etcd uses 7 s; this is shorter to keep runs short. */
const RETRY_MS = 1_500;
/** A member that has just received a snapshot may miss the response to its publish, and retries after this time. */
const AFTER_SNAPSHOT_MS = 7_000;

/** Publishes the member's name through raft, and retries until that succeeds. The client port then opens. */
export function publishMember(world: EtcdWorld, proc: EtcdProc, peerUrl: string): void {
  const attempt = (): void => {
    if (!proc.isAlive || proc.isClientOpen) {
      return;
    }
    const leader = proc.isPaused ? undefined : reachableLeaderOf(world, proc);
    if (leader !== undefined) {
      const change = {
        kind: 'publish',
        id: proc.id,
        name: `sim-${proc.ordinal}`,
        clientUrl: peerUrl.replace('2380', '2379'),
      } as const;
      const respond = (): void => openClientPort(world, proc);
      propose(world, leader, change, null, { at: proc.key, respond });
    }
    schedule(world, leader === undefined ? RETRY_MS / 3 : RETRY_MS, `publish m${proc.ordinal}`, attempt);
  };
  schedule(world, world.random.between(PUBLISH_MS_MIN, PUBLISH_MS_MAX), `publish m${proc.ordinal}`, attempt);
}

function openClientPort(world: EtcdWorld, proc: EtcdProc): void {
  if (proc.isSnapshotFed && world.random.chance(0.5)) {
    proc.isSnapshotFed = false;
    schedule(world, AFTER_SNAPSHOT_MS, `client port m${proc.ordinal}`, () => {
      proc.isClientOpen = proc.isAlive;
    });
  } else {
    proc.isClientOpen = true;
  }
}
