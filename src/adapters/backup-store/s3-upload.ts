/**
 * Uploads a stream as one S3 object, in parts. The SDK's own uploader allocates a buffer for each part, whereas this
 * uploader reuses two buffers.
 */

import { createHash } from 'node:crypto';
import {
  AbortMultipartUploadCommand,
  type CompletedPart,
  CompleteMultipartUploadCommand,
  CreateMultipartUploadCommand,
  HeadObjectCommand,
  PutObjectCommand,
  type S3Client,
  UploadPartCommand,
} from '@aws-sdk/client-s3';
import type { ByteStream } from '../../runtime/byte-stream.ts';
import { splitStreamIntoParts } from '../../runtime/stream-parts.ts';
import { statusOf } from './s3-error.ts';
import { StoreError } from './store-error.ts';
import type { S3Settings } from './store-settings.ts';

export type S3ObjectLocation = { readonly Bucket: string; readonly Key: string };

/** The minimum part size in S3, to keep memory use low. 10,000 parts are 48 GiB, six times etcd's largest quota. */
const PART_BYTES = 5 * 1_024 * 1_024;
/**
 * One part is sent while the next part is filled. A second concurrent part would cost 5 MiB, and would gain nothing if
 * the member is the bottleneck.
 */
const CONCURRENT_PARTS = 1;
/** The timeout for aborting an upload. `removeIncompleteWrites` later deletes any parts that remain. */
const ABORT_MS_MAX = 10_000;
type Condition = { readonly IfNoneMatch?: '*' };

export class S3Uploader {
  readonly #client: S3Client;
  readonly #encryption: {
    readonly ServerSideEncryption?: NonNullable<S3Settings['encryption']>['algorithm'];
    readonly SSEKMSKeyId?: string | undefined;
  };
  #hasConditionalWrites = true;

  constructor(client: S3Client, encryption: S3Settings['encryption']) {
    this.#client = client;
    this.#encryption =
      encryption === undefined
        ? {}
        : { ServerSideEncryption: encryption.algorithm, SSEKMSKeyId: encryption.kmsKeyId };
  }

  /** Uploads an object. Rejects with the first error, in which case no part of the object is visible. */
  async upload(location: S3ObjectLocation, bytes: ByteStream, abortSignal: AbortSignal): Promise<void> {
    const client = this.#client;
    const object = { ...location, ...this.#encryption };
    let upload: MultipartUpload | undefined;
    try {
      for await (const { bytes: Body, index, isLast } of splitStreamIntoParts(bytes, () => PART_BYTES)) {
        abortSignal.throwIfAborted();
        if (index === 0 && isLast) {
          const put = { ...object, Body, ...(await digestOf(client, Body)) };
          await this.#create(location, abortSignal, (condition) =>
            client.send(new PutObjectCommand({ ...put, ...condition }), { abortSignal }),
          );
          return;
        }
        upload ??= await MultipartUpload.begin(client, object, abortSignal);
        await upload.add(Body, index + 1);
      }
      await this.#create(location, abortSignal, async (condition) => upload?.complete(condition));
    } catch (error) {
      await upload?.abort();
      throw error;
    }
  }

  /**
   * Creates the object, and never overwrites an existing object. If the store has no conditional writes, checks the
   * name first, which is sufficient because names are unique.
   */
  async #create(
    location: S3ObjectLocation,
    abortSignal: AbortSignal,
    write: (condition: Condition) => Promise<unknown>,
  ): Promise<void> {
    if (this.#hasConditionalWrites) {
      try {
        await write({ IfNoneMatch: '*' });
        return;
      } catch (error) {
        if (statusOf(error) !== 501 && !(error instanceof Error && error.name === 'NotImplemented')) {
          throw error;
        }
      }
    }
    const isTaken = await this.#client.send(new HeadObjectCommand(location), { abortSignal }).then(
      () => true,
      (error: unknown) => (statusOf(error) === 404 ? false : Promise.reject(error)),
    );
    if (isTaken) {
      throw new StoreError(
        'STORE_OBJECT_EXISTS',
        `an object of this name already exists (s3://${location.Bucket}/${location.Key})`,
      );
    }
    await write({});
    this.#hasConditionalWrites = false;
  }
}

