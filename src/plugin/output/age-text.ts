const UNITS = [
  ['d', 86_400_000],
  ['h', 3_600_000],
  ['m', 60_000],
  ['s', 1_000],
] as const;

/** A unit is used from this many of the unit on, as in kubectl: `100s`, then `2m`. */
const COUNT_MIN = 2;

/** Formats a duration with a single unit, such as `3h`. */
export function ageText(ms: number): string {
  const [unit, size] = UNITS.find(([, each]) => ms >= COUNT_MIN * each) ?? ['s', 1_000];
  return `${Math.max(0, Math.floor(ms / size))}${unit}`;
}
