import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { readCertificate } from '../../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../../src/adapters/pki/x509-issuer.ts';
import type { EtcdClusterStatus } from '../../../../src/api/types/cluster-status.ts';
import type { AgentStatusMember } from '../../../../src/model/agent-status.ts';
import { ROOT } from '../../../../src/model/etcd-auth.ts';
import { type AuthMember, AuthReconciler } from '../../../../src/operator/auth/auth-reconciler.ts';
import type { ClusterObservation } from '../../../../src/operator/cluster/observe/observe-cluster.ts';
import {
  type ReconcileAuthDeps,
  reconcileClusterAuth,
} from '../../../../src/operator/cluster/reconcile/reconcile-client-access.ts';
import { clusterStatus } from '../../../../src/operator/cluster/status/cluster-status.ts';
import { evaluateAllConditions } from '../../../../src/operator/cluster/status/conditions/evaluate-all-conditions.ts';
import { authEvents } from '../../../../src/operator/cluster/status/events/cluster-events.ts';
import { OperatorClientCertificates } from '../../../../src/operator/tls/operator-client-certificates.ts';
import { fakeRecords } from '../../../adapters/controller-runtime/election/fake-records.ts';
import { fakeAuthApi } from '../../../support/fake-auth-api.ts';
import {
  type AnObservedCluster,
  anObservedCluster,
  SETTINGS,
} from '../../../support/observed-cluster-fixture.ts';
import { aRow } from '../../../support/observed-objects-fixture.ts';

const KEY = 'default/demo';
const TLS = { client: 'tls', peer: 'tls' } as const;

/** Three members that serve over TLS. Ordinal 0 is the leader. */
const secure = [0, 1, 2].reduce(
  (cluster, ordinal) => cluster.pod(ordinal, { tls: TLS }),
  anObservedCluster(3)
    .set({ tls: TLS })
    .listing(...[0, 1, 2].map((ordinal) => secureRow(ordinal)))
    .withSpec({ security: { tls: {} } }),
);
const withAuth = secure.withSpec({
  security: { tls: {}, auth: { enabled: true, users: [{ name: 'app' }] } },
});

/** Creates an operator with a fake etcd, which computes the status after each reconcile. */
async function anOperator(t: TestContext) {
  const etcd = fakeAuthApi();
  const records = fakeRecords();
  const events: string[] = [];
  let contacted: readonly AuthMember[] = [];
  let shown = '';
  const nowMs = (): number => Date.now();
  const issuer = { ca: issueCa, leaf: issueLeaf };
  const identities = new OperatorClientCertificates({ secrets: records, issuer, nowMs });
  t.after(() => identities.close());
  const current = await issueCa('etcd-ca-test', nowMs(), 86_400_000);
  const nothing = { next: undefined, previous: undefined, provided: undefined };
  const ca = { ...nothing, current, sinceMs: 0, answered: '' };
  await identities.setAuthority({ ca, agent: undefined });
  const authReconciler = new AuthReconciler({
    secrets: records,
    nowMs,
    open: async (members, { certificate }) => {
      contacted = members;
      shown = readCertificate(certificate)?.commonName ?? '';
      return { api: etcd, close: () => {} };
    },
  });
  const deps: Omit<ReconcileAuthDeps, 'requeueAt'> = {
    state: { auth: authReconciler, identities },
    certificates: { clusterDomain: 'cluster.local', secretsAccess: undefined },
  };
  const reconcile = async ({
    observed,
  }: AnObservedCluster): Promise<{
    readonly status: EtcdClusterStatus;
    readonly ready: string;
    readonly again: boolean;
  }> => {
    const observation: ClusterObservation = {
      key: KEY,
      namespace: 'default',
      name: 'demo',
      uid: 'uid-1',
      ...observed,
      claimTemplates: undefined,
      olderClaims: [],
      markOf: () => undefined,
      hasPodLeft: () => false,
    };
    let againAtMs: number | undefined;
    const requeueAt = (atMs: number | undefined): void => {
      againAtMs = atMs;
    };
    const { result, changes } = await reconcileClusterAuth(
      { ...deps, requeueAt },
      observation,
      anObservedCluster(3).plan,
      t.signal,
    );
    events.push(...authEvents(changes).map(({ type, reason }) => `${type} ${reason}`));
    const plan = { ...anObservedCluster(3).plan, ...(result === undefined ? {} : { auth: result }) };
    const status = clusterStatus(observed, plan, evaluateAllConditions(observed, plan), SETTINGS);
    const condition = status.conditions?.find(({ type }) => type === 'AuthReady');
    return { status, ready: `${condition?.status} ${condition?.reason}`, again: againAtMs !== undefined };
  };
  return { etcd, store: etcd.store, events, reconcile, members: () => contacted, shown: () => shown };
}

