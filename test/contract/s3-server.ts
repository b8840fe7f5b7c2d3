/** A real S3 server that is backed by a directory, and stops when the test ends. */

import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { S3Client } from '@aws-sdk/client-s3';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { VERSITYGW } from '../../scripts/tools/go-tools.ts';
import type { S3Settings } from '../../src/adapters/backup-store/store-settings.ts';
import { startServer } from './server-process.ts';

const PORT = 7070;
const CREDENTIALS = { accessKeyId: 'tester', secretAccessKey: 'tester-secret' };
const BUCKET = 'backups';

/** Returns the settings of an empty bucket, and the directory in which each file is an object. */
export async function startS3Server(
  t: Pick<TestContext, 'after' | 'signal'>,
): Promise<S3Settings & { readonly bucketFolder: string }> {
  const program = await ensureGoTool(VERSITYGW);
  const { address, folder } = await startServer(t, PORT, ({ address, folder }) => {
    mkdirSync(join(folder, BUCKET));
    const identity = ['--access', CREDENTIALS.accessKeyId, '--secret', CREDENTIALS.secretAccessKey];
    return [program, '--port', `${address}:${PORT}`, ...identity, 'posix', folder];
  });
  return {
    bucketFolder: join(folder, BUCKET),
    kind: 's3',
    bucket: BUCKET,
    path: '',
    region: undefined,
    endpoint: `http://${address}:${PORT}`,
    forcePathStyle: true,
    credentials: CREDENTIALS,
    ca: undefined,
  };
}

/** Returns a client for operations that the store interface does not offer. */
export function s3ClientOf(
  t: Pick<TestContext, 'after'>,
  { endpoint = '', credentials = CREDENTIALS }: S3Settings,
): S3Client {
  const client = new S3Client({ endpoint, credentials, region: 'us-east-1', forcePathStyle: true });
  t.after(() => client.destroy());
  return client;
}
