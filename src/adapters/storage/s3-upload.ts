/**
 * A stream as one object of S3, in parts. The library's own upload makes garbage of each part; here two buffers are filled
 * again and again.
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
import { piecesOf } from '../../runtime/pieces.ts';
import { statusOf } from './s3-error.ts';
import { StoreError } from './store-error.ts';
import type { S3Settings } from './store-settings.ts';

export type S3Place = { readonly Bucket: string; readonly Key: string };

/** The least that S3 takes, so that memory stays small; 10,000 of them are 48 GiB, six times etcd's largest quota. */
const PART_BYTES = 5 * 1_024 * 1_024;
/** Sent while the next one is filled; another one gains nothing where the member is the slower end, and costs 5 MiB. */
const PARTS_AT_ONCE = 1;
/** For giving up what was begun; what stays is removed later by `tidy`. */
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

  /** Rejects with the first error. No part of the object is visible then. */
  async upload(place: S3Place, bytes: ByteStream, abortSignal: AbortSignal): Promise<void> {
    const client = this.#client;
    const object = { ...place, ...this.#encryption };
    let upload: MultipartUpload | undefined;
    try {
      for await (const { bytes: Body, index, isLast } of piecesOf(bytes, () => PART_BYTES)) {
        abortSignal.throwIfAborted();
        if (index === 0 && isLast) {
          const put = { ...object, Body, ...(await digestOf(client, Body)) };
          await this.#create(place, abortSignal, (condition) =>
            client.send(new PutObjectCommand({ ...put, ...condition }), { abortSignal }),
          );
          return;
        }
        upload ??= await MultipartUpload.begin(client, object, abortSignal);
        await upload.add(Body, index + 1);
      }
      await this.#create(place, abortSignal, async (condition) => upload?.complete(condition));
    } catch (error) {
      await upload?.abort();
      throw error;
    }
  }

  /** Never overwrites. If the store has no conditional writes, it checks first, which suffices because names are unique. */
  async #create(
    place: S3Place,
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
    const isTaken = await this.#client.send(new HeadObjectCommand(place), { abortSignal }).then(
      () => true,
      (error: unknown) => (statusOf(error) === 404 ? false : Promise.reject(error)),
    );
    if (isTaken) {
      throw new StoreError(
        'STORE_OBJECT_EXISTS',
        `an object of this name already exists (s3://${place.Bucket}/${place.Key})`,
      );
    }
    await write({});
    this.#hasConditionalWrites = false;
  }
}

async function hasChecksums(client: S3Client): Promise<boolean> {
  return (await client.config.requestChecksumCalculation()) === 'WHEN_SUPPORTED';
}

/** A bucket with a default retention period accepts only uploads that have a checksum. */
async function digestOf(client: S3Client, body: Buffer): Promise<{ readonly ContentMD5?: string }> {
  return (await hasChecksums(client)) ? {} : { ContentMD5: createHash('md5').update(body).digest('base64') };
}

class MultipartUpload {
  readonly #client: S3Client;
  readonly #upload: S3Place & { readonly UploadId: string | undefined };
  readonly #signal: AbortSignal;
  /** Each has a part on its way, or is free. */
  readonly #lanes = Array.from({ length: PARTS_AT_ONCE }, () => ({
    buffer: Buffer.allocUnsafeSlow(PART_BYTES),
    sending: Promise.resolve(),
  }));
  readonly #parts: CompletedPart[] = [];

  private constructor(
    client: S3Client,
    upload: S3Place & { readonly UploadId: string | undefined },
    signal: AbortSignal,
  ) {
    this.#client = client;
    this.#upload = upload;
    this.#signal = signal;
  }

  static async begin(client: S3Client, place: S3Place, abortSignal: AbortSignal): Promise<MultipartUpload> {
    // Parts get a checksum by the same rule, and S3 wants to know of it before.
    const wish = {
      ...place,
      ...((await hasChecksums(client)) ? { ChecksumAlgorithm: 'CRC32' as const } : {}),
    };
    const { UploadId } = await client.send(new CreateMultipartUploadCommand(wish), { abortSignal });
    return new MultipartUpload(client, { Bucket: place.Bucket, Key: place.Key, UploadId }, abortSignal);
  }

  /** Resolves once `piece` may change again. Rejects where an earlier one could not be sent. */
  async add(piece: Buffer, number: number): Promise<void> {
    const lane = this.#lanes[number % PARTS_AT_ONCE];
    if (lane !== undefined) {
      await lane.sending;
      piece.copy(lane.buffer);
      lane.sending = this.#send(lane.buffer.subarray(0, piece.length), number);
      // Told by whoever awaits it next.
      lane.sending.catch(() => undefined);
    }
  }

  async complete(condition: Condition): Promise<void> {
    await Promise.all(this.#lanes.map(({ sending }) => sending));
    const Parts = this.#parts.toSorted((a, b) => (a.PartNumber ?? 0) - (b.PartNumber ?? 0));
    const whole = { ...this.#upload, MultipartUpload: { Parts }, ...condition };
    await this.#client.send(new CompleteMultipartUploadCommand(whole), { abortSignal: this.#signal });
  }

  async abort(): Promise<void> {
    // A part that arrives later would stay.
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
