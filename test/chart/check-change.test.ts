import assert from 'node:assert/strict';
import { it } from 'node:test';
import type { CurrentRelease } from '../../src/chart/check-change.ts';
import { checkChange } from '../../src/chart/check-change.ts';
import type { ChartConfig } from '../../src/chart/config.ts';
import { type AnObservedCluster, anObservedCluster } from '../support/observed-cluster-fixture.ts';
import { CHART_CONFIG } from './chart-config-fixture.ts';

const running = (cluster: AnObservedCluster): CurrentRelease => ({
  ...cluster.observed,
  annotation: CHART_CONFIG,
  lastHealthy: CHART_CONFIG,
});
const THREE = anObservedCluster();
const unready = (size: number, ...ordinals: number[]) =>
  running(
    ordinals.reduce((cluster, ordinal) => cluster.pod(ordinal, { ready: false }), anObservedCluster(size)),
  );
const UNINSTALLED = {
  ...running(THREE.withoutPods().withoutSet().withClaims(0, 1, 2)),
  annotation: undefined,
};
const NO_VOLUMES = { ...UNINSTALLED, claims: [] };
const RESTART = { templateDigest: 'other' };
const RESTORE = { name: 'x', path: '', time: '', history: '', survivor: '' };

const CASES: readonly (readonly [string, Partial<ChartConfig>, CurrentRelease, RegExp | undefined])[] = [
  ['an unchanged release', {}, running(THREE), undefined],
  ['the next minor version', { version: '3.7.3', ...RESTART }, running(THREE), undefined],
  ['a downgrade', { version: '3.5.35' }, running(THREE), /cannot be downgraded/],
  ['a downgrade while uninstalled', { version: '3.5.35' }, UNINSTALLED, /cannot be downgraded/],
  [
    'the rollback of a stuck upgrade',
    RESTART,
    running(THREE.pod(2, { ready: false, version: { major: 3, minor: 7, patch: 3 } })),
    undefined,
  ],
  [
    'a restart while a lower ordinal is down',
    RESTART,
    unready(3, 0),
    /Restarting demo-2 would lose the quorum.*demo-0/,
  ],
  ['the same with skipHealthChecks', { ...RESTART, skipsHealthChecks: true }, unready(3, 0), undefined],
  ['a restart with a spare voter', { ...RESTART, size: 5 }, unready(5, 0), undefined],
  ['a restart without any ready member', RESTART, unready(3, 0, 1, 2), undefined],
  ['a scale-down by two', {}, unready(5), undefined],
  ['a scale-down by four', { size: 1 }, unready(5), /Set replicaCount=3 first/],
  ['a scale-down with a restart', RESTART, unready(5), /separate upgrade/],
  [
    'a scale-down while a remaining member is down',
    {},
    unready(5, 1),
    /not ready or are still leaving: demo-1/,
  ],
  ['the rollback of a stuck scale-up', {}, unready(5, 3, 4), undefined],
  ['hibernation', { size: 0 }, unready(5, 1), undefined],
  ['a reinstall', {}, UNINSTALLED, undefined],
  ['a smaller reinstall', { size: 1 }, UNINSTALLED, /Set replicaCount=3 first/],
  ['a reinstall without the volumes', {}, NO_VOLUMES, /delete configmap demo-formation/],
  ['the same with a restore', { restore: RESTORE }, NO_VOLUMES, undefined],
  ['enabling the password', { security: 'password' }, running(THREE), undefined],
  ['enabling TLS', { security: 'tls-generated' }, running(THREE), /cannot change the security/],
  ['another volume size', { claimDigest: 'other' }, running(THREE), /--cascade=orphan/],
  ['an invalid etcd option', { options: { heartbeatIntervalMs: 500 } }, running(THREE), /electionTimeoutMs/],
];

for (const [title, change, current, expected] of CASES) {
  it(`the chart ${expected ? 'refuses' : 'allows'} ${title}`, () => {
    assert.match(checkChange({ ...CHART_CONFIG, ...change }, current)?.message ?? '', expected ?? /^$/);
  });
}
