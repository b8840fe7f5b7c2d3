import assert from 'node:assert/strict';
import { resolve } from 'node:path';
import { describe, it } from 'node:test';
import { parseStoreUrl } from '../../../src/adapters/backup-store/parse-store-url.ts';
import { parseBackupLocation } from '../../../src/playground/commands/backup-location.ts';

const ENVIRONMENT = { AWS_REGION: 'eu-central-1', AWS_ENDPOINT_URL: 'https://minio:9000' };

describe('a backup location', () => {
  it('is a file or an object in a bucket, regardless of the file extension', () => {
    const file = parseBackupLocation('some/before.db.zst', {});
    assert.deepEqual(file, {
      settings: { kind: 'folder', folder: resolve('some') },
      name: 'before',
      file: 'before.db.zst',
    });
    const object = parseBackupLocation('s3://bucket/etcd/before.json', ENVIRONMENT);
    assert.ok(object?.settings.kind === 's3');
    assert.deepEqual(
      [object.name, object.settings.path, object.settings.forcePathStyle],
      ['etcd/before', '', true],
    );
    assert.equal(parseBackupLocation('s3://bucket', {}), undefined);
  });

  it('is a directory or a bucket prefix for a continuous backup', () => {
    assert.deepEqual(parseStoreUrl('backups/', {}), { kind: 'folder', folder: resolve('backups') });
    for (const [text, path] of [
      ['s3://bucket', ''],
      ['s3://bucket/etcd/demo', 'etcd/demo'],
    ] as const) {
      const settings = parseStoreUrl(text, ENVIRONMENT);
      assert.ok(settings?.kind === 's3');
      assert.deepEqual([settings.bucket, settings.path, settings.region], ['bucket', path, 'eu-central-1']);
    }
    assert.equal(parseStoreUrl('ftp://host/path', {}), undefined);
  });
});
