import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { PeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import { checkOldStatefulSet, surveyOldCluster } from '../../src/chart/switch-from-bitnami.ts';
import { anObservedCluster } from '../support/observed-cluster-fixture.ts';
import { CHART_CONFIG } from './chart-config-fixture.ts';

function oldSet(variables: readonly string[], container = {}, claim = 'data') {
  const containers = [{ name: 'etcd', env: variables.map((name) => ({ name })), ...container }];
  const spec = {
    replicas: 3,
    volumeClaimTemplates: [{ metadata: { name: claim } }],
    template: { spec: { containers, volumes: [{ name: 'jwt', secret: { secretName: 'signing' } }] } },
  };
  return { metadata: { name: 'demo', uid: 'uid', resourceVersion: '1' }, spec };
}
const PRE_STOP = { lifecycle: { preStop: {} } };
const WITH_JWT = oldSet([], {
  env: [
    { name: 'ETCD_ROOT_PASSWORD' },
    { name: 'ETCD_AUTH_TOKEN', value: 'jwt,priv-key=/jwt/key,sign-method=RS256' },
  ],
  volumeMounts: [{ name: 'jwt', mountPath: '/jwt/' }],
});
const signingKey = { name: 'signing', key: 'key', signMethod: 'RS256', isProvided: true };

for (const [title, change, set, expected] of [
  ['a release without authentication', {}, oldSet([], PRE_STOP), /^$/],
  ['a password file', { security: 'password' }, oldSet(['ETCD_ROOT_PASSWORD_FILE']), /^$/],
  ['a password that the values drop', {}, oldSet(['ETCD_ROOT_PASSWORD']), /auth.rbac.create=true/],
  [
    'a password and a preStop hook',
    { security: 'password' },
    oldSet(['ETCD_ROOT_PASSWORD'], PRE_STOP),
    /removeMemberOnContainerTermination/,
  ],
  ['JWTs that the values drop', { security: 'password' }, WITH_JWT, /type=jwt.*existingSecret=signing/],
  ['JWTs with the same key', { security: 'password', signingKey }, WITH_JWT, /^$/],
  [
    'JWTs with another method',
    { security: 'password', signingKey: { ...signingKey, signMethod: 'PS256' } },
    WITH_JWT,
    /signMethod=RS256/,
  ],
  ['JWTs that the values decline', { security: 'password', declinesJwt: true }, WITH_JWT, /^$/],
  ['peer TLS', {}, oldSet(['ETCD_PEER_AUTO_TLS']), /uses TLS/],
  ['no persistent volume', {}, oldSet([], {}, 'other'), /no PVC template/],
  ['another size', { size: 5 }, oldSet([]), /replicaCount=3/],
] as const) {
  it(`the switch from Bitnami checks ${title}`, () => {
    assert.match(checkOldStatefulSet({ ...CHART_CONFIG, ...change }, set) ?? '', expected);
  });
}

it('the old members must be one cluster under the expected names', async (t) => {
  const survey = async (domain: string, clusterIdOf: (url: string) => string) => {
    const members = [0, 1, 2].map((ordinal) => ({
      isLearner: false,
      peerUrls: [`http://demo-${ordinal}.demo-headless.shop.svc.${domain}:2380`],
    }));
    const peers = {
      contact: async () => ({ kind: 'answers', etcdVersion: '3.5.25' }),
      localMembers: async (url: string) => ({
        kind: 'answered',
        value: { clusterId: clusterIdOf(url), members },
      }),
    } as unknown as PeerHttp;
    const result = await surveyOldCluster(CHART_CONFIG, anObservedCluster().observed, peers, t.signal);
    return 'message' in result ? result.message : `${result.clusterId} ${result.pods[0]?.version?.patch}`;
  };
  assert.equal(await survey('cluster.local', () => 'a'), 'a 25');
  assert.match(await survey('other.local', () => 'a'), /Check the value clusterDomain/);
  assert.match(await survey('cluster.local', (url) => url), /voters of one cluster/);
});
