/** Generates random faults. The functions are pure, so a seed reproduces all faults. */
import type { Random } from '../../../src/playground/demo/random.ts';
import { CONTAINERS, type ContainerName } from '../../../src/playground/local/cluster-paths-and-addresses.ts';

export type RandomFault =
  | { readonly kind: 'kill'; readonly ordinal: number; readonly containers: readonly ContainerName[] }
  | {
      readonly kind: 'freeze';
      readonly ordinal: number;
      readonly containers: readonly ContainerName[];
      readonly forMs: number;
    }
  | { readonly kind: 'cut-off'; readonly ordinal: number; readonly forMs: number }
  | { readonly kind: 'delete-pod'; readonly ordinal: number; readonly force: boolean }
  | { readonly kind: 'lose-disk'; readonly ordinal: number }
  | { readonly kind: 'scale'; readonly size: number }
  | { readonly kind: 'cut-power'; readonly ordinals: readonly number[] }
  | { readonly kind: 'freeze-disk'; readonly ordinal: number; readonly forMs: number }
  | { readonly kind: 'slow-syncs'; readonly ordinal: number; readonly syncMs: number; readonly forMs: number }
  /** Kills all processes at once. Their unsynced writes survive. */
  | { readonly kind: 'kill-all' }
  /** Stops all processes gracefully, including the supervisor, and starts them again. */
  | { readonly kind: 'restart-all' };

/**
 * A sequence of faults, each `afterMs` after the previous fault. No more faults follow until the cluster is healthy.
 */
export type FaultBurst = {
  readonly faults: readonly { readonly afterMs: number; readonly fault: RandomFault }[];
  /** The final desired size, and the largest desired size since the cluster was last healthy. */
  readonly size: number;
  readonly largest: number;
};

/** The largest cluster that two CPUs can run. */
export const SIZE_MAX = 5;
const FAULTS_MAX = 4;
const AFTER_MS_MAX = 1_500;
/** Longer than an election, and longer than an agent considers its observation of the other members current. */
const FOR_MS_MAX = 6_000;

/** Returns the next burst of faults for a healthy cluster of `size`. */
export function drawFaultBurst(random: Random, size: number): FaultBurst {
  const lost = drawLostDisks(random, size);
  const faults: RandomFault[] = lost.map((ordinal) => ({ kind: 'lose-disk', ordinal }));
  let current = size;
  let largest = size;
  for (let left = random.below(FAULTS_MAX) + (lost.length === 0 ? 1 : 0); left > 0; left--) {
    const fault = drawFault(random, current);
    faults.push(fault);
    current = fault.kind === 'scale' ? fault.size : current;
    largest = Math.max(largest, current);
  }
  return {
    faults: faults.map((fault) => ({ afterMs: random.below(AFTER_MS_MAX), fault })),
    size: current,
    largest,
  };
}

/** Returns a burst of disk faults for a healthy cluster of `size`: a slow disk, a frozen disk and a power cut. */
export function drawDiskBurst(random: Random, size: number): FaultBurst {
  const first = random.below(size);
  const ordinals = Array.from({ length: 1 + random.below(size) }, (_, index) => (first + index) % size);
  const syncMs = 100 + random.below(1_400);
  const faults: readonly RandomFault[] = [
    { kind: 'slow-syncs', ordinal: random.below(size), syncMs, forMs: random.below(FOR_MS_MAX) },
    { kind: 'freeze-disk', ordinal: random.below(size), forMs: random.below(FOR_MS_MAX) },
    { kind: 'cut-power', ordinals },
  ];
  return {
    faults: faults.map((fault) => ({ afterMs: random.below(FOR_MS_MAX / 2), fault })),
    size,
    largest: size,
  };
}

/**
 * Returns the ordinals that lose their disks: only a minority of a healthy cluster, because etcd cannot survive more.
 */
function drawLostDisks(random: Random, size: number): readonly number[] {
  const total = random.below(3) === 0 ? random.below(Math.floor((size - 1) / 2) + 1) : 0;
  const first = random.below(size);
  return Array.from({ length: total }, (_, index) => (first + index) % size);
}

function drawFault(random: Random, size: number): RandomFault {
  const ordinal = random.below(size);
  const containers = [['agent'], ['etcd'], CONTAINERS][random.below(3)] as readonly ContainerName[];
  const forMs = random.below(FOR_MS_MAX);
  // Even sizes are included, because a stepwise scale operation passes through them.
  const otherSize = 1 + ((size + random.below(SIZE_MAX - 1)) % SIZE_MAX);
  const faults: readonly RandomFault[] = [
    { kind: 'kill', ordinal, containers },
    { kind: 'kill', ordinal, containers },
    { kind: 'freeze', ordinal, containers, forMs },
    { kind: 'freeze', ordinal, containers, forMs },
    { kind: 'cut-off', ordinal, forMs },
    { kind: 'delete-pod', ordinal, force: random.below(2) === 0 },
    { kind: 'scale', size: otherSize },
    { kind: 'scale', size: otherSize },
    { kind: 'kill-all' },
    { kind: 'restart-all' },
  ];
  return faults[random.below(faults.length)] ?? { kind: 'kill-all' };
}

/** Formats a burst as one line, such as `after 290 ms kill 1 etcd, after 1200 ms scale 5`. */
export function describeFaultBurst({ faults }: FaultBurst): string {
  const parts = faults.map(
    ({ afterMs, fault: { kind, ...details } }) =>
      `after ${afterMs} ms ${kind} ${Object.values(details).join(' ')}`,
  );
  return `  ${parts.join(', ')}`;
}
