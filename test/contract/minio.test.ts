/** Verifies on MinIO what the manual says about permissions, object lock, versioning and encryption. */

import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { HeadObjectCommand, ListObjectVersionsCommand, PutObjectLegalHoldCommand } from '@aws-sdk/client-s3';
import { ensureMinio } from '../../scripts/tools/ensure-conda-tool.ts';
import type { BackupStoreClient } from '../../src/adapters/backup-store/backup-store.ts';
import { createS3Store } from '../../src/adapters/backup-store/s3-store.ts';
import type { S3Settings } from '../../src/adapters/backup-store/store-settings.ts';
import { assertRoundTrip, itSatisfiesStoreContract } from '../adapters/backup-store/store-contract.ts';
import { allOf, inChunks } from '../jobs/byte-fixtures.ts';
import { BackupWorld } from '../jobs/support/backup-world.ts';
import { seededBytes } from '../support/test-seed.ts';
import { assertPointInTimeRestore } from './archived-source.ts';
import { s3ClientOf } from './s3-server.ts';
import { startServer } from './server-process.ts';

const NEVER = new AbortController().signal;
const PORT = 9000;
const Bucket = 'etcd-backups';
const USER = { accessKeyId: 'backup', secretAccessKey: 'backup-secret' };

function documentedPolicy(): string {
  const manual = readFileSync(join(import.meta.dirname, '../../docs/how-to/backup-stores.md'), 'utf8');
  return /```json\n([^`]*s3:PutObject[^`]*)```/.exec(manual)?.[1] ?? assert.fail('the manual has no policy');
}

/** Returns the settings of a user who has exactly the documented policy. */
async function startMinio(t: TestContext, ...bucketFlags: readonly string[]) {
  const programs = ensureMinio();
  const root = { accessKeyId: 'root', secretAccessKey: 'root-secret' };
  const { address, folder } = await startServer(
    t,
    PORT,
    ({ address, folder }) => [
      programs.minio,
      'server',
      '--address',
      `${address}:${PORT}`,
      '--certs-dir',
      join(folder, 'certs'),
      join(folder, 'data'),
    ],
    {
      MINIO_ROOT_USER: root.accessKeyId,
      MINIO_ROOT_PASSWORD: root.secretAccessKey,
      MINIO_KMS_SECRET_KEY: `backup-key:${Buffer.alloc(32, 'kms').toString('base64')}`,
      MINIO_BROWSER: 'off',
      MINIO_UPDATE: 'off',
    },
  );
  const env = { ...process.env, MC_HOST_m: `http://root:root-secret@${address}:${PORT}` };
  const mc = (...args: readonly string[]) =>
    execFileSync(programs.mc, ['--config-dir', join(folder, 'mc'), ...args], { env, timeout: 60_000 });
  writeFileSync(join(folder, 'policy.json'), documentedPolicy());
  mc('ready', 'm');
  mc('mb', ...bucketFlags, `m/${Bucket}`);
  mc('admin', 'user', 'add', 'm', USER.accessKeyId, USER.secretAccessKey);
  mc('admin', 'policy', 'create', 'm', 'documented', join(folder, 'policy.json'));
  mc('admin', 'policy', 'attach', 'm', 'documented', '--user', USER.accessKeyId);
  const settings: S3Settings = {
    kind: 's3',
    bucket: Bucket,
    path: '',
    region: undefined,
    ca: undefined,
    endpoint: `http://${address}:${PORT}`,
    forcePathStyle: true,
    credentials: USER,
  };
  const open = (changed: Partial<S3Settings> = {}): BackupStoreClient => {
    const store = createS3Store({ ...settings, ...changed });
    t.after(() => store.close());
    return store;
  };
  return { settings, mc, open, admin: s3ClientOf(t, { ...settings, credentials: root }) };
}

/** Takes three backups, and applies a retention policy that keeps one. */
async function backUpAndPrune(store: BackupStoreClient, before = async (_oldest: string) => {}) {
  const world = new BackupWorld();
  world.store = store;
  const names: string[] = [];
  for (const key of ['a', 'b', 'c']) {
    await world.put(key);
    names.push((await world.backUp()).stored.name);
  }
  await before(names[0]?.replace(/\.db$/, '.json') ?? '');
  const { refused } = await world.prune({ maxBackups: 1 });
  const [history] = await world.histories();
  return { world, refused, revisions: history?.snapshots.map(({ revision }) => Number(revision)) };
}

