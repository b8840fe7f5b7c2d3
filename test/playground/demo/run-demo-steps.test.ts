import assert from 'node:assert/strict';
import { once } from 'node:events';
import { type TestContext, test } from 'node:test';
import type { DemoStep } from '../../../src/playground/demo/demo-steps.ts';
import { MembershipCallCount } from '../../../src/playground/demo/membership-call-count.ts';
import { createRandom } from '../../../src/playground/demo/random.ts';
import {
  type RunStepsDeps,
  runDemoSteps,
  StepDeadline,
  type StepProgress,
} from '../../../src/playground/demo/run-demo-steps.ts';
import {
  aDemoCluster,
  aHappyWriter,
  aServingWatch,
  ledBy,
  votersListed,
} from '../../support/demo-cluster-fixture.ts';

const FORM: DemoStep = { kind: 'form', text: 'form' };
const NOTHING: DemoStep = { kind: 'wait', seconds: 0, text: 'wait:0' };

type Fixture = {
  readonly deps: RunStepsDeps;
  readonly progress: readonly StepProgress[];
  readonly deadlines: readonly StepDeadline[];
};

/** Sets up a demo with `serving` serving members and a desired size of `desired`. */
function createFixture(t: TestContext, serving: number, desired: number): Fixture {
  const watch = aServingWatch(serving);
  const { writer, ledger } = aHappyWriter(watch);
  const stop = new AbortController();
  const running = writer.run(stop.signal);
  t.after(async () => {
    stop.abort();
    await running;
  });
  const progress: StepProgress[] = [];
  const deadlines: StepDeadline[] = [];
  const cluster = aDemoCluster(desired);
  const deps: RunStepsDeps = {
    cluster,
    watch,
    writer,
    ledger,
    members: votersListed(() => cluster.replicas()),
    maintenance: ledBy(() => 0),
    random: createRandom(1),
    backups: { run: async ({ text }) => `${text} is done` },
    calls: new MembershipCallCount(() => performance.now()),
    nowMs: () => performance.now(),
    demoStartedMs: performance.now() - 1_000,
    settle: false,
    afterStep: async () => undefined,
    onProgress: (_, each) => progress.push(each),
    onDeadline: (deadline) => deadlines.push(deadline),
  };
  return { deps, progress, deadlines };
}

test('a step ends when the cluster is fully healthy and has acknowledged a new write', async (t) => {
  const { deps, progress } = createFixture(t, 3, 3);
  const [form, nothing] = await runDemoSteps([FORM, NOTHING], deps, t.signal);
  assert.deepEqual(
    [form?.step, form?.voters, form?.clusterId, form?.problem, form?.writerPaused],
    ['form', 3, 'c1', null, false],
  );
  assert.ok((form?.seconds ?? 0) >= 1, 'the form step counts from when the cluster was requested');
  assert.ok((nothing?.seconds ?? 9) < 1);
  assert.ok(deps.ledger.acknowledged.total >= 2);
  assert.deepEqual(
    progress.map((each) => each.kind),
    ['running', 'done', 'running', 'done'],
  );
});

test('a step counts the membership calls that agents log while it runs', async (t) => {
  const { deps } = createFixture(t, 1, 1);
  const call = (name: string): void =>
    deps.calls.recordLogLine({ membershipCall: name, outcome: { kind: 'done' }, durationMs: 1 });
  call('MemberAdd');
  const counting: RunStepsDeps = {
    ...deps,
    onProgress: (index, { kind }) => {
      if (index === 1 && kind === 'running') {
        call('MemberAdd');
        call('MoveLeader');
      }
    },
  };
  const [form, nothing] = await runDemoSteps([FORM, NOTHING], counting, t.signal);
  assert.deepEqual([form?.memberCalls, form?.lastMemberCallSeconds], [0, null]);
  assert.deepEqual([nothing?.memberCalls, nothing?.memberCallsByKind], [2, { MemberAdd: 1, MoveLeader: 1 }]);
  assert.notEqual(nothing?.lastMemberCallSeconds, null);
});

test('a hibernated cluster counts as healthy without members, and keeps its cluster ID', async (t) => {
  const { deps } = createFixture(t, 1, 1);
  const { watch } = deps;
  const hibernating: RunStepsDeps = {
    ...deps,
    onProgress: (index, { kind }) => {
      const member = watch.states.get(0);
      if (index === 1 && kind === 'running' && member !== undefined) {
        watch.recordEvent({ ordinal: 0, podUid: member.podUid, kind: 'pod-gone', atMs: 0 });
      }
    },
  };
  const sleep: DemoStep = { kind: 'scale', replicas: 0, text: 'hibernate' };
  const [, slept] = await runDemoSteps([FORM, sleep], hibernating, t.signal);
  assert.deepEqual(
    [slept?.voters, slept?.clusterId, slept?.writerPaused, slept?.problem],
    [0, 'c1', true, null],
  );
});

test('a backup step reports its result', async (t) => {
  const { deps } = createFixture(t, 1, 1);
  const [form, backup] = await runDemoSteps([FORM, { kind: 'backup', text: 'backup' }], deps, t.signal);
  assert.deepEqual([form?.result, backup?.result], [null, 'backup is done']);
});

test('a step that times out ends the demo and reports the remaining problems', async (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const { deps, deadlines } = createFixture(t, 2, 3);
  const late: RunStepsDeps = {
    ...deps,
    onDeadline: (deadline) => {
      deps.onDeadline(deadline);
      deadline.extend(10_000);
      setImmediate(() => t.mock.timers.tick(70_001));
    },
  };
  const reports = await runDemoSteps([FORM, NOTHING], late, t.signal);
  assert.equal(deadlines.length, 1);
  assert.equal(reports.length, 1);
  assert.match(reports[0]?.problem ?? '', /^form: .* after 70 s: demo-2: .*Pod/);
  assert.equal(reports[0]?.backOffSeconds, 10);
});

test('an interrupted demo rejects with the abort reason', async (t) => {
  const { deps } = createFixture(t, 2, 3);
  const stop = new AbortController();
  const stopping: RunStepsDeps = {
    ...deps,
    onProgress: () => setImmediate(() => stop.abort(new Error('Ctrl-C'))),
  };
  await assert.rejects(runDemoSteps([FORM], stopping, stop.signal), /Ctrl-C/);
});

test('fires when its limit is reached', async () => {
  using deadline = new StepDeadline(1);
  await once(deadline.signal, 'abort');
  assert.equal(deadline.limitMs, 1);
});

test('an extension is added to the limit', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  using deadline = new StepDeadline(10_000);
  deadline.extend(20_000);
  t.mock.timers.tick(15_000);
  assert.equal(deadline.signal.aborted, false);
  assert.equal(deadline.limitMs, 30_000);
  t.mock.timers.tick(15_001);
  assert.equal(deadline.signal.aborted, true);
});

test('never fires after it is disposed of', (t) => {
  t.mock.timers.enable({ apis: ['setTimeout'] });
  const deadline = new StepDeadline(10);
  deadline[Symbol.dispose]();
  t.mock.timers.tick(20);
  assert.equal(deadline.signal.aborted, false);
});
