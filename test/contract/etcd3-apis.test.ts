import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { etcdApiContract } from './etcd-api-contract.ts';
import { startRealEtcd } from './real-etcd.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  etcdApiContract(`etcd ${version} through the etcd3 client`, (t) => startRealEtcd(t, version));
}
