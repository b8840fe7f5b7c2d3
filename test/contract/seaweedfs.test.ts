/** SeaweedFS lists a directory before the names that start with the name of that directory, unlike S3. */

import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { after, before, describe, it, type TestContext } from 'node:test';
import { CreateBucketCommand } from '@aws-sdk/client-s3';
import { ensureSeaweedFs } from '../../scripts/tools/ensure-conda-tool.ts';
import { createS3Store } from '../../src/adapters/backup-store/s3-store.ts';
import type { S3Settings } from '../../src/adapters/backup-store/store-settings.ts';
import { itSatisfiesStoreContract } from '../adapters/backup-store/store-contract.ts';
import { assertPointInTimeRestore } from './archived-source.ts';
import { s3ClientOf } from './s3-server.ts';
import { startServer } from './server-process.ts';

const PORT = 8333;
const credentials = { accessKeyId: 'tester', secretAccessKey: 'tester-secret' };

async function startSeaweedFs(t: Pick<TestContext, 'after' | 'signal'>): Promise<S3Settings> {
  const { address } = await startServer(t, PORT, ({ address, folder }) => {
    const keys = { accessKey: credentials.accessKeyId, secretKey: credentials.secretAccessKey };
    const identities = [{ name: 'tester', credentials: [keys], actions: ['Admin'] }];
    writeFileSync(join(folder, 's3.json'), JSON.stringify({ identities }));
    return [
      ensureSeaweedFs(),
      `-logdir=${folder}`,
      'server',
      `-ip=${address}`,
      `-dir=${folder}`,
      '-master.telemetry=false',
      '-master.volumeSizeLimitMB=64',
      '-volume.max=32',
      `-filer.localSocket=${join(folder, 'filer.sock')}`,
      '-s3',
      `-s3.config=${join(folder, 's3.json')}`,
      `-s3.localSocket=${join(folder, 's3.sock')}`,
    ];
  });
  const settings: S3Settings = {
    kind: 's3',
    bucket: 'backups',
    path: '',
    region: undefined,
    ca: undefined,
    endpoint: `http://${address}:${PORT}`,
    forcePathStyle: true,
    credentials,
  };
  await s3ClientOf(t, settings).send(new CreateBucketCommand({ Bucket: settings.bucket }));
  return settings;
}

describe('SeaweedFS', ({ signal }) => {
  // The server takes many seconds to start, so each test only has its own path.
  const cleanUps = new AsyncDisposableStack();
  let settings: S3Settings;
  let opened = 0;
  before(async () => {
    settings = await startSeaweedFs({ signal, after: (cleanUp) => cleanUps.defer(cleanUp as () => void) });
  });
  after(() => cleanUps.disposeAsync());

  const open = async (t: TestContext) => {
    const store = createS3Store({ ...settings, path: `etcd/${opened++}` });
    t.after(() => store.close());
    return store;
  };
  itSatisfiesStoreContract(open);

  it('restores real etcd to a point in time', async (t) => assertPointInTimeRestore(t, await open(t)));
});
