import { podNameOf } from '../../model/naming.ts';
import { CtlError } from '../ctl-error.ts';
import type { SeenCluster } from './observation.ts';

/** The member that is meant by its name or its ordinal. @throws CtlError MEMBER_MISSING */
export function memberNamed({ cluster, pods = [] }: SeenCluster, typed: string): string {
  const { name } = cluster.metadata;
  const names = [
    ...new Set([...pods.map((pod) => pod.name), ...(cluster.status?.members ?? []).map((row) => row.name)]),
  ].toSorted();
  const wanted = /^[0-9]+$/.test(typed) ? podNameOf(name, Number(typed)) : typed;
  if (names.includes(wanted)) {
    return wanted;
  }
  const others = names.length === 0 ? 'it has none yet' : `it has ${names.join(', ')}`;
  throw new CtlError('MEMBER_MISSING', `${name} has no member "${typed}"; ${others}.`);
}
