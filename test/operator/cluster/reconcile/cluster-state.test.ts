import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { createHttpObjectClient } from '../../../../src/adapters/kube/http-object-client.ts';
import { lazyIssuer } from '../../../../src/adapters/pki/lazy-issuer.ts';
import { observeCluster } from '../../../../src/operator/cluster/observe/observe-cluster.ts';
import { ClusterStates } from '../../../../src/operator/cluster/reconcile/cluster-state.ts';
import type { HttpClient } from '../../../../src/runtime/http-client.ts';
import { anAgentStatus } from '../../../support/agent-status-fixture.ts';
import { aManualClock } from '../../../support/manual-clock.ts';
import { aRecordingTransport } from '../../../support/recording-transport.ts';
import { aClusterObjectSet, viewsOf } from '../../cluster-objects-fixture.ts';

const KEY = 'shop/demo';
const POD = { uid: 'pod-0', address: '127.0.0.1' };

function setUp(t: TestContext) {
  const released: string[] = [];
  const changed = Promise.withResolvers<string>();
  const requests: AbortSignal[] = [];
  const http: HttpClient = {
    send: async (_request, signal) => {
      requests.push(signal);
      return { kind: 'answered', status: 200, header: () => '', body: JSON.stringify(anAgentStatus()) };
    },
    close: async () => {},
  };
  const transport = aRecordingTransport(['done'], {}, []);
  const states = new ClusterStates(
    {
      api: createHttpObjectClient({ transport, fieldManager: 'quorate' }),
      http,
      agentPort: 1,
      agentTlsPort: 2,
      issuer: lazyIssuer,
      openAuthClient: () => Promise.reject(new Error('connection refused')),
      clock: aManualClock(),
      random: () => 0.5,
      events: { record: () => {} },
      upgrades: { forget: (key) => void released.push(`turn ${key}`) },
      metrics: { forgetCluster: (namespace, name) => void released.push(`metrics ${namespace}/${name}`) },
      onChange: changed.resolve,
    },
    t.signal,
  );
  return { states, released, requests, changed: changed.promise };
}

describe('the state of a cluster', () => {
  it('is replaced each time its name has a different UID', (t) => {
    const { states, released } = setUp(t);
    const isRecreated = (key: string, uid: string): boolean => {
      states.ensure(key, uid);
      return released.splice(0).length > 0;
    };
    const answers = ['a', 'a', 'b', 'b', 'c', 'a'].map((uid) => isRecreated(KEY, uid));
    assert.deepEqual(answers, [false, false, true, false, true, true]);
    assert.equal(
      isRecreated('shop-2/demo', 'x'),
      false,
      'the same name in another namespace is tracked separately',
    );

    states.dispose(KEY);
    released.length = 0;
    assert.equal(isRecreated(KEY, 'b'), false, 'the deletion of the previous cluster was observed');
  });

  it('shares nothing with a re-created cluster, or with a cluster in another namespace', (t) => {
    const { states } = setUp(t);
    const first = states.ensure(KEY, 'a');
    assert.equal(states.ensure(KEY, 'a'), first);
    const parts = [first, states.ensure('shop-2/demo', 'x'), states.ensure(KEY, 'b')].flatMap((state) =>
      Object.values(state),
    );
    assert.equal(new Set(parts).size, parts.length);
  });

  it('requests a reconcile of its cluster when an agent reports, and stops polling after the deletion', async (t) => {
    const { states, changed, requests } = setUp(t);
    states.ensure(KEY, 'a').agents.follow([POD]);
    assert.equal(await changed, KEY);
    states.dispose(KEY);
    assert.ok(requests.every(({ aborted }) => aborted));
    assert.equal(states.get(KEY), undefined);
  });

  it('releases the upgrade turn and the metrics of a deleted cluster that was never reconciled', (t) => {
    const { states, released } = setUp(t);
    states.dispose(KEY);
    assert.deepEqual(released, [`turn ${KEY}`, `metrics ${KEY}`]);
  });

  it('is not part of the observation of a re-created cluster', (t) => {
    const { states } = setUp(t);
    const deps = { views: viewsOf([aClusterObjectSet()]), states, clock: aManualClock() };
    const isDeleting = (uid: string): boolean | undefined => {
      states.ensure(KEY, uid).uncachedWrites.recordRemoval(POD.uid);
      return observeCluster(deps, KEY)?.pods[0]?.deleting;
    };
    assert.deepEqual([isDeleting('cluster-before'), isDeleting('cluster')], [false, true]);
  });
});
