import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  createWorkQueue,
  type Priority,
  type QueueNotification,
  type WorkQueue,
  type WorkQueueOptions,
  type WorkResult,
} from '../../../../src/adapters/controller-runtime/queue/work-queue.ts';
import { systemClock } from '../../../../src/runtime/clock.ts';

/** One run of the work, which lasts until the test ends it. */
type Run = {
  readonly key: string;
  readonly signal: AbortSignal;
  readonly end: (result?: WorkResult) => void;
  readonly fail: (error: Error) => void;
};

type Fixture = {
  readonly queue: WorkQueue;
  /** Waits for the next run to start, and returns it. */
  readonly begun: () => Promise<Run>;
  /** Returns the keys of the runs that have started but that the test has not taken yet. */
  readonly untakenKeys: () => readonly string[];
  readonly notifications: readonly QueueNotification[];
  readonly stop: AbortController;
  readonly ended: Promise<void>;
};

const DONE: WorkResult = { kind: 'done' };

function aFixture(t: TestContext, options: Partial<WorkQueueOptions> = {}): Fixture {
  const untaken: Run[] = [];
  const takers: ((run: Run) => void)[] = [];
  const notifications: QueueNotification[] = [];
  const queue = createWorkQueue({
    workers: 2,
    clock: systemClock,
    random: () => 0.5,
    backOff: { baseMs: 4, capMs: 16 },
    onNotification: (each) => notifications.push(each),
    work: (key, signal) => {
      const result = Promise.withResolvers<WorkResult>();
      const run: Run = { key, signal, end: (how = DONE) => result.resolve(how), fail: result.reject };
      const taker = takers.shift();
      if (taker === undefined) {
        untaken.push(run);
      } else {
        taker(run);
      }
      return result.promise;
    },
    ...options,
  });
  const stop = new AbortController();
  const ended = queue.run(stop.signal);
  t.after(() => stop.abort());
  return {
    queue,
    notifications,
    stop,
    ended,
    untakenKeys: () => untaken.map(({ key }) => key),
    begun: () => {
      const run = untaken.shift();
      return run === undefined ? new Promise((resolve) => takers.push(resolve)) : Promise.resolve(run);
    },
  };
}

describe('a work queue', () => {
  it('processes keys in order of arrival, without duplicates, with one key per worker', async (t) => {
    const { queue, begun, untakenKeys } = aFixture(t);
    for (const key of ['a', 'b', 'c', 'd', 'c', 'd']) {
      queue.add(key);
    }
    assert.deepEqual(untakenKeys(), ['a', 'b']);
    assert.equal(queue.depth(), 2);
    (await begun()).end();
    (await begun()).end();
    const [third, fourth] = [await begun(), await begun()];
    assert.deepEqual([third.key, fourth.key, queue.depth()], ['c', 'd', 0]);
  });

  it('takes urgent keys first and routine keys last, but regularly takes the oldest key', async (t) => {
    const priorities = new Map<string, Priority>([
      ['old', 'routine'],
      ['late', 'routine'],
    ]);
    const { queue, begun } = aFixture(t, {
      workers: 1,
      priorityOf: (key) => priorities.get(key) ?? 'normal',
    });
    for (const key of ['busy', 'old', ...'abcdefg', 'late']) {
      queue.add(key);
    }
    priorities.set('late', 'urgent');
    queue.add('late');
    const order: string[] = [];
    while (order.length < 10) {
      const run = await begun();
      order.push(run.key);
      run.end();
    }
    assert.deepEqual(order, ['busy', 'late', ...'abcde', 'old', ...'fg']);
  });

  it('never processes a key concurrently, and processes it once more if it was added meanwhile', async (t) => {
    const { queue, begun, untakenKeys } = aFixture(t);
    queue.add('a');
    const first = await begun();
    queue.add('a');
    queue.add('a');
    assert.deepEqual(untakenKeys(), []);
    first.end();
    const second = await begun();
    second.end();
    queue.add('b');
    assert.equal((await begun()).key, 'b', 'no third run');
  });

  it('starts on run, with the keys that were added before', async (t) => {
    const keys: string[] = [];
    const { promise, resolve } = Promise.withResolvers<void>();
    const queue = createWorkQueue({
      workers: 1,
      clock: systemClock,
      random: () => 0.5,
      work: async (key) => {
        keys.push(key);
        resolve();
        return DONE;
      },
    });
    queue.add('a');
    assert.deepEqual(keys, []);
    const stop = new AbortController();
    t.after(() => stop.abort());
    void queue.run(stop.signal);
    await promise;
    assert.deepEqual(keys, ['a']);
  });

  it('lets the event loop run between keys whose work needs no I/O', async (t) => {
    let processed = 0;
    const { queue } = aFixture(t, {
      work: async () => {
        processed += 1;
        return DONE;
      },
    });
    const turn = new Promise((resolve) => setImmediate(() => resolve(processed)));
    for (let key = 0; key < 100; key++) {
      queue.add(String(key));
    }
    assert.equal(await turn, 2, 'one key for each worker');
  });

  it('on shutdown, cancels and awaits the running work, and starts nothing new', async (t) => {
    const { queue, begun, untakenKeys, stop, ended } = aFixture(t, { workers: 1 });
    queue.add('a');
    queue.add('b');
    queue.addAfter('c', 1);
    const run = await begun();
    stop.abort();
    assert.equal(run.signal.aborted, true);
    let isOver = false;
    const over = ended.then(() => {
      isOver = true;
    });
    await Promise.resolve();
    assert.equal(isOver, false);
    run.end({ kind: 'again', afterMs: 1 });
    await over;
    assert.deepEqual(untakenKeys(), []);
    assert.deepEqual([queue.add('d'), queue.addAfter('e', 1), queue.depth()], [false, false, 0]);
  });
});

