import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decideRolledBack } from '../../../src/agent/decide/data/detect-rolled-back-volume.ts';
import { emptyHistory } from '../../../src/agent/decide/update-decision-history.ts';
import type { KubernetesClient } from '../../../src/agent/kubernetes/kubernetes-client-interface.ts';
import { known, unknown } from '../../../src/model/known-or-unknown-value.ts';
import { dnsNameOf } from '../../../src/model/member-names-and-urls.ts';
import { type Clock, systemClock } from '../../../src/runtime/clock.ts';
import { aFakeClusterApi } from '../../support/fake-cluster-api.ts';
import { aFakeResolver } from '../../support/fake-resolver.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import {
  CLUSTER,
  FOREIGN_CLUSTER,
  formed,
  memberId,
  NAMES,
  NOW_MS,
} from '../../support/member-view-fixture.ts';
import { anObservedAgent } from '../../support/observer-fixture.ts';
import { aFollower, FORMED, HANGING_API, SERVED } from './collect-observations-fixture.ts';

const HOLD = { generation: 1, by: 'a recovery', members: [] };
const HISTORY = emptyHistory(NOW_MS);

describe('an observation', () => {
  it('of a settled voter queries only the local etcd', async (t) => {
    const { observer, cluster, etcd, askedNames } = aFollower();
    for (let count = 0; count < 3; count++) {
      const view = await observer.observe(HISTORY, false, t.signal);
      assert.equal(view.etcd.kind, 'running');
      assert.equal(view.voters.kind, 'linearizable');
    }
    assert.deepEqual(cluster.calls, [], 'the API is never queried');
    assert.deepEqual(askedNames, []);
    assert.ok(etcd.calls.every((call) => call.endsWith('demo-1.demo-peer.default.svc.cluster.local:2379')));
  });

  it('of a settled leader dials the members’ ports, but never queries the API', async (t) => {
    const { observer, cluster, etcd } = aFollower(0, 3);
    await observer.observe(HISTORY, false, t.signal);
    await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(cluster.calls, []);
    assert.equal(etcd.calls.filter((call) => call.startsWith('contact')).length, 6);
  });

  it('of a leader reads the Pods as soon as a member does not respond', async (t) => {
    const { observer, cluster, etcd } = aFollower(0, 3);
    etcd.kill(2);
    await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(cluster.calls, [], 'the first observation only detects the failure');
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(
      view.siblings.map(({ ordinal, pod }) => [ordinal, pod.known && pod.value.kind]),
      [
        [1, 'absent'],
        [2, 'absent'],
      ],
    );
  });

  it('reads the volume once while etcd runs, and again after a write', async (t) => {
    const { observer, volume } = aFollower();
    await observer.observe(HISTORY, false, t.signal);
    await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(volume.operations, ['read']);
    observer.invalidate();
    await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(volume.operations, ['read', 'read']);
  });

  it('reads the volume every time while etcd is not running', async (t) => {
    const { observer, volume, gate } = aFollower();
    gate.ask();
    await observer.observe(HISTORY, false, t.signal);
    await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(volume.operations, ['read', 'read']);
  });

  it('keeps retrying a volume that could not be read', async (t) => {
    const { observer, volume } = aFollower();
    volume.makeUnreadable();
    await observer.observe(HISTORY, false, t.signal);
    await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(volume.operations, ['read', 'read']);
  });

  it('keeps a Formed record while the API is unavailable', async (t) => {
    const { observer, cluster, gate } = aFollower();
    gate.ask();
    await observer.observe(HISTORY, false, t.signal);
    gate.giveUp();
    cluster.fail('unreachable');
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.ok(view.record.known && view.record.value !== 'absent');
    assert.deepEqual(view.record.value.record, formed());
  });

  it('keeps a record in any other phase for only two seconds', async (t) => {
    const { observer, cluster, gate, clock } = anObservedAgent(1, 3);
    gate.ask();
    const before = await observer.observe(HISTORY, false, t.signal);
    assert.ok(before.record.known);
    clock.advance(2_001);
    cluster.fail('unreachable');
    assert.equal((await observer.observe(HISTORY, false, t.signal)).record.known, false);
  });

  it('treats the intent as unknown if either the StatefulSet or its own Pod is unknown', async (t) => {
    const cluster = aFakeClusterApi();
    const silent = async () => ({ known: false, why: 'the API server answered 500' }) as const;
    for (const broken of [{ readPod: silent }, { readStatefulSet: silent }] as Partial<KubernetesClient>[]) {
      const { observer, gate } = aFollower(1, 3, { api: { ...cluster.api, ...broken } });
      gate.ask();
      const view = await observer.observe(HISTORY, false, t.signal);
      assert.deepEqual(view.intent, { known: false, why: 'the API server answered 500' });
    }
  });

  it('detects that the API has a different Pod under its name', async (t) => {
    const { observer, gate, cluster } = aFollower();
    gate.ask();
    cluster.putPod('demo-1', 'pod-of-today', '127.80.0.99');
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(view.intent.known && view.intent.value.ownPod, {
      uid: 'pod-of-today',
      deleting: false,
      etcdEnd: undefined,
    });
    cluster.removePod('demo-1');
    const later = await observer.observe(HISTORY, false, t.signal);
    assert.equal(later.intent.known && later.intent.value.ownPod, null);
  });

  it('with its own data at the gate skips peer ports, other Pods and DNS', async (t) => {
    const { observer, gate, etcd, cluster, askedNames } = aFollower();
    gate.ask();
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.equal(view.voters.kind, 'linearizable');
    assert.deepEqual([view.siblings, view.ownName, askedNames], [[], 'unasked', []]);
    assert.deepEqual(cluster.calls, ['readStatefulSet', 'readPod demo-1', 'readRecord']);
    assert.ok(!etcd.calls.some((call) => call.startsWith('contact')));
  });

  it('with its own data at the gate is not blocked by a hanging API', async (t) => {
    const { observer, gate } = aFollower(1, 3, { api: HANGING_API });
    gate.ask();
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual([view.intent.known, view.record.known], [false, false]);
    assert.equal(view.volume.kind, 'readable');
  });

  it('with its own data at the gate still queries the peers after the API timed out', async (t) => {
    const { observer, gate, cluster } = aFollower(1, 3, { api: HANGING_API });
    gate.ask();
    await observer.observe(HISTORY, false, t.signal);
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.equal(view.intent.known, false);
    assert.equal(view.voters.kind, 'linearizable');
    assert.deepEqual(cluster.calls, []);
  });

  it('queries everything again to confirm a destructive decision', async (t) => {
    const { observer, gate, cluster, askedNames, etcd } = aFollower();
    gate.ask();
    const view = await observer.observe(HISTORY, true, t.signal);
    assert.deepEqual(
      view.siblings.map(({ ordinal }) => ordinal),
      [0, 2],
    );
    assert.equal(view.ownName, 'published');
    assert.ok(cluster.calls.includes('readPod demo-0'));
    assert.ok(askedNames.includes(dnsNameOf(NAMES, 1)));
    assert.ok(etcd.calls.some((call) => call.startsWith('contact')));
  });

  it('queries no voters while it does not know which cluster to trust', async (t) => {
    const { observer, gate, etcd } = anObservedAgent(1, 3);
    gate.ask();
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(view.voters, { kind: 'unasked' });
    assert.deepEqual(etcd.calls, []);
  });

  it('trusts the cluster in its marker while the record is unavailable', async (t) => {
    const { observer, gate, cluster, etcd } = aFollower();
    cluster.fail('unreachable');
    gate.ask();
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.ok(view.voters.kind === 'linearizable');
    for (const ordinal of [0, 2]) {
      etcd.disguise(ordinal, FOREIGN_CLUSTER);
    }
    assert.equal((await observer.observe(HISTORY, false, t.signal)).voters.kind, 'foreign');
  });

  it('trusts the running local etcd if neither the record nor the marker names a cluster', async (t) => {
    const { observer } = anObservedAgent(1, 3);
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.ok(view.etcd.kind === 'running');
    assert.ok(view.voters.kind === 'linearizable' && view.voters.clusterId === CLUSTER);
  });

  it('reports whether its own name resolves to this Pod, to another address, or not at all', async (t) => {
    const name = dnsNameOf(NAMES, 1);
    const answers: Readonly<Record<string, readonly string[] | 'unknown'>> = {
      published: ['127.80.0.99', '127.80.0.11'],
      elsewhere: ['127.80.0.99'],
      unpublished: 'unknown',
    };
    for (const [expected, addresses] of Object.entries(answers)) {
      const { observer, gate, cluster } = anObservedAgent(1, 3, {
        resolver: aFakeResolver({ [name]: addresses }),
      });
      cluster.writeRecord(FORMED);
      gate.ask();
      assert.equal((await observer.observe(HISTORY, false, t.signal)).ownName, expected);
    }
  });

  it('also observes listed members beyond the desired size', async (t) => {
    const { observer, gate, cluster } = anObservedAgent(1, 4);
    cluster.writeRecord(FORMED);
    cluster.scale(2);
    gate.ask();
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(
      view.siblings.map(({ ordinal }) => ordinal),
      [0, 2, 3],
    );
  });

  it('resolves its own name after seeing itself listed under another URL', async (t) => {
    const { observer, etcd, askedNames } = aFollower();
    await etcd.members.updatePeerUrl(etcd.clientUrl(0), memberId(1), 'http://localhost:2380', t.signal);
    assert.equal((await observer.observe(HISTORY, false, t.signal)).ownName, 'unasked');
    assert.equal((await observer.observe(HISTORY, false, t.signal)).ownName, 'published');
    assert.deepEqual(askedNames, [dnsNameOf(NAMES, 1)]);
  });

  it('identifies a member beyond the desired size by its Pod name if its URL is unexpected', async (t) => {
    const { observer, gate, cluster, etcd } = anObservedAgent(1, 4);
    await etcd.members.updatePeerUrl(etcd.clientUrl(0), memberId(3), 'http://localhost:2380', t.signal);
    cluster.writeRecord(FORMED);
    cluster.scale(2);
    gate.ask();
    const { siblings } = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual(
      siblings.map(({ ordinal }) => ordinal),
      [0, 2, 3],
    );
  });

  it('reads the end of the WAL without the timeout for remote queries', async (t) => {
    const volume = aFakeVolume();
    volume.putMarker(SERVED);
    volume.putData(CLUSTER, memberId(1));
    const bounded: Clock['bounded'] = (_ms, _signal, work) => work(AbortSignal.abort());
    const readLastEntry = async (signal: AbortSignal) => {
      signal.throwIfAborted();
      return { term: 2n, index: 812n };
    };
    const held = known({ record: formed(), resourceVersion: '7', hold: HOLD }, NOW_MS);
    const { observer, gate } = aFollower(1, 3, {
      clock: { ...systemClock, bounded },
      volume: { ...volume.store, readLastEntry },
      api: { ...aFakeClusterApi().api, readRecord: async () => held },
    });
    gate.ask();
    assert.deepEqual((await observer.observe(HISTORY, false, t.signal)).logEnd, { term: 2n, index: 812n });
  });

  it('keeps a rolled-back volume from starting even while the API is unavailable, and queries everything', async (t) => {
    const applied = { clusterId: CLUSTER, notedAt: '', indexes: { [memberId(1)]: '812' } };
    const answers = [known({ record: formed(), resourceVersion: '7', applied }, NOW_MS)];
    const readRecord = async () => answers.pop() ?? unknown('the API is unavailable');
    const { observer, gate } = aFollower(1, 3, { api: { ...aFakeClusterApi().api, readRecord } });
    gate.ask();
    const brief = await observer.observe(HISTORY, false, t.signal);
    const later = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual([brief.ownName, later.ownName], ['unasked', 'published']);
    assert.equal(later.record.known, false);
    assert.notEqual(decideRolledBack(later), undefined);
  });

  it('includes the cluster UID if it is configured', async (t) => {
    const configured = anObservedAgent(1, 3, {
      config: { clusterUid: 'uid-9', formCommand: undefined },
    });
    assert.equal((await configured.observer.observe(HISTORY, false, t.signal)).self.clusterUid, 'uid-9');
    const unconfigured = anObservedAgent(1, 3);
    assert.equal((await unconfigured.observer.observe(HISTORY, false, t.signal)).self.clusterUid, undefined);
  });

  it('queries the size of every voter only while the local etcd reports NOSPACE', async (t) => {
    const { observer, etcd } = aFollower(0, 3);
    assert.equal((await observer.observe(HISTORY, false, t.signal)).voterStatuses.size, 0);
    etcd.raise('memberID:160 alarm:NOSPACE ');
    const view = await observer.observe(HISTORY, false, t.signal);
    assert.deepEqual([...view.voterStatuses.keys()], [memberId(0), memberId(1), memberId(2)]);
  });
});
