import { Readable } from 'node:stream';
import { DefaultAzureCredential, WorkloadIdentityCredential } from '@azure/identity';
import {
  type BlobItem,
  BlobServiceClient,
  type ContainerClient,
  StorageSharedKeyCredential,
} from '@azure/storage-blob';
import type { BackupStoreClient, StoredObject } from './backup-store.ts';
import { type BucketKeyRange, bucketListers, directoryEntry, prefixedNames } from './bucket-keys.ts';
import { IDLE_MS_MAX, resumableRead } from './resumable-read.ts';
import { stallGuardedStore, withStallTimeout } from './stalled-transfer-timeout.ts';
import type { AzureSettings } from './store-settings.ts';
import {
  ARCHIVED,
  LOCKED,
  mapErrors,
  missingBucketText,
  noIdentity,
  remoteErrorOf,
  type StoreErrorMapping,
} from './translate-sdk-error.ts';

/** Azure allows 50,000 blocks per blob, which is 195 GiB at this size. */
const BLOCK_BYTES = 4 * 1_024 * 1_024;
const CONCURRENT_BLOCKS = 2;
const ATTEMPTS_MAX = 5;

/** Creates a store that is backed by an Azure Blob Storage container. */
export function createAzureStore(settings: AzureSettings, idleMs = IDLE_MS_MAX): BackupStoreClient {
  const container = createClient(settings);
  const names = prefixedNames(settings.path);
  const mapped = mapErrors((error, name) => azureErrorOf(error, settings, name));
  const { encryptionScope } = settings;

  const store: BackupStoreClient = {
    // The URL of the client may contain a SAS.
    place: `${endpointOf(settings)}/${settings.container}/${names.keyOf('')}`,
    write: async (name, bytes, abortSignal) => {
      const blob = container.getBlockBlobClient(names.keyOf(name));
      // Blocks are invisible until their list is committed, which fails if the blob exists.
      const options = {
        abortSignal,
        conditions: { ifNoneMatch: '*' },
        ...(encryptionScope === undefined ? {} : { encryptionScope }),
      };
      const body = Readable.from(bytes, { objectMode: false });
      await mapped(name, () => blob.uploadStream(body, BLOCK_BYTES, CONCURRENT_BLOCKS, options));
    },
    read: async (name, signal) => {
      const blob = container.getBlobClient(names.keyOf(name));
      const get = (offset: number, ifMatch: string | undefined, abortSignal: AbortSignal) =>
        mapped(name, () =>
          blob.download(offset, undefined, {
            abortSignal,
            conditions: ifMatch === undefined ? {} : { ifMatch },
          }),
        );
      const { readableStreamBody, contentLength, etag } = await get(0, undefined, signal);

      const reopen = (offset: number): Promise<Readable> =>
        withStallTimeout(
          idleMs,
          name,
          async (guard) =>
            (await get(offset, etag, AbortSignal.any([signal, guard.signal]))).readableStreamBody as Readable,
        );
      const errorOf = (error: unknown): unknown => azureErrorOf(error, settings, name);
      return resumableRead(
        { body: readableStreamBody as Readable, bytes: contentLength, reopen, errorOf, idleMs },
        signal,
      );
    },
    ...bucketListers(
      names,
      (range, signal) => listKeys(container, range, signal),
      (error, prefix) => azureErrorOf(error, settings, prefix, true),
    ),
    remove: async (name, abortSignal) => {
      const blob = container.getBlobClient(names.keyOf(name));
      // Azure rejects the deletion of a blob that has snapshots, unless they are deleted with the blob.
      await mapped(name, () => blob.deleteIfExists({ abortSignal, deleteSnapshots: 'include' }));
    },
    // Azure discards uncommitted blocks after a week.
    removeIncompleteWrites: async () => {},
    close: async () => {},
  };

  return stallGuardedStore(store, idleMs);
}

function endpointOf({ account, endpoint }: AzureSettings): string {
  return endpoint?.replace(/\/+$/, '') ?? `https://${account}.blob.core.windows.net`;
}

