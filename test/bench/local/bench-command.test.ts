import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';

const MODULES = ['bench/local/bench-command', 'src/runtime/cli/usage-errors'].map(
  (name) => new URL(`../../../${name}.ts`, import.meta.url).href,
);
const SCRIPT = `
  const { benchCommand } = await import(${JSON.stringify(MODULES[0])});
  const { exitOnUsageErrors } = await import(${JSON.stringify(MODULES[1])});
  const command = benchCommand();
  exitOnUsageErrors(command);
  await command.parseAsync(process.argv.slice(1), { from: 'user' });`;

type Outcome = { readonly code: unknown; readonly stdout: string; readonly stderr: string };

/** Runs the command in a separate process. */
async function run(...args: readonly string[]): Promise<Outcome> {
  const child = spawn(process.execPath, ['--input-type=module', '-e', SCRIPT, '--', ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  return { code, stdout, stderr };
}

test('an invalid option exits with 2 and prints one line that explains the problem', async () => {
  const cases: readonly (readonly [args: readonly string[], expected: RegExp])[] = [
    [['--only', 'speed'], /^bench: .*--only.*"speed".*form, scale, /],
    [['--runs', '0'], /^bench: .*--runs.*\b1\b.*\b1000\b/],
    [['--etcd', '2.3.8'], /^bench: .*--etcd.*2\.3\.8.*3\.6\.x/],
    [['--json', '/nowhere/x.json'], /^bench: .*--json.*\/nowhere\/x\.json.*ENOENT/],
  ];
  const outcomes = await Promise.all(cases.map(([args]) => run(...args)));
  for (const [index, [args, expected]] of cases.entries()) {
    const outcome = outcomes[index];
    assert.equal(outcome?.code, 2, args.join(' '));
    assert.equal(outcome?.stdout, '');
    assert.match(outcome?.stderr ?? '', expected);
    assert.equal(outcome?.stderr.trimEnd().split('\n').length, 1);
  }
});

test('the help describes the groups and the exit statuses', async () => {
  const { code, stdout } = await run('--help');
  assert.equal(code, 0);
  assert.match(stdout, /^ {2}lost-disk +.*follower.*leader.*disk/m);
  assert.match(stdout, /Exit status: 0 .*; 1 .*; 2 /);
});
