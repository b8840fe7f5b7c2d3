import { missingBucketText } from './endpoint-mistakes.ts';
import type { AzureSettings } from './store-settings.ts';
import type { StoreErrorMapping } from './translate-sdk-error.ts';
import { ARCHIVED, LOCKED, noIdentity, remoteErrorOf } from './translate-sdk-error.ts';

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
export function azureErrorOf(
  error: unknown,
  settings: AzureSettings,
  name: string,
  isBucketCall = false,
): unknown {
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
