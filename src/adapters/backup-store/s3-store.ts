import dns from 'node:dns';
import { Agent as HttpAgent } from 'node:http';
import { Agent as HttpsAgent } from 'node:https';
import type { LookupFunction } from 'node:net';
import type { Readable } from 'node:stream';
import { rootCertificates } from 'node:tls';
import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  paginateListObjectsV2,
  S3Client,
} from '@aws-sdk/client-s3';
import type { BackupStoreClient, StoredObject } from './backup-store.ts';
import { type BucketKeyRange, bucketListers, directoryEntry, prefixedNames } from './bucket-keys.ts';
import { IDLE_MS_MAX, resumableRead } from './resumable-read.ts';
import { s3ErrorOf, statusOf } from './s3-error.ts';
import { type S3ObjectLocation, S3Uploader } from './s3-upload.ts';
import { StoreError } from './store-error.ts';
import type { S3Settings } from './store-settings.ts';
import { mapErrors } from './translate-sdk-error.ts';

const CONNECT_MS_MAX = 5_000;
const ATTEMPTS_MAX = 5;

/** Creates a store that is backed by a bucket in S3 or in an S3-compatible service. */
export function createS3Store(settings: S3Settings, idleMsMax = IDLE_MS_MAX): BackupStoreClient {
  const client = createClient(settings, idleMsMax);
  const { bucket: Bucket } = settings;
  const names = prefixedNames(settings.path);
  const mapped = mapErrors((error, name) => s3ErrorOf(error, settings, name));
  const uploader = new S3Uploader(client, settings.encryption);

  return {
    place: `s3://${Bucket}/${names.keyOf('')}`,
    write: (name, bytes, signal) =>
      mapped(name, () => uploader.upload({ Bucket, Key: names.keyOf(name) }, bytes, signal)),
    read: async (name, signal) => {
      const Key = names.keyOf(name);
      const get = (options: { readonly IfMatch?: string | undefined; readonly Range?: string }) =>
        mapped(name, () =>
          client.send(new GetObjectCommand({ Bucket, Key, ...options }), { abortSignal: signal }),
        );
      const { Body, ETag, ContentLength } = await get({});
      return resumableRead(
        {
          body: Body as Readable,
          bytes: ContentLength,
          idleMs: idleMsMax,
          reopen: async (offset) =>
            (await get({ IfMatch: ETag, Range: `bytes=${offset}-` })).Body as Readable,
          errorOf: (error) => s3ErrorOf(error, settings, name),
        },
        signal,
      );
    },
    ...bucketListers(
      names,
      (range, signal) => listKeys(client, Bucket, range, signal),
      (error, prefix) => s3ErrorOf(error, settings, prefix, true),
    ),
    remove: (name, signal) =>
      mapped(name, () => removeUnlessLocked(client, { Bucket, Key: names.keyOf(name) }, signal)),
    removeIncompleteWrites: ({ prefix, isOwn, olderThanMs }, abortSignal) =>
      mapped(prefix, async () => {
        for await (const { Key, UploadId, startedAtMs } of listMultipartUploads(
          client,
          Bucket,
          names.keyOf(prefix),
          abortSignal,
        )) {
          if (isOwn(names.nameOf(Key)) && Date.now() - startedAtMs > olderThanMs) {
            await client.send(new AbortMultipartUploadCommand({ Bucket, Key, UploadId }), { abortSignal });
          }
        }
      }),
    close: async () => client.destroy(),
  };
}

/**
 * Deletes an object unless it is locked. S3 would accept the deletion of a locked object by adding a delete marker,
 * which would hide the backup from restores.
 */
async function removeUnlessLocked(
  client: S3Client,
  place: S3ObjectLocation,
  abortSignal: AbortSignal,
): Promise<void> {
  const head = await client.send(new HeadObjectCommand(place), { abortSignal }).catch((error: unknown) => {
    if (statusOf(error) !== 404) {
      throw error;
    }
  });
  if (head === undefined) {
    return;
  }
  const { ObjectLockRetainUntilDate: until, ObjectLockLegalHoldStatus: hold } = head;
  if (hold === 'ON' || (until?.getTime() ?? 0) > Date.now()) {
    const lock =
      hold === 'ON'
        ? 'a legal hold protects the object'
        : `an object lock protects the object until ${until?.toISOString()}`;
    throw new StoreError('STORE_OBJECT_LOCKED', `${lock} (s3://${place.Bucket}/${place.Key})`);
  }
  await client.send(new DeleteObjectCommand(place), { abortSignal });
}

