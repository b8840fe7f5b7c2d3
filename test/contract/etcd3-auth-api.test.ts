import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { authApiContract } from './auth-api-contract.ts';
import { startAuthEtcd } from './auth-etcd.ts';

for (const version of TRIED_ETCD_VERSIONS) {
  authApiContract(`etcd ${version} through the etcd3 client`, async (t) => {
    const etcd = await startAuthEtcd(t, version);
    return { api: etcd.auth, clientUrl: etcd.clientUrl(0) };
  });
}
