/** The source API of an agent that takes part in no migration. */
import type { SourceApi } from '../../src/adapters/etcd/source-api.ts';

export const NO_SOURCE: SourceApi = {
  checkAccess: async () => ({ kind: 'unreachable', why: 'there is no source' }),
  confirmQuorum: async () => ({ kind: 'unknown', why: 'there is no source' }),
  countPeerConnections: async () => 0,
};
