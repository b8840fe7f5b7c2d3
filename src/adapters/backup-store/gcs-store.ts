import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import {
  type Bucket,
  type GetFilesOptions,
  type GetFilesResponse,
  IdempotencyStrategy,
  Storage,
} from '@google-cloud/storage';
import * as v from 'valibot';
import { parseJson } from '../../runtime/parse-json.ts';
import type { BackupStoreClient, StoredObject } from './backup-store.ts';
import { type BucketKeyRange, bucketListers, directoryEntry, prefixedNames } from './bucket-keys.ts';
import { IDLE_MS_MAX, resumableRead } from './resumable-read.ts';
import { stallGuardedStore } from './stalled-transfer-timeout.ts';
import { StoreError } from './store-error.ts';
import type { GcsSettings } from './store-settings.ts';
import {
  LOCKED,
  mapErrors,
  missingBucketText,
  noIdentity,
  remoteErrorOf,
  type StoreErrorMapping,
} from './translate-sdk-error.ts';

/** The size of one upload request, which stays in memory until GCS confirms it. GCS requires a multiple of 256 KiB. */
const CHUNK_BYTES = 8 * 1_024 * 1_024;
const RETRY_SECONDS_MAX = 120;

/** Creates a store that is backed by a Google Cloud Storage bucket. */
export function createGcsStore(settings: GcsSettings, idleMs = IDLE_MS_MAX): BackupStoreClient {
  const bucket = createClient(settings).bucket(settings.bucket);
  const names = prefixedNames(settings.path);
  const mapped = mapErrors((error, name) => gcsErrorOf(error, settings, name));
  const mappedUpload = mapErrors((error, name) => gcsErrorOf(error, settings, name, true));

  const store: BackupStoreClient = {
    place: `gs://${settings.bucket}/${names.keyOf('')}`,
    write: (name, bytes, signal) =>
      mappedUpload(name, () => {
        const { kmsKeyName } = settings;
        const target = bucket
          .file(names.keyOf(name), kmsKeyName === undefined ? {} : { kmsKeyName })
          .createWriteStream({
            resumable: true,
            chunkSize: CHUNK_BYTES,
            // Generation 0 means that no object of this name exists.
            preconditionOpts: { ifGenerationMatch: 0 },
          });
        return pipeline(Readable.from(bytes, { objectMode: false }), target, { signal });
      }),
    read: async (name, signal) => {
      const key = names.keyOf(name);
      // A stream would report a missing object only when it is read.
      const [{ size, generation }] = await mapped(name, () => bucket.file(key).getMetadata());
      const version = bucket.file(key, generation === undefined ? {} : { generation });
      // Manifests and segments have their own checksums.
      const reopen = async (start: number): Promise<Readable> =>
        version.createReadStream({ validation: false, ...(start === 0 ? {} : { start }) });
      const errorOf = (error: unknown): unknown => gcsErrorOf(error, settings, name);
      return resumableRead(
        { body: await reopen(0), bytes: Number(size ?? 0), reopen, errorOf, idleMs },
        signal,
      );
    },
    ...bucketListers(
      names,
      (range, signal) => listKeys(bucket, range, signal),
      (error, prefix) => gcsErrorOf(error, settings, prefix, true),
    ),
    remove: async (name) => {
      await mapped(name, () => bucket.file(names.keyOf(name)).delete({ ignoreNotFound: true }));
    },
    // GCS discards unfinished uploads after a week, and does not charge for them.
    removeIncompleteWrites: async () => {},
    close: async () => {},
  };

  return stallGuardedStore(store, idleMs);
}

function createClient({ endpoint, serviceAccount }: GcsSettings): Storage {
  return new Storage({
    // Requests for objects do not name a project. Without a value, the library runs `gcloud` to find one.
    projectId: 'unused',
    // Uploads ignore this option, and are authenticated only at hosts below googleapis.com.
    ...(endpoint === undefined ? {} : { apiEndpoint: endpoint, useAuthWithCustomEndpoint: true }),
    ...(serviceAccount === undefined ? {} : { credentials: parseCredentials(serviceAccount) }),
    // Every call can be retried, because objects never change and uploads have a precondition.
    retryOptions: { idempotencyStrategy: IdempotencyStrategy.RetryAlways, totalTimeout: RETRY_SECONDS_MAX },
  });
}