describe('MinIO with exactly the documented policy', () => {
  itSatisfiesStoreContract(async (t) => (await startMinio(t)).open());

  it('restores real etcd to a point in time', async (t) =>
    assertPointInTimeRestore(t, (await startMinio(t)).open()));

  it('takes, prunes and restores backups', async (t) => {
    const { world, refused, revisions } = await backUpAndPrune((await startMinio(t)).open());
    assert.deepEqual([refused, revisions, await world.names()], [undefined, [4], 'a b c']);
  });

  it('keeps locked backups restorable, and reports the lock', async (t) => {
    const { mc, open } = await startMinio(t, '--with-lock');
    mc('retention', 'set', '--default', 'COMPLIANCE', '1d', `m/${Bucket}`);
    const { world, refused, revisions } = await backUpAndPrune(open());
    assert.match(refused ?? '', /\bobject lock\b.* \d{4}-\d\d-\d\dT/);
    assert.deepEqual([revisions, await world.names({ untilRevision: 2 })], [[2, 3, 4], 'a']);
  });

  it('keeps a backup under a legal hold, and deletes the others', async (t) => {
    const { admin, open } = await startMinio(t, '--with-lock');
    const { refused, revisions } = await backUpAndPrune(open(), async (Key) => {
      await admin.send(new PutObjectLegalHoldCommand({ Bucket, Key, LegalHold: { Status: 'ON' } }));
    });
    assert.match(refused ?? '', /legal hold/);
    assert.deepEqual(revisions, [2, 4]);
  });

  it('leaves the versions of deleted backups to a lifecycle rule', async (t) => {
    const { admin, open } = await startMinio(t, '--with-versioning');
    const { revisions } = await backUpAndPrune(open());
    const { Versions = [], DeleteMarkers = [] } = await admin.send(new ListObjectVersionsCommand({ Bucket }));
    assert.deepEqual([revisions, Versions.length, DeleteMarkers.length], [[4], 6, 4]);
  });

  it('encrypts small and large objects on the server, and names a wrong KMS key', async (t) => {
    const { admin, open } = await startMinio(t);
    for (const encryption of [
      { algorithm: 'AES256', kmsKeyId: undefined },
      { algorithm: 'aws:kms', kmsKeyId: 'backup-key' },
    ] as const) {
      for (const length of [10, 6_000_000]) {
        const [store, Key, bytes] = [
          open({ encryption }),
          `${encryption.algorithm}-${length}`,
          seededBytes(length),
        ];
        await store.write(Key, inChunks(bytes, 60_000), NEVER);
        assert.ok(bytes.equals(await allOf(await store.read(Key, NEVER))));
        assert.equal(
          (await admin.send(new HeadObjectCommand({ Bucket, Key }))).ServerSideEncryption,
          encryption.algorithm,
        );
      }
    }
    const wrong = open({ encryption: { algorithm: 'aws:kms', kmsKeyId: 'other' } });
    await assert.rejects(wrong.write('a', inChunks(Buffer.of(1)), NEVER), {
      message: /s3\.kmsKeyID/,
      isTransient: false,
    });
  });

  it('accepts temporary credentials, and names a wrong session token', async (t) => {
    const { settings, open } = await startMinio(t);
    const signed = [
      '--aws-sigv4',
      'aws:amz:us-east-1:sts',
      '--user',
      `${USER.accessKeyId}:${USER.secretAccessKey}`,
    ];
    const xml = execFileSync('curl', [
      '-sS',
      ...signed,
      '--data',
      'Action=AssumeRole&Version=2011-06-15',
      `${settings.endpoint}/`,
    ]);
    const field = (name: string) =>
      new RegExp(`<${name}>(.*?)<`).exec(String(xml))?.[1] ?? assert.fail(String(xml));
    const [accessKeyId, secretAccessKey] = [field('AccessKeyId'), field('SecretAccessKey')];
    await assertRoundTrip(
      open({ credentials: { accessKeyId, secretAccessKey, sessionToken: field('SessionToken') } }),
    );
    const wrong = open({ credentials: { accessKeyId, secretAccessKey, sessionToken: 'expired' } });
    await assert.rejects(Array.fromAsync(wrong.list('', NEVER)), {
      code: 'STORE_FORBIDDEN',
      message: /session token/,
    });
  });
});
