import assert from 'node:assert/strict';
import { it } from 'node:test';
import { checkChange, describeDataLoss, wasDeletedOnRequest } from '../../src/chart/check-change.ts';
import type { ChartConfig } from '../../src/chart/config.ts';
import type { ReleaseFacts } from '../../src/chart/observe-release.ts';
import { NO_RESTORES, withdrawRestores } from '../../src/chart/restore-requests.ts';
import { type AnObservedCluster, anObservedCluster } from '../support/observed-cluster-fixture.ts';
import { CHART_CONFIG } from './chart-config-fixture.ts';

const LIVE = { ...CHART_CONFIG, setupJob: 'demo-setup-000001', revision: 1 };
const release = (cluster: AnObservedCluster, size = 3, fields: Partial<ReleaseFacts> = {}): ReleaseFacts => ({
  ...cluster.observed,
  annotation: LIVE,
  recorded: { ...CHART_CONFIG, size },
  restores: NO_RESTORES,
  ...fields,
});
const [ONE, THREE, FIVE] = [anObservedCluster(1), anObservedCluster(3), anObservedCluster(5)];
const down = (size: number, ...ordinals: number[]) =>
  release(
    ordinals.reduce((cluster, ordinal) => cluster.stuck(ordinal, 'Unschedulable'), anObservedCluster(size)),
    size,
  );
const labelled = (cluster: AnObservedCluster, ordinal: number, minor: number) =>
  cluster.stuck(ordinal, 'ErrImagePull').pod(ordinal, { version: { major: 3, minor, patch: 20 } });
const UNINSTALLED = release(THREE.withoutPods().withoutSet().withClaims(0, 1, 2), 3, {
  annotation: undefined,
});
const NO_VOLUMES = { ...UNINSTALLED, claims: [] };
const GROWING = ONE.set({ replicas: 5 }).starting(1, 2, 3, 4);
const LEAVING = release(
  anObservedCluster(2)
    .set({ replicas: 1 })
    .pod(1, { deleting: true, endsByMs: ONE.observed.nowMs + 1_000 }),
);
const RESTART = { templateDigest: 'other' };
const TLS = { security: 'tls-generated' } as const;
const INHERITED = { claimDigest: 'inherited', valuesClaimDigest: 'claim' };
const SKIP = { skipsHealthChecks: true };
const RESTORE = { name: 'x', path: '', time: '', history: '', survivor: '' };
const EARLIER = { restore: { ...RESTORE, time: '2026-01-01T00:00:00Z' } };
const USED = { restores: withdrawRestores(null, RESTORE, NO_RESTORES, 0) };
const USED_BY_FORMAT_1 = {
  restores: { ...NO_RESTORES, history: USED.restores.history.map((each) => ({ ...each, specDigest: '' })) },
};
const RAN_3_5 = { recorded: { ...CHART_CONFIG, size: 1, version: '3.5.35' } };
const WITH_PASSWORD = { recorded: { ...CHART_CONFIG, security: 'password' } } as const;
const RAN_TLS = { recorded: { ...CHART_CONFIG, ...TLS }, annotation: { ...LIVE, ...TLS } };
const ISSUED = { security: 'tls-cert-manager', issuer: 'Issuer/old' } as const;
const RAN_ISSUED = release(THREE, 3, {
  recorded: { ...CHART_CONFIG, ...ISSUED },
  annotation: { ...LIVE, ...ISSUED },
});

const PORTS = { client: 2379, peer: 2380, metrics: 2381, service: 2379 };
const EPHEMERAL = { isEphemeral: true };
const RAN_EPHEMERAL = { recorded: { ...CHART_CONFIG, ...EPHEMERAL } };
const STOPPED = release(THREE.withoutPods().set({ replicas: 0 }));
const deleting = <T>(objects: readonly T[]): T[] => objects.map((each) => ({ ...each, deleting: true }));

const NO_LEADER = { etcd: { leaderId: null } };

