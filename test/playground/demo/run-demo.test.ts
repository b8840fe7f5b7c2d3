/** Runs complete demos in this process, with a real agent and a real etcd. */
import assert from 'node:assert/strict';
import { type TestContext, test } from 'node:test';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../../src/model/etcd-version.ts';
import { startDemoBackup } from '../../../src/playground/commands/run-demo-command.ts';
import { type DashboardState, renderDemoDashboard } from '../../../src/playground/demo/dashboard.ts';
import { type DemoStep, parseSteps } from '../../../src/playground/demo/demo-steps.ts';
import { type DemoView, plainView } from '../../../src/playground/demo/demo-view.ts';
import { type DemoOptions, runDemo } from '../../../src/playground/demo/run-demo.ts';
import {
  type EtcdBinaries,
  installDeps,
  isInstallProblem,
} from '../../../src/playground/install/etcd-binaries.ts';
import { findEtcd } from '../../../src/playground/install/find-etcd.ts';
import { noPaint } from '../../../src/runtime/terminal/text-colors.ts';
import { temporaryFolder } from '../../support/local-cluster-fixture.ts';
import { AGENT_ENTRY } from '../../support/run-program.ts';

async function etcdFor(t: TestContext): Promise<EtcdBinaries> {
  const version = parseEtcdVersion(DEFAULT_ETCD_VERSION);
  assert.ok(version !== undefined);
  const found = await findEtcd(
    version,
    installDeps(process.env, () => undefined),
    t.signal,
  );
  assert.ok(!isInstallProblem(found), isInstallProblem(found) ? found.message : '');
  return found;
}

function steps(text: string): readonly DemoStep[] {
  const parsed = parseSteps(text);
  assert.ok(!('invalid' in parsed));
  return parsed;
}

function options(t: TestContext, list: string): DemoOptions {
  return {
    folder: temporaryFolder(t),
    size: 1,
    etcdVersion: DEFAULT_ETCD_VERSION,
    steps: steps(list),
    seed: 11,
    settle: false,
    keep: false,
  };
}

async function depsFor(
  t: TestContext,
  { folder }: DemoOptions,
  view: DemoView,
): Promise<Parameters<typeof runDemo>[1]> {
  const etcd = await etcdFor(t);
  const version = parseEtcdVersion(etcd.version);
  assert.ok(version !== undefined);
  return {
    etcdPath: etcd.etcd,
    agentEntry: [AGENT_ENTRY],
    environment: process.env,
    startBackup: () => startDemoBackup(folder, version, etcd),
    recover: () => Promise.reject(new Error('unexpected recovery')),
    view,
  };
}

test('a single-member demo loses no writes, even if it ends hibernated', async (t) => {
  const lines: string[] = [];
  const plain = plainView((line) => lines.push(line), Date.now());
  let dashboard: (() => DashboardState) | undefined;
  const view: DemoView = {
    ...plain,
    start: (state) => {
      dashboard = state;
    },
  };
  const demo = options(t, 'form,kill:leader,hibernate');
  const report = await runDemo(demo, await depsFor(t, demo, view), t.signal);
  assert.deepEqual(report.problems, []);
  assert.deepEqual(
    report.steps.map((step) => [step.step, step.voters, step.writerPaused, step.memberCalls]),
    [
      ['form', 1, false, 0],
      ['kill:leader', 1, false, 0],
      ['hibernate', 0, true, 0],
    ],
  );
  assert.equal(report.lost, 0);
  assert.equal(report.clusterIds.length, 1);
  assert.equal(report.clusterIds[0], report.steps[2]?.clusterId);
  assert.ok(report.acknowledged > 0);
  assert.match(lines.join(''), / demo +hibernate took \d+\.\d\d s, longest write gap /);
  assert.match(lines.join(''), / demo-0 +etcd .*SIGKILL\n/);
  const shown = dashboard?.();
  assert.ok(shown !== undefined);
  assert.equal(shown.clusterId, report.clusterIds[0]);
  assert.match(
    renderDemoDashboard(shown, { columns: 100, rows: 30 }, noPaint).join('\n'),
    /✓ form .*✓ hibernate/,
  );
});

test('a restore brings back the deleted keys, under a new cluster ID', async (t) => {
  const lines: string[] = [];
  const demo = options(t, 'form,backup,delete,restore');
  const view = plainView((line) => lines.push(line), Date.now());
  const report = await runDemo(demo, await depsFor(t, demo, view), t.signal);
  assert.deepEqual(report.problems, [], lines.join(''));
  assert.deepEqual([report.lost, report.hashkvEqual, report.clusterIds.length], [0, true, 2]);
  const [form, backup, deletion, restore] = report.steps;
  assert.equal(deletion?.clusterId, form?.clusterId);
  assert.notEqual(restore?.clusterId, form?.clusterId);
  assert.match(backup?.result ?? '', /revision \d+.*archived/);
  const [, deleted, at] = /deleted (\d+) keys at revision (\d+)/.exec(deletion?.result ?? '') ?? [];
  const [, back, returned, undone] =
    /revision (\d+) with \d+ keys\D+(\d+) had been deleted; (\d+) later/.exec(restore?.result ?? '') ?? [];
  assert.equal(Number(back), Number(at) - 1);
  // The deleted keys can include an unacknowledged write, which is not counted as restored.
  assert.ok(Number(returned) > 0 && Number(returned) <= Number(deleted));
  assert.equal(report.givenUp, Number(undone));
});

test('an interrupted demo leaves no process behind', async (t) => {
  const stop = new AbortController();
  const pids: string[] = [];
  const view = plainView((line) => {
    pids.push(...[...line.matchAll(/\(process (\d+)\)/g)].flatMap((match) => match[1] ?? []));
    if (pids.length === 2) {
      stop.abort(new Error('Ctrl-C'));
    }
  }, Date.now());
  const demo = options(t, 'form');
  const running = runDemo(demo, await depsFor(t, demo, view), stop.signal);
  await assert.rejects(running, /Ctrl-C/);
  assert.ok(pids.length >= 2);
  for (const pid of pids) {
    assert.throws(() => process.kill(Number(pid), 0), { code: 'ESRCH' });
  }
});
