/** An operation that is measured on both quorate and bare etcd. */
export type BenchStep = {
  readonly name: string;
  /** The number of members before the step. */
  readonly from: number;
} /** `leader` is the ordinal that must be the leader before the step, or null for any member. */ & (
  | { readonly kind: 'scale'; readonly to: number; readonly leader: number | null }
  | { readonly kind: 'lose-disk'; readonly role: 'follower' | 'leader' }
  | { readonly kind: 'roll' }
);

/** One round, which ends at its initial size. Every scale-down removes the leader, which is the harder case. */
export const SCALING_STEPS: readonly BenchStep[] = [
  { kind: 'scale', name: '1→3', from: 1, to: 3, leader: null },
  { kind: 'scale', name: '3→5', from: 3, to: 5, leader: null },
  { kind: 'scale', name: '5→3', from: 5, to: 3, leader: 4 },
  { kind: 'scale', name: '3→1', from: 3, to: 1, leader: 2 },
];

export const ROLL_STEPS: readonly BenchStep[] = [{ kind: 'roll', name: 'rolling restart of 3', from: 3 }];

export const LOST_DISK_STEPS: readonly BenchStep[] = [
  { kind: 'lose-disk', name: 'lost disk of a follower of 3', from: 3, role: 'follower' },
  { kind: 'lose-disk', name: 'lost disk of the leader of 3', from: 3, role: 'leader' },
];
