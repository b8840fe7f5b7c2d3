import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { PeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import { QUOTA_METRIC, readMetrics } from '../../src/adapters/etcd/startup-status-reader.ts';
import { checkEtcdImage } from '../../src/chart/check-etcd-image.ts';
import {
  checkOldAuthentication,
  checkOldQuota,
  checkOldReachability,
  checkOldStatefulSet,
  checkOldVersions,
} from '../../src/chart/check-old-release.ts';
import { surveyOldCluster } from '../../src/chart/switch-from-bitnami.ts';
import { parseEtcdVersion } from '../../src/model/etcd-version.ts';
import type { AnyLiveObject } from '../support/any-object.ts';
import { anObservedCluster } from '../support/observed-cluster-fixture.ts';
import { CHART_CONFIG } from './chart-config-fixture.ts';

function oldSet(variables: readonly string[], container = {}, claim = 'data'): AnyLiveObject {
  const containers = [
    { name: 'etcd', env: variables.map((name) => ({ name, value: 'true' })), ...container },
  ];
  const spec = {
    replicas: 3,
    volumeClaimTemplates: [{ metadata: { name: claim } }],
    template: { spec: { containers, volumes: [{ name: 'jwt', secret: { secretName: 'signing' } }] } },
  };
  return { metadata: { name: 'demo', uid: 'uid', resourceVersion: '1' }, spec };
}

function withoutClaims(replicas: number) {
  const pod = { containers: [{ name: 'etcd' }], volumes: [{ name: 'data', emptyDir: {} }] };
  return { ...oldSet([]), spec: { replicas, template: { spec: pod } } };
}

function withData(value: string, mountPath = '/other') {
  const volumeMounts = [
    { name: 'data', mountPath: '/etcd' },
    { name: 'other', mountPath },
  ];
  return oldSet([], { env: [{ name: 'ETCD_DATA_DIR', value }], volumeMounts });
}

const retaining = (value: string) => ({ flags: { 'auto-compaction-retention': value } });
const limitedTo = (memory: string) => oldSet([], { resources: { limits: { memory } } });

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
  ['a password and a preStop hook', { security: 'password' }, oldSet(['ETCD_ROOT_PASSWORD'], PRE_STOP), /^$/],
  [
    'values that skip the check of the images',
    { skipsHealthChecks: true },
    oldSet([]),
    /skipHealthChecks=false/,
  ],
  ['three members without PVCs', { isEphemeral: true }, withoutClaims(3), /^$/],
  ['one member without a PVC', { isEphemeral: true, size: 1 }, withoutClaims(1), /would lose the data/],
  ['values that add PVCs', {}, withoutClaims(3), /persistence.enabled=false/],
  ['values that drop the PVCs', { isEphemeral: true }, oldSet([]), /persistence.enabled=true/],
  ['values that enable TLS', { security: 'tls-generated' }, oldSet([]), /tls.enabled=false/],
  ['JWTs that the values drop', { security: 'password' }, WITH_JWT, /type=jwt.*existingSecret=signing/],
  ['JWTs with the same key', { security: 'password', signingKey }, WITH_JWT, /^$/],
  [
    'JWTs with another method',
    { security: 'password', signingKey: { ...signingKey, signMethod: 'PS256' } },
    WITH_JWT,
    /signMethod=RS256/,
  ],
  ['JWTs that the values decline', { security: 'password', declinesJwt: true }, WITH_JWT, /^$/],
  ['peer TLS', {}, oldSet(['ETCD_PEER_AUTO_TLS']), /uses TLS.*migrate my-etcd --namespace shop --plan/],
  ['no persistent volume', {}, oldSet([], {}, 'other'), /no PVC template/],
  ['the usual data directory', {}, withData('/etcd/data/'), /^$/],
  ['another data directory', {}, withData('/etcd/db'), /data in \/etcd\/db,/],
  [
    'another volume in the data directory',
    {},
    withData('/etcd/data', '/etcd/data/member/wal'),
    /data in .*wal,/,
  ],
  ['a separate WAL', {}, oldSet(['ETCD_WAL_DIR']), /would not find it/],
  ['the default compaction', retaining('1h'), oldSet([]), /autoCompactionRetention="" to keep/],
  ['a compaction that the values accept', retaining('60m'), oldSet([]), /^$/],
  [
    'an unchanged compaction',
    retaining('1h'),
    oldSet([], { args: ['--auto-compaction-retention=1h'] }),
    /^$/,
  ],
  ['a first memory limit', { hasDefaultResources: true }, oldSet([]), /resourcesPreset=none/],
  ['a lower memory limit', { hasDefaultResources: true }, limitedTo('2Gi'), /limits.memory=2Gi/],
  ['a higher memory limit', { hasDefaultResources: true }, limitedTo('384Mi'), /^$/],
  ['another size', { size: 5 }, oldSet([]), /replicaCount=3/],
] as const) {
  it(`the switch from Bitnami checks ${title}`, () => {
    assert.match(checkOldStatefulSet({ ...CHART_CONFIG, ...change }, set as AnyLiveObject) ?? '', expected);
  });
}