describe('a work queue’s delays', () => {
  it('result in one run, at the earliest requested time', async (t) => {
    const { queue, begun, untakenKeys } = aFixture(t);
    queue.addAfter('a', 3_600_000);
    queue.addAfter('a', 1);
    queue.addAfter('a', 3_600_000);
    const run = await begun();
    run.end();
    queue.add('b');
    await begun();
    assert.deepEqual(untakenKeys(), []);
  });

  it('are canceled by an earlier run', async (t) => {
    const { queue, begun, untakenKeys } = aFixture(t);
    queue.addAfter('a', 5);
    queue.add('a');
    (await begun()).end();
    queue.addAfter('b', 10);
    assert.equal((await begun()).key, 'b');
    assert.deepEqual(untakenKeys(), []);
  });

  it('can be requested by the work itself', async (t) => {
    const { queue, begun } = aFixture(t);
    queue.add('a');
    (await begun()).end({ kind: 'again', afterMs: 1 });
    assert.equal((await begun()).key, 'a');
  });

  it('of zero add the key immediately', async (t) => {
    const { queue, untakenKeys } = aFixture(t);
    queue.addAfter('a', 0);
    assert.deepEqual(untakenKeys(), ['a']);
  });
});

describe('work queue failures and limits', () => {
  const retries = (notifications: readonly QueueNotification[]) =>
    notifications.flatMap((each) => (each.kind === 'finished' ? [each.retryInMs] : []));

  it('retries work that failed or threw, with a growing backoff', async (t) => {
    const { queue, begun, notifications } = aFixture(t);
    queue.add('a');
    (await begun()).fail(new Error('a bug'));
    (await begun()).end({ kind: 'failed', why: 'no quorum' });
    (await begun()).fail(new Error('a bug'));
    (await begun()).fail(new Error('a bug'));
    (await begun()).end();
    queue.add('a');
    (await begun()).fail(new Error('a bug'));
    await begun();
    assert.deepEqual(retries(notifications), [3, 6, 12, 12, undefined, 3]);
    const failed = notifications.filter((each) => each.kind === 'finished' && each.result === 'failed');
    assert.partialDeepStrictEqual(failed, [{ key: 'a', error: 'no quorum' }]);
  });

  it('does not let a failing key block other keys', async (t) => {
    const { queue, begun } = aFixture(t, { workers: 1, backOff: { baseMs: 3_600_000, capMs: 3_600_000 } });
    queue.add('a');
    queue.add('b');
    (await begun()).fail(new Error('a bug'));
    assert.equal((await begun()).key, 'b');
  });

  it('frees the worker of a key that times out, and still never processes that key concurrently', async (t) => {
    const { queue, begun, notifications, untakenKeys } = aFixture(t, { workers: 1, workMsMax: 20 });
    queue.add('stuck');
    const stuck = await begun();
    queue.add('b');
    const other = await begun();
    assert.equal(other.key, 'b');
    assert.equal(stuck.signal.aborted, true);
    assert.ok(notifications.some((each) => each.kind === 'overdue' && each.key === 'stuck'));
    queue.add('stuck');
    other.end();
    queue.add('c');
    assert.equal((await begun()).key, 'c');
    assert.deepEqual(untakenKeys(), []);
    stuck.end();
    assert.equal(queue.depth(), 0);
  });

  it('drops and reports keys beyond its capacity', async (t) => {
    const { queue, notifications } = aFixture(t, { workers: 1, keysMax: 2 });
    const added = [queue.add('a'), queue.add('b'), queue.addAfter('c', 3_600_000), queue.add('d')];
    assert.deepEqual(added, [true, true, true, false]);
    assert.deepEqual(
      notifications.filter((each) => each.kind === 'dropped'),
      [{ kind: 'dropped', key: 'd' }],
    );
    assert.equal(queue.add('c'), true, 'a key that is already waiting needs no capacity');
  });

  it('measures the wait time and the work duration', async (t) => {
    const { queue, begun, notifications } = aFixture(t, { workers: 1 });
    queue.add('a');
    queue.add('b');
    (await begun()).end();
    await begun();
    const waited = notifications.flatMap((each) => (each.kind === 'started' ? [each.waitedMs] : []));
    assert.ok(waited.length === 2 && waited.every((ms) => ms >= 0));
    const [finished] = notifications.filter((each) => each.kind === 'finished');
    assert.ok(finished !== undefined && finished.durationMs >= 0);
  });
});
