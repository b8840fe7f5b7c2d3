import assert from 'node:assert/strict';
import { mkdtempDisposableSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import type { StoreSettings } from '../../../src/adapters/backup-store/store-settings.ts';
import type { BackupStore as ApiStore } from '../../../src/api/types/backup-store.ts';
import {
  proxyExceptionFor,
  readSecrets,
  storeSettingsOf,
} from '../../../src/jobs/job-runtime/open-job-store.ts';
import { SECRETS_PATH, secretSourcesOf } from '../../../src/resources/backup/credential-mount-paths.ts';
import { storeVolumes } from '../../../src/resources/backup/job-volumes.ts';
import type { StoreConfig } from '../../../src/resources/backup/store-config.ts';

const S3 = { bucket: 'backups', credentialsSecret: { name: 'aws' } };

/** Mounts `data` as the kubelet would for the Pod of this store, and returns the settings that the Job derives. */
function settingsOf(store: ApiStore, data: Readonly<Record<string, string>>): StoreSettings {
  using directory = mkdtempDisposableSync(join(tmpdir(), 'quorate-secrets-'));
  const volume = storeVolumes(store, undefined).find(({ mountPath }) => mountPath === SECRETS_PATH)?.volume;
  for (const { secret } of Object(volume?.['projected']).sources ?? []) {
    for (const { key, path } of secret.items.filter((item: { key: string }) => item.key in data)) {
      writeFileSync(join(directory.path, path), data[key] ?? '');
    }
  }
  return storeSettingsOf(
    store as StoreConfig,
    readSecrets(secretSourcesOf(store, undefined), directory.path),
  );
}

describe('the Secret of a store', () => {
  it('accepts the default, AWS or configured key names, and trims line endings', () => {
    const credentials = { accessKeyId: 'id', secretAccessKey: 'secret' };
    const configured = {
      ...S3,
      credentialsSecret: { name: 'aws', keys: { accessKey: 'user', secretKey: 'password' } },
    };
    for (const [s3, data] of [
      [S3, { accessKey: 'id\n', secretKey: 'secret\r\n' }],
      [S3, { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' }],
      [configured, { user: 'id', password: 'secret', accessKey: 'other' }],
    ] as const) {
      assert.partialDeepStrictEqual(settingsOf({ storageType: 'S3', s3 }, data), { credentials });
    }
    const temporary = settingsOf(
      { storageType: 'S3', s3: S3 },
      { accessKey: 'id', secretKey: 'secret', AWS_SESSION_TOKEN: 'token' },
    );
    assert.partialDeepStrictEqual(temporary, { credentials: { sessionToken: 'token' } });
  });

  it('causes an error if a required key is missing, and never falls back to the identity of the Pod', () => {
    const azure = { account: 'a', container: 'c', credentialsSecret: { name: 'blob' } };
    const keys = { accessKey: 'id', secretKey: 'secret' };
    const cases: readonly (readonly [ApiStore, Record<string, string>, RegExp])[] = [
      [
        { storageType: 'S3', s3: S3 },
        {},
        /Secret aws does not exist or has no key accessKey or AWS_ACCESS_KEY_ID.*s3.credentialsSecret$/,
      ],
      [{ storageType: 'S3', s3: S3 }, { accessKey: 'id', secretKey: '\n' }, /no key secretKey/],
      [
        { storageType: 'S3', s3: { ...S3, caSecret: { name: 'ca' } } },
        keys,
        /Secret ca .*ca.crt.*s3.caSecret$/,
      ],
      [
        { storageType: 'S3', s3: { ...S3, credentialsSecret: { name: 'aws', keys: { sessionToken: 't' } } } },
        keys,
        /no key t;/,
      ],
      [
        { storageType: 'GCS', gcs: { bucket: 'b', credentialsSecret: { name: 'g', key: 'sa.json' } } },
        { serviceAccount: '{}' },
        /no key sa.json;/,
      ],
      [{ storageType: 'Azure', azure }, {}, /accountKey or .* or sasToken/],
    ];
    for (const [store, data, message] of cases) {
      assert.throws(() => settingsOf(store, data), { code: 'SECRET_MISSING', message });
    }
    assert.partialDeepStrictEqual(settingsOf({ storageType: 'Azure', azure }, { sasToken: 'sig=1' }), {
      sasToken: 'sig=1',
    });
  });

  it('is not needed for the identity of the Pod', () => {
    assert.partialDeepStrictEqual(settingsOf({ storageType: 'S3', s3: { bucket: 'b', kmsKeyID: 'k' } }, {}), {
      credentials: undefined,
      encryption: { algorithm: 'aws:kms', kmsKeyId: 'k' },
    });
  });
});

it('only a store in the Kubernetes cluster bypasses the proxy', () => {
  const exceptionsFor = (host: string) =>
    proxyExceptionFor(
      { storageType: 'S3', s3: { bucket: 'b', endpoint: `http://${host}:9000` } },
      { NO_PROXY: 'localhost' },
    )['no_proxy'];
  assert.deepEqual(['minio', 'minio.ops.svc', 's3.svc.example.com'].map(exceptionsFor), [
    'localhost,minio',
    'localhost,minio.ops.svc',
    undefined,
  ]);
});
