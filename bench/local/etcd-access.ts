import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import type { MaintenanceApi, MemberApi } from '../../src/adapters/etcd/member-api.ts';
import { createPeerHttp, type PeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import { createEtcd3KeyValueApi, type KeyValueApi } from '../../src/playground/demo/etcd3-key-value-api.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';

/** The clients for one cluster. quorate and bare etcd are accessed through the same code. */
export type EtcdAccess = {
  readonly members: MemberApi;
  readonly maintenance: MaintenanceApi;
  readonly keys: KeyValueApi;
  readonly peers: PeerHttp;
  readonly close: () => Promise<void>;
};

export function openEtcdAccess(): EtcdAccess {
  const clients = createEtcd3Clients();
  const http = createHttpClient();
  return {
    members: createEtcd3MemberApi(clients),
    maintenance: createEtcd3MaintenanceApi(clients),
    keys: createEtcd3KeyValueApi(clients),
    peers: createPeerHttp(http),
    close: async () => {
      clients.close();
      await http.close();
    },
  };
}
