/** Further apart, a name is no slip of the fingers. */
const EDITS_MAX = 3;

/** The one of `names` that was probably meant by `typed`; undefined if none is near. */
export function nearestName(typed: string, names: readonly string[]): string | undefined {
  const ranked = names
    .map((name) => ({ name, edits: isPartOf(typed, name) ? 1 : editsBetween(typed, name) }))
    .toSorted((a, b) => a.edits - b.edits);
  const [best] = ranked;
  return best !== undefined && best.edits <= Math.min(EDITS_MAX, typed.length - 1) ? best.name : undefined;
}

/** Such as `demo` for `demo-prod`, or a Pod's name for that of its cluster. */
function isPartOf(typed: string, name: string): boolean {
  return typed.length > 1 && (name.startsWith(typed) || typed.startsWith(`${name}-`));
}

/** Levenshtein's distance. */
function editsBetween(a: string, b: string): number {
  let row = Array.from({ length: b.length + 1 }, (_, index) => index);
  for (let i = 1; i <= a.length; i++) {
    const next = [i];
    for (let j = 1; j <= b.length; j++) {
      const replaced = (row[j - 1] ?? 0) + (a[i - 1] === b[j - 1] ? 0 : 1);
      next.push(Math.min(replaced, (row[j] ?? 0) + 1, (next[j - 1] ?? 0) + 1));
    }
    row = next;
  }
  return row[b.length] ?? 0;
}
