import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { createRandom } from '../../../src/playground/demo/random.ts';
import { runStep, type StepDeps } from '../../../src/playground/demo/run-step.ts';
import {
  aDemoCluster,
  aHappyWriter,
  aServingWatch,
  bringUp,
  type DemoCluster,
  ledBy,
} from '../../support/demo-cluster-fixture.ts';

type Fixture = {
  readonly deps: StepDeps;
  readonly cluster: DemoCluster;
  readonly chosen: readonly number[];
};

/** Sets up three members with the given `leader`. `on` can react to each action on the cluster. */
function createFixture(
  leader: number,
  on: (action: string, fixture: Fixture) => void = () => undefined,
): Fixture {
  const watch = aServingWatch(3);
  const cluster = aDemoCluster(3, { on: (action) => on(action, fixture) });
  const chosen: number[] = [];
  const deps: StepDeps = {
    cluster,
    watch,
    writer: aHappyWriter(watch).writer,
    maintenance: ledBy(() => leader),
    random: createRandom(1),
    waitUntilHealthy: async () => undefined,
    onChosen: (ordinal) => chosen.push(ordinal),
  };
  const fixture: Fixture = { deps, cluster, chosen };
  return fixture;
}

const KILLED = { code: null, signal: 'SIGKILL' } as const;

test('a kill step waits until the process has exited', async (t) => {
  const fixture = createFixture(1, (action, { deps }) => {
    assert.equal(action, 'kill 1 etcd SIGKILL');
    const podUid = deps.watch.states.get(1)?.podUid ?? '';
    setImmediate(() =>
      deps.watch.recordEvent({
        ordinal: 1,
        podUid,
        kind: 'container-exited',
        container: 'etcd',
        pid: 201,
        exit: KILLED,
        atMs: 0,
      }),
    );
  });
  await runStep({ kind: 'kill', container: 'etcd', who: 'leader', text: '' }, fixture.deps, t.signal);
  assert.equal(fixture.deps.watch.states.get(1)?.etcdPid, null);
  assert.deepEqual(fixture.chosen, [1]);
});

test('a follower is never the leader', async (t) => {
  for (const leader of [0, 1, 2]) {
    const fixture = createFixture(leader);
    await runStep({ kind: 'wipe', who: 'follower', text: '' }, fixture.deps, t.signal);
    assert.notEqual(fixture.chosen[0], leader);
    assert.deepEqual(fixture.cluster.done, [`wipe ${fixture.chosen[0]}`]);
  }
});

test('changes nothing while there is no leader', async (t) => {
  const { deps, cluster } = createFixture(8);
  await assert.rejects(
    runStep({ kind: 'delete-pod', who: 'leader', text: '' }, deps, t.signal),
    /no member .*leader/,
  );
  assert.deepEqual(cluster.done, []);
});

test('a rolling restart goes from the highest ordinal down, the leader last, one at a time', async (t) => {
  const order: string[] = [];
  const fixture = createFixture(2, (action, { deps }) => {
    order.push(action);
    bringUp(deps.watch, Number(action.at(-1)));
  });
  const waitUntilHealthy = async (): Promise<void> => {
    order.push('healthy');
  };
  await runStep({ kind: 'roll', text: 'roll' }, { ...fixture.deps, waitUntilHealthy }, t.signal);
  assert.deepEqual(order, ['delete 1', 'healthy', 'delete 0', 'healthy', 'delete 2', 'healthy']);
});

test('pauses the writer before a scale to 0, and resumes it after a scale-up', async (t) => {
  const paused: boolean[] = [];
  const fixture = createFixture(0, (_, { deps }) => paused.push(deps.writer.isPaused));
  await runStep({ kind: 'form', text: 'form' }, fixture.deps, t.signal);
  await runStep({ kind: 'scale', replicas: 0, text: '' }, fixture.deps, t.signal);
  assert.equal(fixture.deps.writer.isPaused, true);
  await runStep({ kind: 'scale', replicas: 3, text: '' }, fixture.deps, t.signal);
  assert.equal(fixture.deps.writer.isPaused, false);
  assert.deepEqual(paused, [true, true]);
  assert.deepEqual(fixture.cluster.done, ['scale 0', 'scale 3']);
});

test('an aborted step does not wait for the operation that it started', async (t: TestContext) => {
  const { deps } = createFixture(0);
  const stop = new AbortController();
  const hanging: StepDeps = {
    ...deps,
    cluster: { ...deps.cluster, wipeVolume: () => new Promise<void>(() => setImmediate(() => stop.abort())) },
  };
  await assert.rejects(
    runStep({ kind: 'wipe', who: 0, text: '' }, hanging, AbortSignal.any([stop.signal, t.signal])),
    { name: 'AbortError' },
  );
});
