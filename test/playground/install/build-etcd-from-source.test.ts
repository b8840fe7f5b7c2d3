import assert from 'node:assert/strict';
import { execFile } from 'node:child_process';
import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { buildEtcdFromSource } from '../../../src/playground/install/build-etcd-from-source.ts';
import {
  anInstallFixture,
  goCallsOf,
  type InstallFixture,
  linesOf,
  writeFakeGo,
  writeScript,
} from '../../support/fake-etcd-install.ts';

const run = promisify(execFile);
const POLL_MS = 10;

async function refusalOf(fixture: InstallFixture, t: TestContext): Promise<string> {
  const answer = await buildEtcdFromSource('3.6.16', fixture.deps, t.signal);
  assert.ok('refused' in answer);
  return answer.refused;
}

test('builds the three binaries into the cache and leaves nothing else there', async (t) => {
  const fixture = await anInstallFixture(t);
  await writeFakeGo(fixture, `cat go.mod > '${join(fixture.directory, 'go.mod')}'`);
  const answer = await buildEtcdFromSource('3.6.16', fixture.deps, t.signal);
  assert.ok('etcd' in answer);
  assert.equal(answer.etcd, join(fixture.deps.cacheDirectory, '3.6.16', 'etcd'));
  assert.deepEqual(await readdir(fixture.deps.cacheDirectory), ['3.6.16']);
  assert.deepEqual(await readdir(join(fixture.deps.cacheDirectory, '3.6.16')), [
    'etcd',
    'etcdctl',
    'etcdutl',
  ]);
  assert.match(linesOf(fixture.events).join('\n'), /^go-build step .*Go modules$/);
});

test('requires all three modules at exactly the requested version, and builds without cgo', async (t) => {
  const fixture = await anInstallFixture(t);
  const copy = join(fixture.directory, 'go.mod');
  await writeFakeGo(fixture, `cat go.mod > '${copy}'`);
  await buildEtcdFromSource('3.5.35', fixture.deps, t.signal);
  const requirements = (await readFile(copy, 'utf8')).match(/go\.etcd\.io\S+ \S+/g);
  assert.deepEqual(requirements, [
    'go.etcd.io/etcd/server/v3 v3.5.35',
    'go.etcd.io/etcd/etcdctl/v3 v3.5.35',
    'go.etcd.io/etcd/etcdutl/v3 v3.5.35',
  ]);
  const [call = ''] = await goCallsOf(fixture);
  assert.match(call, /^build -mod=mod -trimpath -o \S+\/ go\.etcd\.io\/etcd\/server\/v3 .* CGO_ENABLED=0$/);
});

test('fails without reporting a step if go is not installed', async (t) => {
  const fixture = await anInstallFixture(t);
  assert.match(await refusalOf(fixture, t), /^go .*PATH/);
  assert.deepEqual(fixture.events, []);
});

test('fails with the last error line of go, and leaves nothing behind', async (t) => {
  const fixture = await anInstallFixture(t);
  const errorLine = 'go: go.etcd.io/etcd/server/v3@v3.6.16: reading proxy: no such host';
  await writeFakeGo(fixture, `echo "go: downloading x" >&2; echo "${errorLine}" >&2; exit 1`);
  assert.equal(await refusalOf(fixture, t), `go failed: ${errorLine}`);
  assert.deepEqual(await readdir(fixture.deps.cacheDirectory), []);
});

test('fails if the go installation is broken', async (t) => {
  const fixture = await anInstallFixture(t);
  await writeScript(join(fixture.bin, 'go'), 'echo "go: cannot find GOROOT" >&2; exit 2');
  assert.equal(await refusalOf(fixture, t), 'go failed: go: cannot find GOROOT');
});

test('kills go and its children when it is aborted, and leaves nothing behind', async (t) => {
  const fixture = await anInstallFixture(t);
  const started = join(fixture.directory, 'started');
  await run('mkfifo', [started]);
  await writeFakeGo(fixture, `sleep 600 & echo $! > '${started}'; wait`);
  const stop = new AbortController();
  const building = assert.rejects(buildEtcdFromSource('3.6.16', fixture.deps, stop.signal), {
    message: 'enough',
  });
  const compilerPid = Number(await readFile(started, 'utf8'));
  stop.abort(new Error('enough'));
  await building;
  assert.deepEqual(await readdir(fixture.deps.cacheDirectory), []);
  await untilGone(compilerPid);
});

/** Polls until the process is gone. A kill is asynchronous, and the kernel notifies only the parent. */
async function untilGone(pid: number): Promise<void> {
  while (!(await isGone(pid))) {
    await delay(POLL_MS);
  }
}

/** Returns whether the process is gone. A killed orphan is a zombie until it is reaped, which counts as gone. */
async function isGone(pid: number): Promise<boolean> {
  const status = await readFile(`/proc/${pid}/stat`, 'utf8').catch(() => `${pid} (sleep) Z`);
  return /\) [ZX]/.test(status);
}
