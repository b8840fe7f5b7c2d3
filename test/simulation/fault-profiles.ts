/** Fault profiles. Each has only the faults that are needed to expose one kind of bug quickly. */
import type { FaultProfile } from './plan.ts';

export const DISKS: FaultProfile = {
  kinds: ['lose-disk', 'kill-etcd', 'isolate', 'dns-outage'],
  replicas: [3],
  lastReplicas: [3],
};
export const SCALING: FaultProfile = { kinds: ['scale', 'edit-and-back', 'kill-etcd', 'crash-node'] };
export const RESTARTS: FaultProfile = {
  kinds: ['delete-pod', 'delete-all-pods', 'kill-etcd', 'api-outage'],
  replicas: [3],
  lastReplicas: [3],
};
export const FORMING: FaultProfile = {
  kinds: ['lose-disk', 'force-delete', 'delete-pod', 'kill-agent', 'api-outage', 'record-deleted'],
  replicas: [3],
};

/** The seed loses its data while the API still returns the state from before formation. */
export const STALE_READS: FaultProfile = {
  kinds: [],
  replicas: [3],
  healAtMs: 12_000,
  script: [
    { atMs: 2_700, kind: 'stale-api', forMs: 9_000, staleMs: 3_000 },
    { atMs: 2_750, kind: 'lose-disk', ordinal: 0, how: 'data-only' },
  ],
};
/** No member can dial ordinal 3 while it joins. Its name then resolves to the etcd of another cluster. */
export const UNREACHABLE_AND_MISDIRECTED: FaultProfile = {
  kinds: [],
  replicas: [5],
  healAtMs: 20_000,
  script: [
    { atMs: 2_000, kind: 'deaf', ordinal: 3, forMs: 20_000 },
    { atMs: 9_000, kind: 'foreign-answers', ordinal: 3, forMs: 10_000 },
  ],
};
/** Ordinal 4 is down while ordinal 1 is replaced. The two are then cut off from the others, and ordinal 1 restarts. */
export const OLD_LIST: FaultProfile = {
  kinds: [],
  replicas: [5],
  lastReplicas: [5],
  healAtMs: 24_000,
  script: [
    { atMs: 10_000, kind: 'crash-node', ordinal: 4, forMs: 5_000 },
    { atMs: 10_500, kind: 'lose-disk', ordinal: 1, how: 'wiped' },
    { atMs: 15_050, kind: 'split', side: 0b10010, forMs: 8_000 },
    { atMs: 16_500, kind: 'kill-etcd', ordinal: 1 },
    { atMs: 17_800, kind: 'kill-etcd', ordinal: 1 },
    { atMs: 19_800, kind: 'kill-etcd', ordinal: 1 },
  ],
};
/** The name of ordinal 3 resolves to ordinal 1, which must rejoin as a new member. */
export const MISDIRECTED_NAME: FaultProfile = {
  kinds: [],
  replicas: [5],
  healAtMs: 20_000,
  script: [
    { atMs: 12_000, kind: 'dns-astray', ordinal: 3, to: 1, forMs: 6_000 },
    { atMs: 12_300, kind: 'lose-disk', ordinal: 1, how: 'wiped' },
  ],
};
/** A Pod with an empty volume is force-deleted but keeps running. Its successor joins and is restarted. */
export const SUCCESSOR: FaultProfile = {
  kinds: [],
  replicas: [5],
  healAtMs: 30_000,
  script: [
    { atMs: 1_300, kind: 'force-delete', ordinal: 4, forMs: 28_000, volume: 'lost' },
    { atMs: 14_000, kind: 'delete-pod', ordinal: 4 },
    { atMs: 19_000, kind: 'delete-pod', ordinal: 4 },
    { atMs: 24_000, kind: 'delete-pod', ordinal: 4 },
  ],
};
/** The force-deleted seed keeps running and is slow to seal, while its successor claims the next attempt. */
export const TWO_SEEDS: FaultProfile = {
  kinds: [],
  replicas: [3],
  healAtMs: 12_000,
  script: [
    { atMs: 0, kind: 'standstills', forMs: 8_000, probability: 0.3, stillMs: 2_500 },
    { atMs: 1_500, kind: 'force-delete', ordinal: 0, forMs: 9_000, volume: 'lost' },
  ],
};

/** The seed is paused before it starts etcd, and its Pod is force-deleted in the meantime. */
export const STANDSTILLS: FaultProfile = {
  kinds: [],
  replicas: [3],
  healAtMs: 14_500,
  script: [
    { atMs: 0, kind: 'standstills', forMs: 6_000, probability: 0.15, stillMs: 8_000 },
    { atMs: 1_500, kind: 'force-delete', ordinal: 0, forMs: 14_000, volume: 'lost' },
  ],
};

/** Ordinal 2 misses writes that 0 and 1 acknowledge. Then 1 loses its disk and connects to 2 while 0 is down. */
export const STALE_QUORUM: FaultProfile = {
  kinds: [],
  replicas: [3],
  lastReplicas: [3],
  healAtMs: 26_000,
  script: [
    { atMs: 10_000, kind: 'crash-node', ordinal: 2, forMs: 6_000 },
    { atMs: 15_500, kind: 'crash-node', ordinal: 0, forMs: 9_000 },
    { atMs: 15_600, kind: 'lose-disk', ordinal: 1, how: 'data-only' },
  ],
};

