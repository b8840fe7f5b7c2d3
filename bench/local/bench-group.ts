/** The groups of the local benchmark, in the order in which they are measured. */
export const BENCH_GROUPS = [
  'form',
  'scale',
  'roll',
  'lost-disk',
  'sick-leader',
  'agent-start',
  'settled',
] as const;

export type BenchGroup = (typeof BENCH_GROUPS)[number];