const LOWERED = { volumeSize: '2Gi', options: { quotaBackendBytes: 2 ** 29 } };

for (const [title, change, quota, used, expected] of [
  ['an unchanged quota', {}, 2 ** 31, undefined, /^$/],
  ['a quota that does not fit', { volumeSize: '2Gi' }, 2 ** 31, 1e6, /lower the quota .*bytes=\d+/],
  ['a lower quota in the values', LOWERED, 2 ** 31, 1e6, /^$/],
  ['a quota that the values drop', {}, 3e9, 1e6, /To keep it, set .*=3000000000/],
  ['a database above the quota that fits', { volumeSize: '2Gi' }, 2 ** 31, 8e8, /reject all writes/],
  ['a database near the lower quota', LOWERED, 2 ** 31, 5e8, /which has 500000000 bytes/],
  ['a database of unknown size', LOWERED, 2 ** 31, undefined, /has not reported/],
] as const) {
  it(`the switch from Bitnami checks ${title}`, () => {
    const metrics = readMetrics(`${QUOTA_METRIC} ${quota}\netcd_mvcc_db_total_size_in_bytes ${used}`);
    assert.match(checkOldQuota({ ...CHART_CONFIG, ...change }, oldSet([]), [metrics]) ?? '', expected);
  });
}

for (const [title, security, verdict, expected] of [
  ['no password', 'none', 'disabled', /^$/],
  ['the right password', 'password', 'right', /^$/],
  ['a password that etcd rejects', 'password', 'wrong', /etcd rejects/],
  ['authentication that the values drop', 'none', 'wrong', /create=true/],
  ['a password that the old scripts never set', 'password', 'disabled', /create=false/],
] as const) {
  it(`the switch from Bitnami checks ${title}`, () => {
    assert.match(checkOldAuthentication({ ...CHART_CONFIG, security }, verdict) ?? '', expected);
  });
}

const policy = (name: string, spec: object) => ({
  metadata: { name, namespace: 'shop' },
  spec: { podSelector: {}, policyTypes: ['Ingress', 'Egress'], ...spec },
});
const DENY_ALL = policy('deny', {});
const OPEN = { ingress: [{ ports: [{ port: 2379 }] }], egress: [{}] };

for (const [title, policies, allows, expected] of [
  ['no policy', [], true, /networkPolicy.enabled=false/],
  ['restrictions that the old chart never applied', [], false, /networkPolicy.enabled=false/],
  [
    'restrictions beyond the old policy',
    [policy('demo', OPEN)],
    false,
    /allowExternal=true and .*Egress=true/,
  ],
  ['a policy that denies everything', [DENY_ALL], true, /allowExternal=false and .*Egress=false/],
  ['the same with values that open nothing', [DENY_ALL], false, /^$/],
  ['the open policy of the old chart', [DENY_ALL, policy('demo', OPEN)], true, /^$/],
  ['values that close that policy', [DENY_ALL, policy('demo', OPEN)], false, /allowExternal=true/],
  ['an open policy of the user', [policy('own', OPEN)], false, /^$/],
] as const) {
  it(`the switch from Bitnami keeps who can connect, with ${title}`, () => {
    const config = { ...CHART_CONFIG, networkPolicy: { allowExternal: allows, allowExternalEgress: allows } };
    assert.match(checkOldReachability(config, oldSet([]), policies) ?? '', expected);
  });
}

it('the switch keeps the minor version, so that the old image can start again', () => {
  const check = (running: string, version: string) => {
    const pods = anObservedCluster().observed.pods.map((pod) => ({
      ...pod,
      version: parseEtcdVersion(running),
    }));
    return checkOldVersions({ ...CHART_CONFIG, version }, pods) ?? '';
  };
  assert.equal(check('3.5.9', '3.5.35'), '');
  assert.match(check('3.5.35', '3.6.16'), /Set version=3\.5\./);
  assert.match(check('3.4.15', '3.5.35'), /3\.4, which this chart does not support/);
});

it('the hook believes the version that the image reports, and not its tag', async (t) => {
  const check = async (version: string, etcdVersion?: string) => {
    const context = {
      config: { ...CHART_CONFIG, version },
      environment: { QUORATE_TRIAL_ETCD: 'http://trial' },
    };
    const contact =
      etcdVersion === undefined
        ? ({ kind: 'refuses' } as const)
        : ({ kind: 'answers', etcdVersion } as const);
    return (await checkEtcdImage(context, { contact: async () => contact }, t.signal))?.kind;
  };
  assert.equal(await check('3.6.4', '3.6.16'), undefined);
  assert.equal(await check('3.5.9', '3.5.10'), undefined);
  assert.equal(await check('3.5.9', '3.5.35'), undefined);
  assert.equal(await check('3.6.16'), 'wait');
  assert.equal(await check('3.5.35', '3.6.16'), 'refuse');
  assert.equal(await check('3.5.35', '3.5.10'), 'refuse');
});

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
