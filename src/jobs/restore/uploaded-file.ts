/** Receives the file of `kubectl etcd restore --from-file`, which `kubectl exec` streams into the restore Pod. */

import { createReadStream, createWriteStream, existsSync } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { setTimeout as delay } from 'node:timers/promises';
import {
  parseRestoreJobConfig,
  RESTORE_CONFIG_VARIABLE,
  WORK_PATH,
} from '../../resources/restore/restore-job-config.ts';
import type { StreamDigest } from '../../runtime/byte-stream.ts';
import type { Logger } from '../../runtime/logger.ts';
import { measureStream } from '../backup-format/stream-size-and-checksum.ts';
import type { Environment } from '../job-runtime/create-job-status-writer.ts';

const UPLOAD_PATH = join(WORK_PATH, 'upload');
const POLL_MS = 250;

/** The task that reads the file from stdin. The file appears under its final name only if it is the expected one. */
export async function receiveUpload(
  environment: Environment,
  _logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const { pick } = parseRestoreJobConfig(environment[RESTORE_CONFIG_VARIABLE] ?? '');
  if (pick.kind !== 'upload') {
    throw new Error('this restore does not expect an upload');
  }
  const partial = `${UPLOAD_PATH}.${process.pid}`;
  const received = Promise.withResolvers<StreamDigest>();
  try {
    await pipeline(measureStream(process.stdin, received.resolve), createWriteStream(partial), { signal });
    const { sha256, bytes } = await received.promise;
    if (sha256 !== pick.sha256) {
      throw new Error(
        `received ${bytes} of ${pick.bytes} bytes, which do not have the SHA-256 in spec.upload`,
      );
    }
    await rename(partial, UPLOAD_PATH);
  } finally {
    await rm(partial, { force: true });
  }
}

/** Waits for the upload, and deletes the file after it was read, because the work volume has no space to spare. */
export async function* readUpload(signal: AbortSignal): AsyncGenerator<Uint8Array> {
  while (!existsSync(UPLOAD_PATH)) {
    await delay(POLL_MS, undefined, { signal });
  }
  yield* createReadStream(UPLOAD_PATH, { signal });
  await rm(UPLOAD_PATH);
}
