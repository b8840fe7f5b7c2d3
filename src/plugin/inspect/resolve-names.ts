/** Resolves the names that a user types. Pure. */

import { podNameOf } from '../../model/member-names-and-urls.ts';
import { PluginError } from '../plugin-error.ts';
import type { InspectedCluster } from './observed-cluster-state.ts';

/**
 * Resolves a member name or ordinal to the member's name.
 *
 * @throws PluginError MEMBER_MISSING
 */
export function resolveMemberName({ cluster, pods = [] }: InspectedCluster, typed: string): string {
  const { name } = cluster.metadata;
  const names = [
    ...new Set([...pods.map((pod) => pod.name), ...(cluster.status?.members ?? []).map((row) => row.name)]),
  ].toSorted();
  const resolved = /^[0-9]+$/.test(typed) ? podNameOf(name, Number(typed)) : typed;
  if (names.includes(resolved)) {
    return resolved;
  }
  const others = names.length === 0 ? 'The cluster has no members yet' : `Members: ${names.join(', ')}`;
  throw new PluginError('MEMBER_MISSING', `${name} has no member "${typed}". ${others}.`);
}

/** A name that needs more edits is unlikely to be a typo. */
const EDITS_MAX = 3;

/** Returns the name that the user probably meant, or undefined if no name is similar to `typed`. */
export function nearestName(typed: string, names: readonly string[]): string | undefined {
  const ranked = names
    .map((name) => ({ name, edits: isPartOf(typed, name) ? 1 : editsBetween(typed, name) }))
    .toSorted((a, b) => a.edits - b.edits);
  const [best] = ranked;
  return best !== undefined && best.edits <= Math.min(EDITS_MAX, typed.length - 1) ? best.name : undefined;
}

/** Matches a prefix, such as `demo` for `demo-prod`, or a Pod name for the name of its cluster. */
function isPartOf(typed: string, name: string): boolean {
  return typed.length > 1 && (name.startsWith(typed) || typed.startsWith(`${name}-`));
}

/** Returns the Levenshtein distance. */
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
