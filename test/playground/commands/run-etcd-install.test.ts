import assert from 'node:assert/strict';
import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { test } from 'node:test';
import { promisify } from 'node:util';
import { installProgress } from '../../../src/playground/commands/run-etcd-install.ts';
import type { InstallEvent } from '../../../src/playground/install/etcd-binaries.ts';
import type { ProgressStream } from '../../../src/runtime/terminal/progress-line.ts';
import {
  anInstallFixture,
  type InstallFixture,
  writeFakeEtcd,
  writeFakeGo,
} from '../../support/fake-etcd-install.ts';

const run = promisify(execFile);

const PROGRAM = join(import.meta.dirname, '../../../scripts/playground-main.ts');

type Outcome = { readonly code: number | null; readonly stdout: string; readonly stderr: string };

/** Runs the command in a separate process, as a user would. */
function start(fixture: InstallFixture, args: readonly string[]): { pid: number; outcome: Promise<Outcome> } {
  const child = spawn(process.execPath, [PROGRAM, 'etcd', 'install', ...args], {
    // No release can be downloaded, because nothing listens on the proxy's port.
    env: { ...fixture.environment, HTTPS_PROXY: 'http://127.0.0.1:9' },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const outcome = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
    ([stdout, stderr, [code]]) => ({ code: code as number | null, stdout, stderr }),
  );
  return { pid: child.pid ?? 0, outcome };
}

test('prints the directory of each version, and nothing on stderr if all are already installed', async (t) => {
  const fixture = await anInstallFixture(t);
  await writeFakeEtcd(join(fixture.deps.cacheDirectory, '3.6.16'), '3.6.16');
  const { code, stdout, stderr } = await start(fixture, []).outcome;
  assert.equal(stdout, `etcd 3.6.16 (cache): ${fixture.deps.cacheDirectory}/3.6.16\n`);
  assert.equal(stderr, '');
  assert.equal(code, 0);
});

test('prints JSON on stdout and progress on stderr', async (t) => {
  const fixture = await anInstallFixture(t);
  await writeFakeGo(fixture);
  const { code, stdout, stderr } = await start(fixture, ['3.7.3', 'v3.5.35', '--output', 'json']).outcome;
  const directory = fixture.deps.cacheDirectory;
  const expected = ['3.7.3', '3.5.35'].map((version) => ({
    version,
    source: 'go-build',
    etcd: `${directory}/${version}/etcd`,
    etcdctl: `${directory}/${version}/etcdctl`,
    etcdutl: `${directory}/${version}/etcdutl`,
  }));
  assert.deepEqual(JSON.parse(stdout), expected);
  assert.match(stderr, /^etcd 3\.5\.35: .*Go modules …$/m);
  assert.equal(code, 0);
});

test('exits with 1 and prints a remedy if a version is unavailable', async (t) => {
  const fixture = await anInstallFixture(t);
  await writeFakeEtcd(join(fixture.deps.cacheDirectory, '3.5.35'), '3.5.35');
  const { code, stdout, stderr } = await start(fixture, ['3.6.16', '3.5.35', '-o', 'json']).outcome;
  assert.deepEqual(
    JSON.parse(stdout).map(({ version }: { version: string }) => version),
    ['3.5.35'],
  );
  assert.match(stderr, /^etcd 3\.6\.16 is not available: .*set ETCD_BIN/m);
  assert.equal(code, 1);
});

test('exits with 2 for an unsupported version', async (t) => {
  const { code, stdout, stderr } = await start(await anInstallFixture(t), ['3.4.23']).outcome;
  assert.match(stderr, /^quorate etcd install: "3\.4\.23" .*supported.*3\.6\.x.*\n$/);
  assert.equal(stdout, '');
  assert.equal(code, 2);
});

test('exits with 2 for an unknown output format', async (t) => {
  const { code, stderr } = await start(await anInstallFixture(t), ['-o', 'yaml']).outcome;
  assert.match(stderr, /'yaml' is invalid\. Allowed choices are text, json/);
  assert.equal(code, 2);
});

test('exits with 0 after printing its help', async (t) => {
  const { code, stdout } = await start(await anInstallFixture(t), ['--help']).outcome;
  assert.match(stdout, /ETCD_BIN/);
  assert.equal(code, 0);
});

test('leaves nothing behind when it is interrupted in the middle of a build', async (t) => {
  const fixture = await anInstallFixture(t);
  const started = join(fixture.directory, 'started');
  await run('mkfifo', [started]);
  await writeFakeGo(fixture, `echo $$ > '${started}'; exec sleep 600`);
  const { pid, outcome } = start(fixture, []);
  await readFile(started);
  process.kill(pid, 'SIGINT');
  const { code, stderr } = await outcome;
  assert.match(stderr, /^Interrupted\b/m);
  assert.equal(code, 1);
  assert.deepEqual(await readdir(fixture.deps.cacheDirectory), []);
});

const version = '3.6.16';
const EVENTS: readonly InstallEvent[] = [
  { kind: 'refused', version, source: 'cache', why: 'not cached in /c/3.6.16', next: 'go-build' },
  { kind: 'step', version, source: 'go-build', text: 'building from Go modules' },
  { kind: 'found', version, source: 'go-build', directory: '/c/3.6.16' },
];

type Written = { readonly stream: ProgressStream; readonly text: () => string };

function aStream(properties: { readonly isTTY?: boolean; readonly columns?: number } = {}): Written {
  let written = '';
  const write = (text: string): void => {
    written += text;
  };
  return { stream: { ...properties, write }, text: () => written };
}

function textOf(
  properties: { isTTY?: boolean; columns?: number },
  environment: Record<string, string>,
): string {
  const { stream, text } = aStream(properties);
  const progress = installProgress(stream, environment);
  for (const event of EVENTS) {
    progress.report(event);
  }
  progress.stop();
  return text();
}

test('writes one plain line per step if the stream is not a terminal', () => {
  const lines = [
    'etcd 3.6.16: not cached in /c/3.6.16; trying to build from Go modules',
    'etcd 3.6.16: building from Go modules …',
    'etcd 3.6.16: installed in /c/3.6.16',
  ];
  assert.equal(textOf({}, {}), `${lines.join('\n')}\n`);
  assert.equal(textOf({ isTTY: true }, { TERM: 'dumb' }), `${lines.join('\n')}\n`);
});

test('colors lines on a terminal', () => {
  assert.match(textOf({ isTTY: true }, {}), /\u001b\[33metcd 3\.6\.16: not cached .*\u001b\[0m\n/);
});

test('shows the elapsed seconds without colors if NO_COLOR is set', () => {
  const text = textOf({ isTTY: true }, { NO_COLOR: '1' });
  assert.doesNotMatch(text, /\u001b\[3/);
  assert.match(text, /building from Go modules … 0 s/);
});

test('prints nothing for a version that is already installed', () => {
  const { stream, text } = aStream();
  installProgress(stream, {}).report({ kind: 'found', version, source: 'cache', directory: '/c/3.6.16' });
  assert.equal(text(), '');
});

test('redraws the current step every second, on one line that never wraps', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const { stream, text } = aStream({ isTTY: true, columns: 30 });
  const progress = installProgress(stream, {});
  progress.report({ kind: 'step', version, source: 'go-build', text: 'building from Go modules' });
  t.mock.timers.tick(2000);
  progress.stop();
  t.mock.timers.tick(2000);
  const drawn = text().trimEnd().split('\r\u001b[2K').slice(1);
  assert.equal(drawn.length, 4);
  for (const line of drawn) {
    assert.ok(line.length < 30, line);
    assert.match(line, /^etcd 3\.6\.16: building .* … \d s$/);
  }
});
