import assert from 'node:assert/strict';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import type { EtcdSourceResult } from '../../../src/playground/install/etcd-binaries.ts';
import { binariesFromEnvironment } from '../../../src/playground/install/verify-binaries.ts';
import { anInstallFixture, type InstallFixture, writeFakeEtcd } from '../../support/fake-etcd-install.ts';

type Setting = { readonly fixture: InstallFixture; readonly folder: string };

async function aFolderOf(t: TestContext, version: string): Promise<Setting> {
  const fixture = await anInstallFixture(t);
  const folder = join(fixture.directory, 'mine');
  await writeFakeEtcd(folder, version);
  return { fixture, folder };
}

function findWith(
  { fixture }: Setting,
  etcdBin: string,
  t: TestContext,
): Promise<EtcdSourceResult | undefined> {
  fixture.environment['ETCD_BIN'] = etcdBin;
  return binariesFromEnvironment('3.6.16', fixture.deps, t.signal);
}

test('uses the directory in ETCD_BIN', async (t) => {
  const setting = await aFolderOf(t, '3.6.16');
  assert.deepEqual(await findWith(setting, setting.folder, t), {
    version: '3.6.16',
    source: 'ETCD_BIN',
    etcd: join(setting.folder, 'etcd'),
    etcdctl: join(setting.folder, 'etcdctl'),
    etcdutl: join(setting.folder, 'etcdutl'),
  });
});

test('uses the directory of the binary in ETCD_BIN', async (t) => {
  const setting = await aFolderOf(t, '3.6.16');
  const answer = await findWith(setting, join(setting.folder, 'etcd'), t);
  assert.ok(answer !== undefined && 'etcdutl' in answer);
  assert.equal(answer.etcdutl, join(setting.folder, 'etcdutl'));
});

test('returns undefined if ETCD_BIN is unset or empty', async (t) => {
  const setting = await aFolderOf(t, '3.6.16');
  assert.equal(await binariesFromEnvironment('3.6.16', setting.fixture.deps, t.signal), undefined);
  assert.equal(await findWith(setting, '', t), undefined);
});

test('rejects a different version and names it', async (t) => {
  const setting = await aFolderOf(t, '3.5.35');
  assert.deepEqual(await findWith(setting, setting.folder, t), {
    refused: `${join(setting.folder, 'etcd')} is version 3.5.35`,
  });
});

test('rejects a path that does not exist', async (t) => {
  const setting = await aFolderOf(t, '3.6.16');
  assert.deepEqual(await findWith(setting, '/nowhere/etcd', t), {
    refused: 'ETCD_BIN=/nowhere/etcd does not exist',
  });
});

test('rejects a directory that lacks one of the binaries', async (t) => {
  const setting = await aFolderOf(t, '3.6.16');
  await rm(join(setting.folder, 'etcdutl'));
  const answer = await findWith(setting, setting.folder, t);
  assert.ok(answer !== undefined && 'refused' in answer);
  assert.match(answer.refused, /^etcdutl .*not found/);
  assert.ok(answer.refused.includes(setting.folder));
});
