import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import { setImmediate as settled } from 'node:timers/promises';
import type {
  EventDetails,
  EventSubject,
} from '../../../../src/adapters/controller-runtime/events/build-event-object.ts';
import {
  type Bucket,
  createEventRecorder,
  type EventRecorder,
  RECORDER_RULES,
  type RecorderNotification,
  type RecorderRules,
  takeToken,
} from '../../../../src/adapters/controller-runtime/events/event-recorder.ts';
import fc from '../../../support/fast-check.ts';
import { aManualClock, type ManualClock } from '../../../support/manual-clock.ts';
import { type FakeRecords, fakeRecords } from '../election/fake-records.ts';

const SUBJECT: EventSubject = {
  apiVersion: 'etcd.etcd.io/v1',
  kind: 'EtcdCluster',
  namespace: 'ns',
  name: 'main',
  uid: 'uid-main',
};
const HELD: EventDetails = { type: 'Warning', reason: 'ScalingHeld', message: 'main-1 is unhealthy' };

type Fixture = {
  readonly recorder: EventRecorder;
  readonly events: FakeRecords;
  readonly clock: ManualClock;
  readonly notifications: readonly RecorderNotification[];
  readonly stop: AbortController;
  readonly ended: Promise<void>;
  /** Returns the stored Events. */
  readonly written: () => readonly { readonly reason: unknown; readonly count: unknown }[];
  /** Waits until `count` writes have finished, successfully or not. */
  readonly ends: (count: number) => Promise<void>;
};

function aFixture(t: TestContext, rules: Partial<RecorderRules> = {}): Fixture {
  const [events, clock, stop] = [fakeRecords(), aManualClock(), new AbortController()];
  const notifications: RecorderNotification[] = [];
  let draws = 0;
  const recorder = createEventRecorder({
    events,
    source: { component: 'quorate-operator', instance: 'pod-1' },
    clock,
    random: () => {
      draws += 1;
      return draws / 1_000;
    },
    onNotification: (each) => notifications.push(each),
    rules: { ...RECORDER_RULES, backOff: { baseMs: 1, capMs: 2 }, ...rules },
  });
  const ended = recorder.run(stop.signal);
  t.after(async () => {
    stop.abort();
    events.mode = 'healthy';
    await ended;
  });
  const names = (): string[] => [...new Set(events.calls.map((call) => call.split(' ')[1] ?? ''))];
  return {
    recorder,
    events,
    clock,
    notifications,
    stop,
    ended,
    written: () =>
      names().flatMap((name) => {
        const event = events.get(name);
        return event === undefined ? [] : [{ reason: event['reason'], count: event['count'] }];
      }),
    ends: async (count) => {
      while (notifications.filter((each) => each.kind !== 'withheld').length < count) {
        await settled();
      }
    },
  };
}

const eventOf = (reason: string): EventDetails => ({ type: 'Normal', reason, message: 'something happened' });

