import { podNameOf } from '../../model/member-names-and-urls.ts';
import { CtlError } from '../plugin-error.ts';
import type { InspectedCluster } from './observed-cluster-state.ts';

/**
 * Resolves a member name or ordinal to the member's name.
 *
 * @throws CtlError MEMBER_MISSING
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
  throw new CtlError('MEMBER_MISSING', `${name} has no member "${typed}". ${others}.`);
}