const CASES: readonly (readonly [string, Partial<ChartConfig>, ReleaseFacts, RegExp?])[] = [
  ['an unchanged release', {}, release(THREE)],
  ['the next minor version', { version: '3.7.3', ...RESTART }, release(THREE)],
  ['a downgrade', { version: '3.5.35' }, release(THREE), /^refuse.*does not downgrade/],
  ['a downgrade while uninstalled', { version: '3.5.35' }, UNINSTALLED, /^refuse.*does not downgrade/],
  ['the rollback of a stuck upgrade', RESTART, release(labelled(THREE, 2, 7))],
  ['the rollback of a version that never ran', { size: 1, ...RESTART }, release(labelled(ONE, 0, 7), 1)],
  [
    'skipping a version that never ran',
    { size: 1, version: '3.7.3' },
    release(labelled(ONE, 0, 6), 1, RAN_3_5),
    /^refuse.*must not skip/,
  ],
  [
    'a downgrade before the new version is recorded',
    { size: 1, version: '3.5.35' },
    release(ONE, 1, RAN_3_5),
    /^refuse/,
  ],
  ['a restart while a lower ordinal is down', RESTART, down(3, 0), /^risk.*Restarting demo-2 .*demo-0/],
  ['the same with skipHealthChecks', { ...RESTART, ...SKIP }, down(3, 0)],
  [
    'a restart while a Pod on a lost node is still ready',
    RESTART,
    release(THREE.withUnreachableAgents(0)),
    /^risk.*Restarting demo-2 .*demo-0/,
  ],
  [
    'the same while the other members elect a new leader',
    RESTART,
    release(THREE.withUnreachableAgents(0).withAgentStatus(1, NO_LEADER).withAgentStatus(2, NO_LEADER)),
    /^risk.*Restarting demo-2 .*demo-0/,
  ],
  [
    'a restart while a Pod without a running agent has stayed ready for longer than a lost node would',
    RESTART,
    release(THREE.pod(0, { agent: { kind: 'never', polledSinceMs: THREE.observed.nowMs - 91_000 } })),
  ],
  [
    'a restart while a ready Pod is cut off from the other members',
    RESTART,
    release(THREE.withAgentStatus(1, NO_LEADER)),
    /^risk.*Restarting demo-2 .*demo-1/,
  ],
  [
    'a restart of a needed member whose agent does not respond',
    RESTART,
    release(THREE.stuck(1, 'Unschedulable').withUnreachableAgents(2)),
    /^risk.*Restarting demo-2 .*demo-1/,
  ],
  [
    'a restart during a switch, while the Pods of the old chart have no agents',
    RESTART,
    release(THREE.withUnreachableAgents(0, 1).pod(0, { hasNoAgent: true }).pod(1, { hasNoAgent: true })),
  ],
  ['a restart while the hook reaches no agent', RESTART, release(THREE.withUnreachableAgents(0, 1, 2))],
  ['a restart with a spare voter', { ...RESTART, size: 5 }, down(5, 0)],
  ['a restart without any ready member', RESTART, down(3, 0, 1, 2)],
  ['a restart while voters are leaving', RESTART, release(FIVE.set({ replicas: 3 })), /^risk.*still leaving/],
  ['a scale-down from 5 to 3', {}, release(FIVE, 5)],
  ['a scale-down from 5 to 1', { size: 1 }, release(FIVE, 5), /^scale 3/],
  ['a scale-down from 3 to 1', { size: 1 }, release(THREE), /^scale 2/],
  ['the same with skipHealthChecks', { size: 1, ...SKIP }, release(THREE), /^scale 2/],
  [
    'the next step before a voter has left',
    { size: 1, ...SKIP },
    release(THREE.set({ replicas: 2 })),
    /^wait/,
  ],
  [
    'a scale-down from 3 to 1 while member 1 is on a lost node',
    { size: 1 },
    release(THREE.withUnreachableAgents(1).pod(1, { ready: false, nodeName: 'lost' })),
    /^wait.*demo-1 would stay in the member list/,
  ],
  ['a scale-up for a stopping voter, whose volume Kubernetes might otherwise delete', {}, LEAVING],
  ['a scale-down with a restart', RESTART, release(FIVE, 5), /^scale 3/],
  ['a scale-down while a remaining member is down', {}, down(5, 1), /^wait.*demo-1 .*skipHealthChecks/],
  ['the same with skipHealthChecks', SKIP, down(5, 1)],
  ['the rollback of a stuck scale-up with new resources', { size: 1, ...RESTART }, release(GROWING, 1)],
  ['the same during an outage', { size: 1, ...RESTART }, release(GROWING.stuck(0, 'Unschedulable'), 1)],
  ['hibernation', { size: 0 }, down(5, 1)],
  ['a reinstall', {}, UNINSTALLED],
  ['a smaller reinstall', { size: 1 }, UNINSTALLED, /^refuse.*Set replicaCount=3 first/],
  ['a reinstall without the volumes', {}, NO_VOLUMES, /^refuse.*delete configmap demo-formation/],
  ['the same with a restore', { restore: RESTORE }, NO_VOLUMES],
  [
    'the same with a used name',
    { restore: RESTORE },
    { ...NO_VOLUMES, ...USED },
    /^refuse.*used restore.name x/,
  ],
  ['a used name that stays in the values', { restore: RESTORE }, release(THREE, 3, USED)],
  ['a used name with another time', EARLIER, release(THREE, 3, USED), /^refuse.*other parameters/],
  [
    'a requested name with another time',
    EARLIER,
    release(THREE, 3, { annotation: { ...LIVE, restore: RESTORE } }),
    /^refuse.*other parameters/,
  ],
  ['a name whose parameters were not recorded', EARLIER, release(THREE, 3, USED_BY_FORMAT_1)],
  ['enabling the password', { security: 'password' }, release(THREE)],
  ['disabling the password', {}, release(THREE, 3, WITH_PASSWORD)],
  [
    'enabling the password with more members',
    { security: 'password' },
    release(ONE, 1),
    /^refuse.*replicaCount=1/,
  ],
  ['enabling TLS', TLS, release(THREE), /^refuse.*replicaCount=1/],
  ['enabling TLS with one member', { ...TLS, size: 1 }, release(ONE, 1)],
  ['enabling TLS and scaling down', { ...TLS, ...RESTART, size: 1 }, release(THREE), /^scale 2/],
  ['disabling TLS', { size: 1 }, release(ONE, 1, RAN_TLS), /^refuse.*tls.enabled=true/],
  [
    'disabling TLS as a held rollback has requested',
    { size: 1 },
    release(ONE, 1, { ...RAN_TLS, heldSecurity: 'none' }),
  ],
  [
    'another issuer',
    { ...ISSUED, issuer: 'Issuer/new' },
    RAN_ISSUED,
    /^refuse.*from Issuer\/old to Issuer\/new/,
  ],
  ['another issuer at the risk of the user', { ...ISSUED, ...SKIP, issuer: 'Issuer/new' }, RAN_ISSUED],
  [
    'another source of certificates',
    { security: 'tls-secret', size: 1 },
    release(ONE, 1, RAN_TLS),
    /^refuse.*cannot change the security/,
  ],
  ['the inherited PVC template', INHERITED, release(THREE, 3, { annotation: { ...LIVE, ...INHERITED } })],
  [
    'another volume size after a switch',
    { ...INHERITED, valuesClaimDigest: 'other' },
    release(THREE, 3, { annotation: { ...LIVE, ...INHERITED } }),
    /^refuse.*--cascade=orphan/,
  ],
  ['another volume size', { claimDigest: 'other' }, release(THREE), /^refuse.*--cascade=orphan/],
  ['other Service and metrics ports', { ports: { ...PORTS, service: 80, metrics: 9090 } }, release(THREE)],
  ['another client port', { ports: { ...PORTS, client: 4001 } }, release(THREE), /^refuse.*client=2379/],
  ['the same while no member runs', { ports: { ...PORTS, client: 4001 } }, STOPPED],
  ['another peer port', { ports: { ...PORTS, peer: 7001 } }, STOPPED, /^refuse.*peer=2380/],
  ['the same after an uninstall', { ports: { ...PORTS, peer: 7001 } }, UNINSTALLED, /^refuse.*peer=2380/],
  ['disabling persistence', EPHEMERAL, UNINSTALLED, /^refuse.*persistence.enabled=true/],
  ['enabling persistence', {}, release(THREE, 3, RAN_EPHEMERAL), /^refuse.*persistence.enabled=false/],
  [
    'a smaller size for a stopped ephemeral cluster',
    { size: 1, ...EPHEMERAL },
    { ...STOPPED, ...RAN_EPHEMERAL },
  ],
  [
    'a reinstall while the PVCs are being deleted',
    {},
    { ...UNINSTALLED, claims: deleting(UNINSTALLED.claims) },
    /^wait.*still deleting/,
  ],
  [
    'a reinstall while ephemeral Pods are being deleted',
    EPHEMERAL,
    { ...NO_VOLUMES, ...RAN_EPHEMERAL, pods: deleting(THREE.observed.pods) },
    /^wait.*still deleting demo-0/,
  ],
  [
    'a smaller reinstall of four members',
    {},
    { ...UNINSTALLED, recorded: { ...CHART_CONFIG, size: 4 } },
    /^refuse.*replicaCount=4/,
  ],
  ['an invalid etcd option', { options: { heartbeatIntervalMs: 500 } }, release(THREE), /electionTimeoutMs/],
];