/** Parses a service account key. The JSON parser's error is not passed on, because it would quote the Secret. */
function parseCredentials(text: string): object {
  const credentials = parseJson(text);
  if (typeof credentials !== 'object' || credentials === null) {
    throw new StoreError(
      'STORE_FORBIDDEN',
      'the service account key is not valid JSON; correct the Secret named in gcs.credentialsSecret',
    );
  }
  return credentials;
}

/** Requests each page on demand, because the stream of the library reads ahead. */
const directoriesSchema = v.object({ prefixes: v.optional(v.array(v.string())) });

async function* listKeys(
  bucket: Bucket,
  { prefix, start, delimiter }: BucketKeyRange,
  signal: AbortSignal,
): AsyncGenerator<StoredObject, void, undefined> {
  let query: GetFilesOptions | null = {
    prefix,
    ...(start && { startOffset: start }),
    ...(delimiter && { delimiter }),
  };
  while (query) {
    signal.throwIfAborted();
    const [files, nextQuery, response]: GetFilesResponse = await bucket.getFiles({
      ...query,
      autoPaginate: false,
    });
    for (const { name, metadata } of files) {
      yield {
        name,
        bytes: Number(metadata.size ?? 0),
        modifiedAtMs: Date.parse(metadata.updated ?? '') || 0,
      };
    }
    yield* (v.parse(directoriesSchema, response).prefixes ?? []).map(directoryEntry);
    query = nextQuery;
  }
}

/** The Google Cloud Storage client has no error names, so these keys are substrings of its messages. */
const BY_MESSAGE_PART: Readonly<Record<string, StoreErrorMapping>> = {
  invalid_grant: [
    'STORE_FORBIDDEN',
    'Google rejects the service account key, or the clock of the node is wrong; correct the Secret named in gcs.credentialsSecret',
  ],
  'Could not load the default credentials': noIdentity('gcs'),
  'Could not refresh access token': noIdentity('gcs'),
  'retention policy': LOCKED,
  'Temporary hold': LOCKED,
  'Event-Based hold': LOCKED,
  'Cloud KMS': [
    'STORE_FORBIDDEN',
    'the KMS key cannot be used; correct gcs.kmsKeyName, or the permissions on that key',
  ],
  'Retry limit exceeded': ['STORE_BUSY', 'the backup store failed repeatedly'],
};

/**
 * Translates an error from the Google Cloud Storage client into a StoreError. Set `isBucketCall` if the call does not
 * refer to an existing object, so that a 404 means that the bucket is missing.
 */
function gcsErrorOf(
  error: unknown,
  { bucket, endpoint }: GcsSettings,
  name: string,
  isBucketCall = false,
): unknown {
  const {
    code,
    status = code,
    message = '',
  } = (error ?? {}) as { readonly code?: unknown; readonly status?: unknown; readonly message?: string };
  const httpStatus = Number.isInteger(Number(status)) ? Number(status) : undefined;
  const address = { field: 'gcs', bucket, endpoint } as const;
  const byErrorName: typeof BY_MESSAGE_PART = {
    ...BY_MESSAGE_PART,
    'bucket does not exist': ['STORE_PLACE_MISSING', missingBucketText(address)],
  };
  const errorName = Object.keys(byErrorName).find((each) => message.includes(each)) ?? '';
  // If an upload is rejected, the library throws the bare response.
  return remoteErrorOf(error instanceof Error ? error : new Error(message, { cause: error }), {
    ...address,
    url: `gs://${bucket}/${name}`,
    isBucketCall,
    status: httpStatus,
    errorName,
    byErrorName,
  });
}