describe('the event recorder', () => {
  it('writes the fields that kubectl describe shows', async (t) => {
    const { recorder, events, ends, clock } = aFixture(t);
    recorder.record(SUBJECT, HELD);
    await ends(1);
    const name = events.calls[0]?.split(' ')[1] ?? '';
    assert.match(name, /^main\.[0-9a-f]+$/);
    const { metadata, ...rest } = events.get(name) ?? { metadata: undefined };
    assert.equal(metadata?.namespace, 'ns');
    assert.deepEqual(rest, {
      kind: 'Event',
      involvedObject: SUBJECT,
      ...HELD,
      source: { component: 'quorate-operator' },
      reportingComponent: 'quorate-operator',
      reportingInstance: 'pod-1',
      firstTimestamp: clock.timestamp(),
      lastTimestamp: clock.timestamp(),
      count: 1,
    });
  });

  it('counts a repetition within the window in the same Event', async (t) => {
    const { recorder, events, ends, clock, written } = aFixture(t);
    recorder.record(SUBJECT, HELD);
    await ends(1);
    clock.advance(500_000);
    recorder.record(SUBJECT, HELD);
    await ends(2);
    assert.deepEqual(written(), [{ reason: 'ScalingHeld', count: 2 }]);
    const event = events.get(events.calls[0]?.split(' ')[1] ?? '');
    assert.notEqual(event?.['firstTimestamp'], event?.['lastTimestamp']);

    clock.advance(600_000);
    recorder.record(SUBJECT, HELD);
    recorder.record(SUBJECT, eventOf('Scaled'));
    recorder.record({ ...SUBJECT, uid: 'another' }, HELD);
    await ends(5);
    assert.deepEqual(
      written().map(({ count }) => count),
      [2, 1, 1, 1],
    );
  });

  it('coalesces queued repetitions into one write', async (t) => {
    const { recorder, events, ends, written } = aFixture(t);
    for (let time = 0; time < 50; time++) {
      recorder.record(SUBJECT, HELD);
    }
    await ends(1);
    assert.deepEqual(written(), [{ reason: 'ScalingHeld', count: 50 }]);
    assert.equal(events.calls.length, 1);
  });

  it('truncates names and messages that Kubernetes would reject as too long', async (t) => {
    const { recorder, events, ends } = aFixture(t);
    recorder.record({ ...SUBJECT, name: 'n'.repeat(253) }, { ...HELD, message: 'm'.repeat(5_000) });
    await ends(1);
    const name = events.calls[0]?.split(' ')[1] ?? '';
    assert.ok(name.length <= 253);
    assert.equal(String(events.get(name)?.['message']).length, 1_024);
  });

  it('writes Events about cluster-scoped objects to the default namespace', async (t) => {
    const { recorder, events, ends } = aFixture(t);
    recorder.record({ ...SUBJECT, namespace: undefined }, HELD);
    await ends(1);
    assert.equal(events.get(events.calls[0]?.split(' ')[1] ?? '')?.metadata.namespace, 'default');
  });
});