async function hasChecksums(client: S3Client): Promise<boolean> {
  return (await client.config.requestChecksumCalculation()) === 'WHEN_SUPPORTED';
}

/**
 * Returns an MD5 digest unless the SDK adds a checksum. A bucket with a default retention period requires one of the
 * two.
 */
async function digestOf(client: S3Client, body: Buffer): Promise<{ readonly ContentMD5?: string }> {
  return (await hasChecksums(client)) ? {} : { ContentMD5: createHash('md5').update(body).digest('base64') };
}

class MultipartUpload {
  readonly #client: S3Client;
  readonly #upload: S3ObjectLocation & { readonly UploadId: string | undefined };
  readonly #signal: AbortSignal;
  /** Each lane is either sending a part or idle. */
  readonly #lanes = Array.from({ length: CONCURRENT_PARTS }, () => ({
    buffer: Buffer.allocUnsafeSlow(PART_BYTES),
    sending: Promise.resolve(),
  }));
  readonly #parts: CompletedPart[] = [];

  private constructor(
    client: S3Client,
    upload: S3ObjectLocation & { readonly UploadId: string | undefined },
    signal: AbortSignal,
  ) {
    this.#client = client;
    this.#upload = upload;
    this.#signal = signal;
  }

  static async begin(
    client: S3Client,
    location: S3ObjectLocation,
    abortSignal: AbortSignal,
  ): Promise<MultipartUpload> {
    // The SDK adds a checksum to each part under the same condition, and S3 requires the algorithm in advance.
    const input = {
      ...location,
      ...((await hasChecksums(client)) ? { ChecksumAlgorithm: 'CRC32' as const } : {}),
    };
    const { UploadId } = await client.send(new CreateMultipartUploadCommand(input), { abortSignal });
    return new MultipartUpload(client, { Bucket: location.Bucket, Key: location.Key, UploadId }, abortSignal);
  }

  /** Starts sending a part, and resolves when the caller can reuse `piece`. Rejects if an earlier part failed. */
  async add(piece: Buffer, number: number): Promise<void> {
    const lane = this.#lanes[number % CONCURRENT_PARTS];
    if (lane !== undefined) {
      await lane.sending;
      piece.copy(lane.buffer);
      lane.sending = this.#send(lane.buffer.subarray(0, piece.length), number);
      // The next `await` of this promise reports the error.
      lane.sending.catch(() => undefined);
    }
  }

  async complete(condition: Condition): Promise<void> {
    await Promise.all(this.#lanes.map(({ sending }) => sending));
    const Parts = this.#parts.toSorted((a, b) => (a.PartNumber ?? 0) - (b.PartNumber ?? 0));
    const completion = { ...this.#upload, MultipartUpload: { Parts }, ...condition };
    await this.#client.send(new CompleteMultipartUploadCommand(completion), { abortSignal: this.#signal });
  }

  async abort(): Promise<void> {
    // Wait for parts in flight, because a part that arrives after the abort would remain stored.
    await Promise.allSettled(this.#lanes.map(({ sending }) => sending));
    const abortSignal = AbortSignal.timeout(ABORT_MS_MAX);
    await this.#client
      .send(new AbortMultipartUploadCommand(this.#upload), { abortSignal })
      .catch(() => undefined);
  }

  async #send(Body: Buffer, PartNumber: number): Promise<void> {
    const { ETag, ChecksumCRC32 } = await this.#client.send(
      new UploadPartCommand({ ...this.#upload, Body, PartNumber, ...(await digestOf(this.#client, Body)) }),
      { abortSignal: this.#signal },
    );
    this.#parts.push({ PartNumber, ETag, ...(ChecksumCRC32 === undefined ? {} : { ChecksumCRC32 }) });
  }
}
