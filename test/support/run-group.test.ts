/** The runner of test groups never reports success for a step that did not finish. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { runGroup } from '../../scripts/test-groups/run-group.ts';
import { summaryOf, testListOf } from '../../scripts/test-groups/summary.ts';
import { type Step, selectingVariablesIn } from '../../scripts/test-groups/test-group.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';

const node = (source: string): Step => ({ command: [process.execPath, '--eval', source] });

async function run(steps: readonly Step[], budgetMinutes = 5) {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'test-group-'));
  const group = { name: 'sample', description: '', budgetMinutes, steps };
  const signal = new AbortController().signal;
  const results = await runGroup(group, {
    environment: {},
    directory: directory.path,
    signal,
    onStep: () => {},
  });
  return { results, summary: summaryOf([{ group, steps: results }]) };
}

describe('a test group', () => {
  it('reports a failed step and still runs the next one', async () => {
    const { results } = await run([node('process.exit(3)'), node('process.exit(4)'), node('')]);
    assert.deepEqual(
      results.map(({ problems }) => problems.map((problem) => /\bcode (\d+)/.exec(problem)?.[1])),
      [['3'], ['4'], []],
    );
  });

  it('fails the running step and all later steps when time runs out, even if the step exits with 0', async () => {
    const endless = node("process.on('SIGTERM', () => process.exit(0)); setInterval(() => {}, 1000)");
    const { results, summary } = await run([endless, node('')], 0.01);
    assert.deepEqual(
      results.map(({ problems }) => problems.length),
      [1, 1],
    );
    for (const { problems } of results) {
      assert.match(problems.join(), /\bsample\b.*\b0\.02 minutes/);
    }
    assert.match(summary, /^FAILED sample: .*\b0\.02 minutes/m);
  });

  it('names the suites that did not run without a cluster in its closing lines', async () => {
    const { summary } = await run([{ suite: 'e2e', files: ['creating'] }]);
    assert.match(summary, /NOT RUN sample: e2e: .*KUBECONFIG.*\n$/);
  });

  it('fails if a listed title matches no test', async () => {
    const { results } = await run([
      { suite: 'simulation', files: ['simulation'], titles: ['renamed (a|b)'] },
    ]);
    const problems = results[0]?.problems ?? [];
    assert.equal(problems.length, 1);
    assert.match(problems.join(), /"renamed \(a\|b\)".*test\/test-groups\.ts/);
  });

  it('lists the same tests regardless of their order and duration', () => {
    const record = (name: string, seconds: number) =>
      ({ file: 'a', name, verdict: 'passed', seconds }) as const;
    const listOf = (...records: ReturnType<typeof record>[]) =>
      testListOf([{ step: { suite: 'unit' }, seconds: 0, problems: [], records }]);
    assert.equal(listOf(record('x', 1), record('y', 2)), 'unit\ta\tx\nunit\ta\ty\n');
    assert.equal(listOf(record('y', 3), record('x', 4)), 'unit\ta\tx\nunit\ta\ty\n');
  });

  it('does not take seeds or the selection of tests from the environment', () => {
    const selecting = [
      'QUORATE_TEST_ETCD',
      'QUORATE_TEST_SEED',
      'QUORATE_KILL_SEED',
      'SIM_STEPS',
      'HISTORY_SEED',
    ];
    const names = [...selecting, 'KUBECONFIG', 'QUORATE_E2E_KUBECTL'];
    assert.deepEqual(selectingVariablesIn(Object.fromEntries(names.map((name) => [name, '1']))), selecting);
  });

  it('rejects an unknown name and lists the valid ones', () => {
    const script = join(import.meta.dirname, '..', '..', 'scripts', 'run-test-groups.ts');
    const { status, stderr } = spawnSync(process.execPath, [script, 'nope'], { encoding: 'utf8' });
    assert.equal(status, 2);
    assert.match(stderr, /"nope".*\n {2}core /);
  });
});

it('a test cannot build a tool that was not prepared for it', async () => {
  await assert.rejects(ensureGoTool(HELM, { QUORATE_TEST_TOOLS: 'promtool' }), /test-tools\.ts/);
});