for (const [title, change, current, expected] of CASES) {
  it(`the chart ${expected ? 'objects to' : 'allows'} ${title}`, () => {
    const objection = checkChange({ ...CHART_CONFIG, ...change }, current);
    assert.match(
      objection ? [objection.kind, Object(objection).replicas, objection.message].join(' ') : '',
      expected ?? /^$/,
    );
  });
}

it('the chart forgets a cluster only if an uninstall was meant to delete its data, and has done so', () => {
  const policy = { recorded: { ...CHART_CONFIG, deletesClaims: true } };
  const orphaned = { ...NO_VOLUMES, ...RAN_EPHEMERAL, pods: THREE.observed.pods };
  const kept = [NO_VOLUMES, { ...UNINSTALLED, ...policy }, { ...STOPPED, ...policy, claims: [] }, orphaned];
  assert.deepEqual(kept.filter(wasDeletedOnRequest), []);
  assert.ok([policy, RAN_EPHEMERAL].every((each) => wasDeletedOnRequest({ ...NO_VOLUMES, ...each })));
});

it('the chart warns of a change that deletes the last ephemeral Pod', () => {
  const warns = (change: Partial<ChartConfig>): boolean =>
    describeDataLoss({ ...CHART_CONFIG, ...EPHEMERAL, ...change }, release(ONE, 1)) !== undefined;
  const changes = [{ size: 1, ...RESTART }, { size: 1 }, { size: 2, ...RESTART }];
  assert.deepEqual(changes.map(warns), [true, false, false]);
});