function createClient(settings: AzureSettings): ContainerClient {
  const { account, container, accountKey, sasToken } = settings;
  const url = endpointOf(settings);
  const options = { retryOptions: { maxTries: ATTEMPTS_MAX } };
  if (accountKey === undefined && sasToken !== undefined) {
    return new BlobServiceClient(
      `${url}?${sasToken.replace(/^\?/, '')}`,
      undefined,
      options,
    ).getContainerClient(container);
  }
  const identity =
    accountKey === undefined ? podIdentity() : new StorageSharedKeyCredential(account, accountKey);
  return new BlobServiceClient(url, identity, options).getContainerClient(container);
}

/** A Pod that has a workload identity never falls back to the identity of its node. */
function podIdentity(): DefaultAzureCredential | WorkloadIdentityCredential {
  return !process.env['AZURE_FEDERATED_TOKEN_FILE'] || !process.env['AZURE_CLIENT_ID']
    ? new DefaultAzureCredential()
    : new WorkloadIdentityCredential({ disableInstanceDiscovery: true });
}

async function* listKeys(
  container: ContainerClient,
  { prefix, start, delimiter }: BucketKeyRange,
  abortSignal: AbortSignal,
): AsyncGenerator<StoredObject, void, undefined> {
  const options = { prefix, abortSignal, ...(start === undefined ? {} : { startFrom: start }) };
  const objectOf = ({ name, properties }: BlobItem): StoredObject => ({
    name,
    bytes: properties.contentLength ?? 0,
    modifiedAtMs: properties.lastModified.getTime(),
  });
  if (delimiter === undefined) {
    for await (const blob of container.listBlobsFlat(options)) {
      yield objectOf(blob);
    }
  } else {
    for await (const entry of container.listBlobsByHierarchy(delimiter, options)) {
      yield entry.kind === 'prefix' ? directoryEntry(entry.name) : objectOf(entry);
    }
  }
}

const DENIED: StoreErrorMapping = [
  'STORE_FORBIDDEN',
  'the backup store denies access; grant the role Storage Blob Data Contributor, or a SAS with the permissions rwdl',
];

const BY_ERROR_NAME: Readonly<Record<string, StoreErrorMapping>> = {
  ContainerBeingDeleted: [
    'STORE_PLACE_MISSING',
    'the Azure Blob container is being deleted; correct azure.container',
  ],
  BlobAlreadyExists: ['STORE_OBJECT_EXISTS', 'an object of this name already exists'],
  BlobImmutableDueToPolicy: LOCKED,
  BlobImmutableDueToLegalHold: LOCKED,
  LeaseIdMissing: ['STORE_OBJECT_LOCKED', 'a lease protects the blob; break the lease'],
  BlobArchived: ARCHIVED,
  BlobBeingRehydrated: ARCHIVED,
  AuthenticationFailed: [
    'STORE_FORBIDDEN',
    'the account key or SAS is wrong or has expired, or the clock of the node is wrong; correct the Secret named in azure.credentialsSecret',
  ],
  AuthorizationFailure: [
    'STORE_FORBIDDEN',
    'the storage account rejects the request; allow this network in its firewall, or correct azure.credentialsSecret',
  ],
  AuthorizationPermissionMismatch: DENIED,
  CredentialUnavailableError: noIdentity('azure'),
  AggregateAuthenticationError: noIdentity('azure'),
  AuthenticationRequiredError: noIdentity('azure'),
};

/** Translates an error from the Azure SDK into a StoreError. */
function azureErrorOf(error: unknown, settings: AzureSettings, name: string, isBucketCall = false): unknown {
  const {
    code,
    statusCode,
    name: errorName,
    details,
    response,
  } = (error ?? {}) as {
    readonly code?: unknown;
    readonly statusCode?: number;
    readonly name?: string;
    readonly details?: { readonly errorCode?: unknown };
    readonly response?: { readonly bodyAsText?: unknown };
  };

  const names = [code, details?.errorCode, errorName].filter(
    (each): each is string => typeof each === 'string',
  );
  const address = { field: 'azure', bucket: settings.container, endpoint: settings.endpoint } as const;
  const byErrorName: typeof BY_ERROR_NAME = {
    ...BY_ERROR_NAME,
    ContainerNotFound: ['STORE_PLACE_MISSING', missingBucketText(address)],
  };

  return remoteErrorOf(error, {
    ...address,
    url: `azure://${settings.account}/${settings.container}/${name}`,
    errorName: names.find((each) => each in byErrorName) ?? '',
    isBucketCall,
    status: statusCode,
    body: response?.bodyAsText,
    byErrorName,
  });
}