/** A cluster is re-created with the same name, on the volumes of its predecessor. */
export const RECREATED: FaultProfile = {
  kinds: ['kill-agent', 'api-outage', 'api-cut', 'delete-pod'],
  replicas: [3],
  healAtMs: 14_000,
  userChoice: 'adopt',
  script: [{ atMs: 6_000, kind: 'recreate', record: 'Unformed' }],
};

/** A backup is restored, and the restore is rolled back once the data is served, while processes are killed. */
export const RESTORE_ROLLBACK: FaultProfile = {
  kinds: ['kill-agent', 'kill-etcd', 'pause-etcd', 'delete-pod', 'restore'],
  replicas: [3],
  lastReplicas: [3],
  healAtMs: 30_000,
  script: [{ atMs: 9_000, kind: 'restore', forMs: 8_000 }],
};

/** The etcd with the restored data is paused during the rollback, and continues after the other members are back. */
export const RESTORE_ROLLBACK_WHILE_PAUSED: FaultProfile = {
  kinds: [],
  replicas: [3],
  lastReplicas: [3],
  healAtMs: 40_000,
  script: [
    { atMs: 9_000, kind: 'restore', forMs: 8_000 },
    { atMs: 15_000, kind: 'pause-etcd', ordinal: 0, forMs: 14_000 },
    { atMs: 15_500, kind: 'crash-node', ordinal: 1, forMs: 300 },
    { atMs: 15_500, kind: 'crash-node', ordinal: 2, forMs: 300 },
  ],
};

/** A recovery fences all members, and is aborted. */
export const FENCED: FaultProfile = {
  kinds: ['kill-agent', 'kill-etcd', 'delete-pod', 'api-outage'],
  replicas: [3],
  lastReplicas: [3],
  healAtMs: 30_000,
  script: [{ atMs: 9_000, kind: 'hold', forMs: 9_000 }],
};

/** The API server fails while the members are fenced. */
export const FENCED_WITHOUT_API: FaultProfile = {
  ...FENCED,
  healAtMs: 50_000,
  script: [
    { atMs: 9_000, kind: 'hold', forMs: 35_000 },
    { atMs: 25_000, kind: 'api-outage', forMs: 15_000 },
  ],
};

/** Ordinal 2 lags, and ordinal 0 is down, when the volume of ordinal 1 is rolled back: only 0 has the last writes. */
export const ROLLED_BACK: FaultProfile = {
  kinds: [],
  replicas: [3],
  lastReplicas: [3],
  healAtMs: 30_000,
  script: [
    { atMs: 9_000, kind: 'roll-back-disk', ordinal: 1, forMs: 6_000, isRecorded: true },
    { atMs: 10_000, kind: 'isolate', ordinal: 2, forMs: 5_500 },
    { atMs: 14_900, kind: 'crash-node', ordinal: 0, forMs: 12_000 },
  ],
};

/** The leader considers ordinal 1 inactive when two more members must join. */
export const INACTIVE_PEER: FaultProfile = {
  kinds: [],
  replicas: [3],
  lastReplicas: [5],
  healAtMs: 20_000,
  script: [
    { atMs: 14_000, kind: 'inactive-peer', ordinal: 1 },
    { atMs: 14_500, kind: 'scale', replicas: 5 },
  ],
};

/** The remaining member has just lost its disk when the other members must leave. */
export const LAST_ONE_EMPTY: FaultProfile = {
  kinds: [],
  replicas: [3],
  lastReplicas: [1],
  healAtMs: 13_000,
  mustRecoverUnaided: true,
  script: [
    { atMs: 12_000, kind: 'lose-disk', ordinal: 0, how: 'wiped' },
    { atMs: 12_200, kind: 'scale', replicas: 1 },
  ],
};

/** The remaining member is down for more than half of the grace period when the other member must leave. */
export const LAST_ONE_DOWN: FaultProfile = {
  kinds: [],
  replicas: [2],
  lastReplicas: [1],
  healAtMs: 30_000,
  mustRecoverUnaided: true,
  script: [
    { atMs: 12_000, kind: 'crash-node', ordinal: 0, forMs: 17_000 },
    { atMs: 12_500, kind: 'scale', replicas: 1 },
  ],
};

/** The remaining member is killed repeatedly while responses are lost and the other members leave. */
export const LAST_ONE_KILLED: FaultProfile = {
  kinds: [],
  replicas: [2, 3],
  lastReplicas: [1],
  healAtMs: 40_000,
  mustRecoverUnaided: true,
  script: [
    { atMs: 12_000, kind: 'lost-answers', forMs: 20_000, probability: 0.6 },
    { atMs: 12_050, kind: 'scale', replicas: 1 },
    { atMs: 13_500, kind: 'kill-etcd', ordinal: 0 },
    { atMs: 15_500, kind: 'kill-etcd', ordinal: 0 },
  ],
};

/** The API becomes unavailable right after a scale-down from two members to one. */
export const LAST_ONE_WITHOUT_API: FaultProfile = {
  kinds: [],
  replicas: [2],
  lastReplicas: [1],
  healAtMs: 45_000,
  mustRecoverUnaided: true,
  script: [
    { atMs: 12_000, kind: 'scale', replicas: 1 },
    { atMs: 12_250, kind: 'api-outage', forMs: 8_000 },
  ],
};
