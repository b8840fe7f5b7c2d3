import assert from 'node:assert/strict';
import { it } from 'node:test';
import { resolveStoreAccess } from '../../../src/plugin/operations/store-access.ts';
import { secretSourcesOf } from '../../../src/resources/backup/credential-mount-paths.ts';
import { setEnvironment } from '../../contract/server-process.ts';

const access = { namespace: 'team' } as Parameters<typeof resolveStoreAccess>[0];

for (const [from, variables, file] of [
  ['s3://far/etcd', { AWS_ACCESS_KEY_ID: 'id', AWS_SECRET_ACCESS_KEY: 'secret' }, 'secretKey'],
  ['gs://far/etcd', { GOOGLE_APPLICATION_CREDENTIALS: import.meta.filename }, 'serviceAccount'],
  ['azure://account/far/etcd', { AZURE_STORAGE_KEY: 'secret' }, 'accountKey'],
] as const) {
  it(`the restore Job finds the credentials of this machine for ${from}`, async (t) => {
    setEnvironment(t, variables);
    const { source, secret } = await resolveStoreAccess({ ...access, signal: t.signal }, 'demo', { from });
    const mounted = secretSourcesOf(source, undefined).find((each) => each.file === file);
    assert.equal(mounted?.secret, secret?.metadata.name);
    assert.ok(mounted?.keys.some((key) => Object(secret?.['data'])[key]));
    assert.partialDeepStrictEqual(source.s3 ?? source.gcs ?? source.azure, { path: 'etcd' });
  });
}
