import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Outcome } from '../../../../src/adapters/kube/api-call-outcome.ts';
import type { ObjectPage, PageQuery } from '../../../../src/adapters/kube/object-client-interface.ts';
import { findStuckObjects, Warnings } from '../../../../src/operator/cluster/observe/read-warning-events.ts';
import type { AnyLiveObject, AnyModel } from '../../../support/any-object.ts';
import { aManualClock, type ManualClock } from '../../../support/manual-clock.ts';
import { type AnObservedCluster, anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../support/observed-objects-fixture.ts';
import { pagedList } from '../../../support/paged-list.ts';

const START_MS = Date.parse('2026-01-02T03:04:05Z');
const SET = { uid: 'set-1', name: 'StatefulSet demo' };
const POD = { uid: 'pod-1', name: 'demo-1' };
const signal = new AbortController().signal;

type FakeEvent = {
  readonly reason: string;
  readonly ageMs?: number;
  readonly uid?: string;
  readonly type?: 'Normal';
  readonly by?: string;
  readonly message?: string;
  readonly count?: number;
};

/** A fake API server that selects Events by UID, as a real one does. */
class Events {
  readonly queries: PageQuery[] = [];
  readonly clock: ManualClock = aManualClock(START_MS);
  recorded: readonly FakeEvent[] = [];
  failure: Outcome<ObjectPage<AnyModel>> | undefined;

  async list(_type: unknown, query: PageQuery): Promise<Outcome<ObjectPage<AnyModel>>> {
    this.queries.push(query);
    if (this.failure !== undefined) {
      return this.failure;
    }
    const items = this.recorded
      .filter(({ uid = SET.uid }) => query.fieldSelector === `involvedObject.uid=${uid}`)
      .map((recorded, index) => this.#event(recorded, index));
    return { kind: 'done', value: { items, resourceVersion: '1', continueToken: undefined } };
  }

  #event(
    { reason, ageMs = 0, count = 1, type, by = 'one', message = `message of ${reason}` }: FakeEvent,
    index: number,
  ): AnyLiveObject {
    const lastTimestamp = new Date(this.clock.nowMs() - ageMs).toISOString();
    const metadata = { name: `event-${index}`, uid: `event-${index}`, resourceVersion: '1' };
    const source = { component: by };
    return {
      metadata,
      type: type ?? 'Warning',
      reason,
      message,
      source,
      count,
      lastTimestamp,
    };
  }
}

function setUp(recorded: readonly FakeEvent[]) {
  const events = new Events();
  events.recorded = recorded;
  const warnings = new Warnings(events, events.clock);
  return {
    events,
    lookUp: async (stuck = [SET]) => ({ againAfterMs: await warnings.lookUp('ns', stuck, signal) }),
    reasonOf: (uid = SET.uid) => warnings.of(uid)?.reason,
  };
}

describe('the warning about a stuck object', () => {
  it('is found after the first page of Events', async () => {
    const event = { metadata: { name: 'a' }, type: 'Warning', reason: 'FailedCreate', message: 'quota' };
    const list = pagedList([{ ...event, lastTimestamp: new Date(START_MS).toISOString() }]);
    const warnings = new Warnings({ list }, aManualClock(START_MS));
    await warnings.lookUp('ns', [SET], signal);
    assert.equal(warnings.of(SET.uid)?.reason, 'FailedCreate');
  });

  it('is not looked up if no object is stuck', async () => {
    const { events, lookUp } = setUp([{ reason: 'FailedCreate' }]);
    assert.deepEqual(await lookUp([]), { againAfterMs: undefined });
    assert.deepEqual(events.queries, []);
  });

  it('is looked up by UID for each stuck object', async () => {
    const { events, lookUp, reasonOf } = setUp([
      { reason: 'FailedCreate' },
      { reason: 'FailedMount', uid: POD.uid },
    ]);
    await lookUp([SET, POD]);
    assert.deepEqual([reasonOf(), reasonOf(POD.uid)], ['FailedCreate', 'FailedMount']);
    assert.deepEqual(
      events.queries.map(({ namespace, fieldSelector }) => [namespace, fieldSelector]),
      [SET, POD].map(({ uid }) => ['ns', `involvedObject.uid=${uid}`]),
    );
  });

  it('is the newest relevant Event, ignoring probe failures and restarts', async () => {
    const { lookUp, reasonOf } = setUp([
      { reason: 'FailedCreate', ageMs: 3_000 },
      { reason: 'FailedMount', ageMs: 2_000 },
      { reason: 'Unhealthy' },
      { reason: 'BackOff' },
    ]);
    await lookUp();
    assert.equal(reasonOf(), 'FailedMount');
  });

  for (const message of [
    "failed to fetch PVC from API server: no relationship found between node 'node1' and this object",
    'error processing PVC ns/data-demo-1: PVC is not bound',
    'MountVolume.SetUp failed for volume "tls" : failed to sync secret cache: timed out waiting',
  ]) {
    it(`is reported for a race of the kubelet only if the race repeats: ${message}`, async () => {
      const reasonAfter = async (count: number) => {
        const { lookUp, reasonOf } = setUp([{ reason: 'FailedMount', message, count }]);
        await lookUp();
        return reasonOf();
      };
      assert.deepEqual([await reasonAfter(1), await reasonAfter(2)], [undefined, 'FailedMount']);
    });
  }

  it('ignores Events from long before the object became stuck', async () => {
    const { lookUp, reasonOf } = setUp([{ reason: 'FailedCreate', ageMs: 60_000 }]);
    await lookUp([]);
    await lookUp();
    assert.equal(reasonOf(), undefined);
  });

  it('includes an Event from the first second of an object, which counts as stuck only after it had time to start', async () => {
    const { lookUp, reasonOf } = setUp([{ reason: 'ProvisioningFailed', ageMs: 5_900 }]);
    await lookUp([]);
    await lookUp();
    assert.equal(reasonOf(), 'ProvisioningFailed');
  });

  it('uses old Events if this process never saw the cluster healthy, because controllers retry with backoff', async () => {
    const { lookUp, reasonOf } = setUp([{ reason: 'FailedCreate', ageMs: 900_000 }]);
    await lookUp();
    assert.equal(reasonOf(), 'FailedCreate');
  });

  it('is cleared by a later Event from the same component, but not from another component', async () => {
    const mounted = { reason: 'Pulling', type: 'Normal' } as const;
    const { events, lookUp, reasonOf } = setUp([{ reason: 'FailedMount', ageMs: 3_000 }, mounted]);
    await lookUp();
    assert.equal(reasonOf(), undefined);
    events.recorded = [
      { reason: 'FailedMount', ageMs: 3_000 },
      { ...mounted, by: 'another' },
    ];
    events.clock.advance(2_000);
    await lookUp();
    assert.equal(reasonOf(), 'FailedMount');
  });

  it('is found if a StatefulSet creates one Pod and fails to create the next in the same second', async () => {
    const { lookUp, reasonOf } = setUp([
      { reason: 'SuccessfulCreate', type: 'Normal' },
      { reason: 'FailedCreate' },
    ]);
    await lookUp();
    assert.equal(reasonOf(), 'FailedCreate');
  });

  it('about one Pod of a StatefulSet is outdated only by a later Event about the same Pod', async () => {
    const reasonAfter = async (reason: string, message: string) => {
      const { lookUp, reasonOf } = setUp([
        {
          reason: 'FailedCreate',
          ageMs: 5_000,
          message: 'create Pod demo-4 in StatefulSet demo failed error: no',
        },
        { reason, message, type: 'Normal' },
      ]);
      await lookUp();
      return reasonOf();
    };
    assert.deepEqual(
      [
        await reasonAfter('SuccessfulUpdate', 'update Pod demo-0 in StatefulSet demo successful'),
        await reasonAfter('SuccessfulCreate', 'create Pod demo-1 in StatefulSet demo successful'),
        await reasonAfter('SuccessfulCreate', 'create Pod demo-4 in StatefulSet demo successful'),
      ],
      ['FailedCreate', 'FailedCreate', undefined],
    );
  });

  it('that names no Pod of a StatefulSet is outdated by any later Event', async () => {
    const { lookUp, reasonOf } = setUp([
      {
        reason: 'RecreatingFailedPod',
        ageMs: 5_000,
        message: 'StatefulSet ns/demo is recreating failed Pod demo-0',
      },
      {
        reason: 'SuccessfulCreate',
        type: 'Normal',
        message: 'create Pod demo-0 in StatefulSet demo successful',
      },
    ]);
    await lookUp();
    assert.equal(reasonOf(), undefined);
  });

  it('includes FailedBinding, although Kubernetes records it as a Normal Event', async () => {
    const { lookUp, reasonOf } = setUp([{ reason: 'FailedBinding', type: 'Normal' }]);
    await lookUp();
    assert.equal(reasonOf(), 'FailedBinding');
  });

  it('is looked up at growing intervals', async () => {
    const { events, lookUp } = setUp([]);
    const waits: (number | undefined)[] = [];
    for (let round = 0; round < 8; round++) {
      const { againAfterMs = 0 } = await lookUp();
      waits.push(againAfterMs);
      events.clock.advance(againAfterMs);
    }
    assert.deepEqual(waits, [2_000, 2_000, 2_000, 3_000, 4_500, 6_750, 10_125, 15_187.5]);
  });

  it('is cached until the next lookup is due', async () => {
    const { events, lookUp, reasonOf } = setUp([{ reason: 'FailedCreate' }]);
    await lookUp();
    events.recorded = [];
    events.clock.advance(500);
    assert.deepEqual(await lookUp(), { againAfterMs: 1_500 });
    assert.equal(reasonOf(), 'FailedCreate');
    assert.equal(events.queries.length, 1);
    events.clock.advance(1_500);
    await lookUp();
    assert.equal(reasonOf(), undefined);
  });

  it('is forgotten when nothing is stuck', async () => {
    const { lookUp, reasonOf } = setUp([{ reason: 'FailedCreate' }]);
    await lookUp();
    await lookUp([]);
    assert.equal(reasonOf(), undefined);
  });

  it('is unknown if the API server does not respond, and is looked up again', async () => {
    const { events, lookUp, reasonOf } = setUp([{ reason: 'FailedCreate' }]);
    events.failure = { kind: 'unknown', why: 'no answer in time' };
    assert.deepEqual(await lookUp(), { againAfterMs: 2_000 });
    assert.equal(reasonOf(), undefined);
    events.failure = undefined;
    events.clock.advance(2_000);
    await lookUp();
    assert.equal(reasonOf(), 'FailedCreate');
  });
});

function named(cluster: AnObservedCluster): readonly string[] {
  return findStuckObjects(cluster.observed).stuck.map(({ name }) => name);
}

describe('stuck objects, whose Events are read,', () => {
  it('do not exist in a running cluster', () => {
    assert.deepEqual(named(anObservedCluster(3)), []);
  });

  it('include Pods in which etcd is still not running after the startup time', () => {
    const hanging = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false });
    assert.deepEqual(named(hanging), ['demo-1']);
    assert.deepEqual(named(hanging.pod(1, { createdAtMs: NOW_MS - 1_000 })), [], 'the Pod was just created');
    assert.deepEqual(named(hanging.pod(1, { deleting: true })), [], 'the Pod is terminating');
  });

  it('are checked again when the newest Pod should have started, and not at all if every Pod is running', () => {
    const young = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false, createdAtMs: NOW_MS - 1_000 });
    assert.equal(findStuckObjects(young.observed).nextAtMs, NOW_MS + 4_001);
    assert.equal(findStuckObjects(anObservedCluster(3).observed).nextAtMs, undefined);
  });

  it('include Pods with a warning until they start, or else each lookup would clear the previous result', () => {
    const problem = { reason: 'FailedMount', message: 'not yet', warned: true } as const;
    const warned = anObservedCluster(3).pod(1, { etcdRuns: false, ready: false, problem });
    assert.deepEqual(named(warned), ['demo-1']);
    assert.deepEqual(named(warned.pod(1, { etcdRuns: true })), []);
  });

  it('exclude Pods whose status already shows the problem', () => {
    assert.deepEqual(named(anObservedCluster(3).stuck(1, 'ErrImagePull')), []);
  });

  it('include the first unbound PVC, as long as its Pod needs it', () => {
    const waiting = anObservedCluster(3).unbound(1, 2).stuck(1, 'Unschedulable').stuck(2, 'Unschedulable');
    assert.deepEqual(named(waiting), ['data-demo-1']);
    assert.deepEqual(named(waiting.set({ replicas: 1 })), [], 'no Pod needs the PVC');
    assert.deepEqual(named(anObservedCluster(3).unbound(1)), [], 'the Pod is running');
  });

  it('include a StatefulSet with missing Pods', () => {
    assert.deepEqual(named(anObservedCluster(3).withoutPod(2)), ['StatefulSet demo']);
    assert.deepEqual(named(anObservedCluster(3).withoutPod(2).set({ deleting: true })), []);
  });
});

describe('a warning about the StatefulSet', () => {
  const quota = { reason: 'FailedCreate', message: 'exceeded quota: few' };

  it('explains why no Pod is created', () => {
    const cluster = anObservedCluster(3).withSpec({ size: 5 }).set({ replicas: 5, problem: quota });
    assert.equal(cluster.condition('Progressing'), 'False FailedCreate');
    assert.match(cluster.status.message ?? '', /exceeded quota: few/);
  });

  it('is ignored once all Pods exist', () => {
    assert.equal(anObservedCluster(3).set({ problem: quota }).condition('Progressing'), 'False Settled');
  });
});
