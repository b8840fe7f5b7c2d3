import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CreateMultipartUploadCommand, ListMultipartUploadsCommand } from '@aws-sdk/client-s3';
import { createS3Store } from '../../src/adapters/backup-store/s3-store.ts';
import type { S3Settings } from '../../src/adapters/backup-store/store-settings.ts';
import { itSatisfiesStoreContract } from '../adapters/backup-store/store-contract.ts';
import { inChunks } from '../jobs/byte-fixtures.ts';
import { assertPointInTimeRestore } from './archived-source.ts';
import { s3ClientOf, startS3Server } from './s3-server.ts';
import { behindProxy, xmlError } from './server-process.ts';

const NEVER = new AbortController().signal;

describe('an S3 bucket', () => {
  let opened = 0;
  itSatisfiesStoreContract(async (t) => {
    opened += 1;
    return createS3Store({ ...(await startS3Server(t)), path: `etcd/${opened}` });
  });

  it('restores real etcd to a point in time', async (t) => {
    const store = createS3Store(await startS3Server(t));
    t.after(() => store.close());
    await assertPointInTimeRestore(t, store);
  });

  it('reports a missing bucket, wrong credentials and a wrong endpoint with distinct codes', async (t) => {
    const right = await startS3Server(t);
    const wrongs: Readonly<Record<string, Partial<S3Settings>>> = {
      STORE_PLACE_MISSING: { bucket: 'nowhere' },
      STORE_FORBIDDEN: { credentials: { accessKeyId: 'tester', secretAccessKey: 'other' } },
      STORE_UNREACHABLE: { endpoint: right.endpoint?.replace('7070', '7071') },
    };
    for (const [code, wrong] of Object.entries(wrongs)) {
      const store = createS3Store({ ...right, ...wrong });
      await assert.rejects(store.read('anything', NEVER), { code });
      await store.close();
    }
  });

  it('aborts only old unfinished uploads that have our names', async (t) => {
    const settings = await startS3Server(t);
    const [client, store] = [s3ClientOf(t, settings), createS3Store(settings)];
    t.after(() => store.close());
    const Bucket = settings.bucket;
    const keys = ['other/video.mp4', 'team/demo/notes.txt', 'team/demo/ours.db'];
    for (const Key of keys) {
      await client.send(new CreateMultipartUploadCommand({ Bucket, Key }));
    }
    const remainingAfter = async (olderThanMs: number) => {
      await store.removeIncompleteWrites(
        { prefix: 'team/demo/', isOwn: (name) => name.endsWith('.db'), olderThanMs },
        NEVER,
      );
      const { Uploads = [] } = await client.send(new ListMultipartUploadsCommand({ Bucket }));
      return Uploads.map(({ Key }) => Key).toSorted();
    };
    assert.deepEqual(await remainingAfter(3_600_000), keys);
    assert.deepEqual(await remainingAfter(-60_000), keys.slice(0, 2));
  });
});

describe('a bucket that rejects conditional writes, as Backblaze B2 does', () => {
  const notImplemented = xmlError(501, 'NotImplemented');
  itSatisfiesStoreContract(async (t) => {
    const { settings, proxy } = await behindProxy(t, await startS3Server(t));
    proxy.injectFaults('', ({ headers }) => ('if-none-match' in headers ? notImplemented : { kind: 'none' }));
    return createS3Store(settings);
  });
});

describe('a conflict reported by S3', () => {
  for (const word of ['ConditionalRequestConflict', 'OperationAborted']) {
    it(`is a reason to retry, and never means that the object exists: ${word}`, async (t) => {
      const { settings, proxy } = await behindProxy(t, await startS3Server(t));
      proxy.injectFaults('', () => xmlError(409, word));
      const store = createS3Store(settings);
      t.after(() => store.close());
      await assert.rejects(store.write('a', inChunks(Buffer.of(1)), NEVER), {
        code: 'STORE_BUSY',
        isTransient: true,
      });
    });
  }
});