describe('the authentication step of a reconcile', () => {
  it('contacts no member if authentication is and should stay disabled, or if no member is serving', async (t) => {
    const { reconcile, etcd } = await anOperator(t);
    assert.equal((await reconcile(anObservedCluster(3))).ready, 'False AuthDisabled');
    const off = secure.after(
      (await reconcile(secure.unwritten().set({ tls: { client: 'plain', peer: 'plain' } }))).status,
    );
    assert.equal((await reconcile(off)).ready, 'False AuthDisabled');
    assert.equal((await reconcile(withAuth.starting(0, 1, 2))).ready, 'False AuthUnderWay');
    assert.deepEqual(etcd.calls, []);
  });

  it('reports AuthUnderWay before it enables authentication, so that the next operator knows', async (t) => {
    const { reconcile, store, events, etcd } = await anOperator(t);
    const off = secure.after((await reconcile(anObservedCluster(3))).status).observed.cluster.status ?? {};
    const first = await reconcile(withAuth.after(off));
    assert.deepEqual([first.ready, first.again], ['False AuthUnderWay', true]);
    assert.deepEqual(etcd.calls, [], 'no member is contacted before that');
    const second = await reconcile(withAuth.after(first.status));
    assert.equal(second.ready, 'True AuthEnabled');
    assert.equal(store.enabled, true);
    assert.deepEqual(events, ['Normal AuthChanged', 'Normal AuthEnabled']);
    const third = await reconcile(withAuth.after(second.status));
    assert.deepEqual([third.ready, events.length], ['True AuthEnabled', 2]);
  });

  it('enables authentication only when every member accepts only TLS from clients', async (t) => {
    const { reconcile, store } = await anOperator(t);
    const announced = withAuth.after((await reconcile(withAuth)).status);
    for (const [why, cluster] of [
      ['a TLS switch in progress', announced.set({ tls: { client: 'both', peer: 'prepared' } })],
      ['an outdated Pod', announced.pod(2, { revision: 'r0' })],
      ['a member that is not serving', announced.starting(2)],
    ] as const) {
      assert.equal((await reconcile(cluster)).ready, 'False AuthUnderWay', why);
      assert.equal(store.enabled, false, why);
    }
    assert.equal((await reconcile(announced)).ready, 'True AuthEnabled');
  });

  it('disables authentication when the spec does, and reports that', async (t) => {
    const { reconcile, store, events } = await anOperator(t);
    let { status } = await reconcile(withAuth);
    ({ status } = await reconcile(withAuth.after(status)));
    assert.equal(store.enabled, true);
    events.length = 0;
    const off = await reconcile(secure.after(status));
    assert.deepEqual(
      [off.ready, store.enabled, events],
      ['False AuthDisabled', false, ['Warning AuthDisabled']],
    );
    assert.equal(store.users.has(ROOT), true);
  });

  it('connects as root to healthy voters only, by address and name, with the leader first', async (t) => {
    const { reconcile, members, shown } = await anOperator(t);
    const led = withAuth
      .withAgentStatus(0, { etcd: { leaderId: 'a2' } })
      .withAgentStatus(1, { etcd: { leaderId: 'a2' } })
      .withAgentStatus(2, { etcd: { leaderId: 'a2' } })
      .pod(0, { podIP: 'fd00::7' })
      .withUnreachableAgents(1);
    await reconcile(led.after((await reconcile(led)).status));
    assert.deepEqual(members(), [
      {
        clientUrl: 'https://demo-2.demo-peer.default.svc.cluster.local:2379',
        dialUrl: 'https://10.0.0.2:2379',
      },
      {
        clientUrl: 'https://demo-0.demo-peer.default.svc.cluster.local:2379',
        dialUrl: 'https://[fd00::7]:2379',
      },
    ]);
    assert.equal(shown(), ROOT);
  });
});

function secureRow(ordinal: number): AgentStatusMember {
  const row = aRow(ordinal);
  return { ...row, peerUrl: row.peerUrl.replace('http:', 'https:') };
}