describe('event recorder limits and failures', () => {
  it('rate-limits each object, and still counts the skipped Events', async (t) => {
    const { recorder, events, ends, clock, notifications, written } = aFixture(t, {
      bucket: { tokens: 3, refillMs: 1_000 },
    });
    for (const reason of ['A', 'B', 'C', 'D', 'D']) {
      recorder.record(SUBJECT, eventOf(reason));
    }
    recorder.record({ ...SUBJECT, uid: 'another' }, HELD);
    await ends(4);
    assert.equal(events.calls.length, 4);
    assert.deepEqual(
      notifications.filter((each) => each.kind === 'withheld'),
      Array(2).fill({ kind: 'withheld', why: 'too-many' }),
    );
    clock.advance(1_000);
    recorder.record(SUBJECT, eventOf('D'));
    await ends(5);
    assert.deepEqual(written().at(-1), { reason: 'D', count: 3 });
  });

  it('limits the number of queued Events', (t) => {
    const { recorder, notifications } = aFixture(t, { pendingMax: 2 });
    for (const reason of ['A', 'B', 'C']) {
      recorder.record(SUBJECT, eventOf(reason));
    }
    assert.deepEqual(notifications, [{ kind: 'withheld', why: 'no-room' }]);
  });

  it('limits the number of cached Events', async (t) => {
    const { recorder, ends, written } = aFixture(t, { tallyMax: 2 });
    for (const reason of ['A', 'B', 'C', 'A']) {
      recorder.record(SUBJECT, eventOf(reason));
      await settled();
    }
    await ends(4);
    assert.deepEqual(
      written().map(({ count }) => count),
      [1, 1, 1, 1],
    );
  });

  it('retries after a lost response, without creating a duplicate', async (t) => {
    const { recorder, events, ends, written } = aFixture(t);
    events.mode = 'lost-response-once';
    recorder.record(SUBJECT, HELD);
    await ends(1);
    assert.deepEqual(
      events.calls.map((call) => call.split(' ')[0]),
      ['create', 'create', 'update'],
    );
    assert.deepEqual(written(), [{ reason: 'ScalingHeld', count: 1 }]);
  });

  it('drops an Event after a few attempts, or immediately if it is rejected, and continues', async (t) => {
    const { recorder, events, ends, notifications, written } = aFixture(t);
    events.mode = { kind: 'unknown', why: 'connection refused' };
    recorder.record(SUBJECT, eventOf('A'));
    await ends(1);
    assert.equal(events.calls.length, 4);
    events.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'being terminated' };
    recorder.record(SUBJECT, eventOf('B'));
    await ends(2);
    assert.equal(events.calls.length, 5);
    assert.deepEqual(notifications, [
      { kind: 'lost', why: 'connection refused' },
      { kind: 'lost', why: 'being terminated (403 Forbidden)' },
    ]);
    events.mode = 'healthy';
    recorder.record(SUBJECT, eventOf('A'));
    await ends(3);
    assert.deepEqual(written(), [{ reason: 'A', count: 2 }]);
  });

  it('retries an Event after a request timeout', async (t) => {
    const { recorder, events, ends } = aFixture(t);
    events.mode = { kind: 'refused', status: 408, reason: 'Timeout', message: 'too slow' };
    recorder.record(SUBJECT, HELD);
    await ends(1);
    assert.equal(events.calls.length, 4);
  });

  it('re-creates an Event that has expired', async (t) => {
    const { recorder, events, ends, written } = aFixture(t);
    recorder.record(SUBJECT, HELD);
    await ends(1);
    events.put(events.calls[0]?.split(' ')[1] ?? '', undefined);
    recorder.record(SUBJECT, HELD);
    await ends(2);
    assert.deepEqual(written(), [{ reason: 'ScalingHeld', count: 2 }]);
  });

  it('flushes queued Events for up to a second at shutdown', async (t) => {
    const { recorder, events, stop, ended, written } = aFixture(t);
    recorder.record(SUBJECT, HELD);
    stop.abort();
    await ended;
    assert.deepEqual(written(), [{ reason: 'ScalingHeld', count: 1 }]);

    const hanging = aFixture(t);
    hanging.events.mode = 'hanging';
    hanging.recorder.record(SUBJECT, HELD);
    hanging.stop.abort();
    await hanging.ended;
    assert.equal(events.calls.length, 1);
  });
});

const RULE = { tokens: 3, refillMs: 100 };

describe('takeToken', () => {
  it('allows a burst, and then one request for each refill', () => {
    let bucket: Bucket | undefined;
    const taken = [0, 0, 0, 0, 50, 100, 150, 200].map((nowMs) => {
      const next = takeToken(RULE, bucket, nowMs);
      bucket = next ?? bucket;
      return next !== undefined;
    });
    assert.deepEqual(taken, [true, true, true, false, false, true, false, true]);
  });

  it('never exceeds its capacity, however long it was idle', () => {
    const bucket = takeToken(RULE, { tokens: 0, atMs: 0 }, 1_000_000);
    assert.deepEqual(bucket, { tokens: 2, atMs: 1_000_000 });
  });

  it('never allows more than the burst plus the refilled tokens', () => {
    fc.assert(
      fc.property(fc.array(fc.nat(200), { maxLength: 100 }), (steps) => {
        let nowMs = 0;
        let bucket: Bucket | undefined;
        let passed = 0;
        for (const step of steps) {
          nowMs += step;
          const next = takeToken(RULE, bucket, nowMs);
          passed += next === undefined ? 0 : 1;
          bucket = next ?? bucket;
        }
        assert.ok(passed <= RULE.tokens + nowMs / RULE.refillMs + 1e-6);
      }),
    );
  });
});
