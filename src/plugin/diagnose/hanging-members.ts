import type { TypedCluster } from '../../resources/read/observed-cluster.ts';

/** Whose etcd lives and answers nobody, by the agents beside them. */
export function hangingMembers({ status }: TypedCluster): readonly string[] {
  return (status?.members ?? []).flatMap(({ name, reason }) => (reason === 'EtcdUnresponsive' ? [name] : []));
}