function createClient(settings: S3Settings, idleMsMax: number): S3Client {
  const { region, endpoint, forcePathStyle, credentials, ca } = settings;
  // Honor the standard proxy variables, including the list of hosts to reach without a proxy.
  const agent = { keepAlive: true, proxyEnv: process.env, lookup: bucketHostLookup(settings) };
  return new S3Client({
    region: region ?? process.env['AWS_REGION'] ?? 'us-east-1',
    forcePathStyle,
    maxAttempts: ATTEMPTS_MAX,
    // S3-compatible services often lack the newer checksums. Every stored object is read back and verified anyway.
    ...(endpoint === undefined
      ? {}
      : {
          endpoint,
          requestChecksumCalculation: 'WHEN_REQUIRED',
          responseChecksumValidation: 'WHEN_REQUIRED',
        }),
    ...(credentials === undefined ? {} : { credentials }),
    requestHandler: {
      connectionTimeout: CONNECT_MS_MAX,
      socketTimeout: idleMsMax,
      httpAgent: new HttpAgent(agent),
      httpsAgent: new HttpsAgent({
        ...agent,
        ...(ca === undefined ? {} : { ca: [...rootCertificates, ca] }),
      }),
    },
  });
}

async function* listKeys(
  client: S3Client,
  Bucket: string,
  { prefix, start, delimiter }: BucketKeyRange,
  abortSignal: AbortSignal,
): AsyncGenerator<StoredObject, void, undefined> {
  const input = { Bucket, Prefix: prefix, StartAfter: start, Delimiter: delimiter };
  for await (const { Name, IsTruncated, Contents, CommonPrefixes = [] } of paginateListObjectsV2(
    { client },
    input,
    {
      abortSignal,
    },
  )) {
    // The SDK parses any empty response as an empty bucket, such as the download of a directory marker.
    if ((Name ?? IsTruncated ?? Contents) === undefined) {
      throw Object.assign(new Error('the response is not a list of objects'), {
        $metadata: { httpStatusCode: 404 },
      });
    }
    for (const { Key, Size = 0, LastModified } of Contents ?? []) {
      if (Key !== undefined) {
        yield { name: Key, bytes: Size, modifiedAtMs: LastModified?.getTime() ?? 0 };
      }
    }
    yield* CommonPrefixes.flatMap(({ Prefix }) => (Prefix === undefined ? [] : directoryEntry(Prefix)));
  }
}

type MultipartUpload = {
  readonly Key: string;
  readonly UploadId: string;
  readonly startedAtMs: number;
};

/**
 * Lists the multipart uploads that were neither completed nor aborted. They incur charges, but object listings omit
 * them.
 */
export async function* listMultipartUploads(
  client: S3Client,
  Bucket: string,
  Prefix: string,
  signal: AbortSignal,
): AsyncGenerator<MultipartUpload, void, undefined> {
  let from:
    | { readonly KeyMarker?: string | undefined; readonly UploadIdMarker?: string | undefined }
    | undefined = {};
  while (from !== undefined) {
    const page: Awaited<ReturnType<typeof list>> = await list(client, { Bucket, Prefix, ...from }, signal);
    for (const { Key, UploadId, Initiated } of page.Uploads ?? []) {
      if (Key !== undefined && UploadId !== undefined && Initiated !== undefined) {
        yield { Key, UploadId, startedAtMs: Initiated.getTime() };
      }
    }
    from =
      page.IsTruncated === true
        ? { KeyMarker: page.NextKeyMarker, UploadIdMarker: page.NextUploadIdMarker }
        : undefined;
  }
}

function list(
  client: S3Client,
  input: ConstructorParameters<typeof ListMultipartUploadsCommand>[0],
  signal: AbortSignal,
) {
  return client.send(new ListMultipartUploadsCommand(input), { abortSignal: signal });
}

/**
 * Returns a DNS lookup that fails permanently if the host name of the endpoint exists, but that of the bucket does not.
 * If neither name exists, the store may still be starting, so the error stays transient.
 */
function bucketHostLookup({ bucket, endpoint }: S3Settings): LookupFunction {
  const endpointHost = URL.parse(endpoint ?? '')?.hostname;
  return (host, options, done) =>
    dns.lookup(host, options, (error, address, family) => {
      if (error?.code !== 'ENOTFOUND' || endpointHost === undefined || host !== `${bucket}.${endpointHost}`) {
        done(error, address, family);
        return;
      }
      const message = `${endpoint} has no host name for the bucket (${host} does not resolve); set s3.forcePathStyle to true`;
      dns.lookup(endpointHost, options, (endpointError) =>
        done(endpointError === null ? new StoreError('STORE_REFUSED', message, error) : error, address),
      );
    });
}
