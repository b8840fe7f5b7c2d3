const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** Units are told one at a time from this many on, as kubectl does: `100s`, then `2m`. */
const LEAST = 2;

/** A span of time in one short word, such as `3h`. */
export function ageText(ms: number): string {
  const [unit, size] = UNITS.find(([, each]) => ms >= LEAST * each) ?? ['s', 1_000];
  return `${Math.max(0, Math.floor(ms / size))}${unit}`;
}
