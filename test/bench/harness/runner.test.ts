import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';

const importOf = (specifier: string): string =>
  `await import(${JSON.stringify(import.meta.resolve(specifier))})`;

/** Runs a fake benchmark in a separate process. `body` is code that runs before the benchmark returns. */
async function run(body: string, ...args: readonly string[]) {
  const script = `
    const { Command } = ${importOf('commander')};
    const { jsonOption } = ${importOf('../../../bench/harness/options.ts')};
    const { runBenchmark } = ${importOf('../../../bench/harness/runner.ts')};
    const command = new Command('fake').addOption(jsonOption()).parse(process.argv.slice(1), { from: 'user' });
    process.exit(await runBenchmark(command, async ({ signal, log, cleanup }) => {
      const problems = [];
      cleanup.defer(async () => log(await new Promise((resolve) => setTimeout(resolve, 1, 'cleaned up'))));
      ${body};
      return { json: { value: 7 }, render: () => 'table\\n', problems };
    }));`;
  const child = spawn(process.execPath, ['--input-type=module', '-e', script, '--', ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  return { code, stdout, stderr };
}

test('prints the table to stdout, writes the JSON file and cleans up', async () => {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'quorate-'));
  const file = join(directory.path, 'report.json');
  assert.deepEqual(await run('', '--json', file), { code: 0, stdout: 'table\n', stderr: 'cleaned up\n' });
  assert.deepEqual(JSON.parse(readFileSync(file, 'utf8')), { value: 7 });
});

test('prints the table to stderr if the JSON goes to stdout', async () => {
  const { stdout, stderr } = await run('', '--json', '-');
  assert.deepEqual(JSON.parse(stdout), { value: 7 });
  assert.equal(stderr, 'table\ncleaned up\n');
});

test('prints the table and exits with 1 if a measurement failed', async () => {
  assert.deepEqual(await run('problems.push("no leader")'), {
    code: 1,
    stdout: 'table\n',
    stderr: 'cleaned up\n',
  });
});

test('cleans up, prints the error and exits with 1 if the benchmark throws', async () => {
  const expected = { code: 1, stdout: '', stderr: 'cleaned up\nfake: no etcd\n' };
  assert.deepEqual(await run('throw new Error("no etcd")'), expected);
});

test('on SIGTERM, aborts the benchmark, cleans up and exits with 143 without a report', async () => {
  const body = `
    setImmediate(() => process.kill(process.pid, 'SIGTERM'));
    await (${importOf('../../../src/runtime/abort-signals.ts')}).pause(60_000, signal)`;
  assert.deepEqual(await run(body), { code: 143, stdout: '', stderr: 'cleaned up\n' });
});
