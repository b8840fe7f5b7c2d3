import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, mkdir, readdir, readFile, rm, stat, utimes, writeFile } from 'node:fs/promises';
import { hostname } from 'node:os';
import { basename, join } from 'node:path';
import { type TestContext, test } from 'node:test';
import {
  binariesFromCache,
  cachedDirectoryOf,
  makeStagingFolder,
  publishToCache,
} from '../../../src/playground/install/binary-cache.ts';
import { anInstallFixture, writeFakeEtcd, writeScript } from '../../support/fake-etcd-install.ts';

test('finds a cached version', async (t) => {
  const { deps } = await anInstallFixture(t);
  await writeFakeEtcd(cachedDirectoryOf('3.6.16', deps), '3.6.16');
  const answer = await binariesFromCache('3.6.16', deps, t.signal);
  assert.ok('etcd' in answer);
  assert.equal(answer.etcd, join(deps.cacheDirectory, '3.6.16', 'etcd'));
  assert.equal(answer.source, 'cache');
});

test('reports a version that is not cached', async (t) => {
  const { deps } = await anInstallFixture(t);
  const answer = await binariesFromCache('3.6.16', deps, t.signal);
  assert.ok('refused' in answer);
  assert.match(answer.refused, /not cached/);
  assert.ok(answer.refused.includes(join(deps.cacheDirectory, '3.6.16')));
});

test('rejects a cached binary that does not run, has the wrong version, or is missing', async (t) => {
  const { deps } = await anInstallFixture(t);
  const directory = cachedDirectoryOf('3.6.16', deps);
  const refusal = async (): Promise<string> => {
    const answer = await binariesFromCache('3.6.16', deps, t.signal);
    assert.ok('refused' in answer);
    return answer.refused;
  };
  await writeFakeEtcd(directory, '3.6.16');
  await chmod(join(directory, 'etcdctl'), 0o644);
  assert.match(await refusal(), /etcdctl cannot be run: EACCES/);
  await writeScript(join(directory, 'etcdctl'), 'exit 3');
  assert.match(await refusal(), /etcdctl did not report/);
  await writeScript(join(directory, 'etcdctl'), 'echo "etcdctl version: 3.6.16"; exit 3');
  assert.match(await refusal(), /etcdctl did not report/);
  await writeScript(join(directory, 'etcdctl'), 'echo "etcdctl version: 3.6.160"');
  assert.match(await refusal(), /etcdctl is version 3\.6\.160/);
  await rm(join(directory, 'etcdctl'));
  assert.match(await refusal(), /etcdctl .*not found/);
});

test('replaces a broken cache entry', async (t) => {
  const { deps, directory } = await anInstallFixture(t);
  await mkdir(cachedDirectoryOf('3.6.16', deps), { recursive: true });
  await writeFile(join(cachedDirectoryOf('3.6.16', deps), 'etcd'), 'half');
  await writeFakeEtcd(join(directory, 'staged'), '3.6.16');
  const answer = await publishToCache(join(directory, 'staged'), '3.6.16', 'release', deps, t.signal);
  assert.ok('source' in answer);
  assert.equal(answer.source, 'release');
  assert.match(await readFile(answer.etcd, 'utf8'), /3\.6\.16/);
});

test('does not cache binaries that report the wrong version', async (t) => {
  const { deps, directory } = await anInstallFixture(t);
  await writeFakeEtcd(join(directory, 'staged'), '3.6.15');
  const answer = await publishToCache(join(directory, 'staged'), '3.6.16', 'release', deps, t.signal);
  assert.ok('refused' in answer);
  assert.match(answer.refused, /etcd is version 3\.6\.15/);
  await assert.rejects(readdir(cachedDirectoryOf('3.6.16', deps)), { code: 'ENOENT' });
});

const DAY_SECONDS = 24 * 60 * 60;

async function aCacheWith(t: TestContext, leftover: string): Promise<string> {
  const { deps } = await anInstallFixture(t);
  await mkdir(join(deps.cacheDirectory, leftover), { recursive: true });
  await writeFile(join(deps.cacheDirectory, leftover, 'etcd'), 'half');
  return deps.cacheDirectory;
}

async function aPidThatEnded(): Promise<number> {
  const child = spawn(process.execPath, ['--version'], { stdio: 'ignore' });
  await once(child, 'close');
  return child.pid ?? 0;
}

async function namesAfterStaging(cache: string): Promise<readonly string[]> {
  await using staging = await makeStagingFolder(cache, '3.6.16');
  return (await readdir(cache)).filter((name) => name !== basename(staging.path));
}

test('creates a directory in the cache, and removes it with its contents', async (t) => {
  const { deps } = await anInstallFixture(t);
  {
    await using staging = await makeStagingFolder(deps.cacheDirectory, '3.6.16');
    assert.ok((await stat(staging.path)).isDirectory());
    await writeFile(join(staging.path, 'half'), '');
  }
  assert.deepEqual(await readdir(deps.cacheDirectory), []);
});

test('removes the leftovers of a dead installer on this machine', async (t) => {
  const leftover = `.staging-3.7.3@${hostname()}@${await aPidThatEnded()}@abc123`;
  assert.deepEqual(await namesAfterStaging(await aCacheWith(t, leftover)), []);
});

test('keeps the directory of a running installer', async (t) => {
  const leftover = `.staging-3.6.16@${hostname()}@${process.ppid}@abc123`;
  assert.deepEqual(await namesAfterStaging(await aCacheWith(t, leftover)), [leftover]);
});

test('keeps the directory of an installer on another machine until it is a day old', async (t) => {
  const leftover = '.staging-3.6.16@elsewhere@1@abc123';
  const cache = await aCacheWith(t, leftover);
  assert.deepEqual(await namesAfterStaging(cache), [leftover]);
  const longAgo = Date.now() / 1000 - DAY_SECONDS - 60;
  await utimes(join(cache, leftover), longAgo, longAgo);
  assert.deepEqual(await namesAfterStaging(cache), []);
});

test('never removes cached versions or unrelated directories', async (t) => {
  const cache = await aCacheWith(t, '3.5.35');
  await mkdir(join(cache, '.git'));
  assert.deepEqual(await namesAfterStaging(cache), ['.git', '3.5.35']);
});
