import type { AzureSettings } from './store-settings.ts';
import type { StoreErrorMapping } from './translate-sdk-error.ts';
import { ARCHIVED, LOCKED, noIdentity, remoteErrorOf } from './translate-sdk-error.ts';

const DENIED: StoreErrorMapping = [
  'STORE_FORBIDDEN',
  'the backup store denies access; grant the role Storage Blob Data Contributor, or a SAS with the permissions rwdl',
];

const BY_ERROR_NAME: Readonly<Record<string, StoreErrorMapping>> = {
  ContainerNotFound: [
    'STORE_PLACE_MISSING',
    'the Azure Blob container does not exist; create it, or correct azure.container',
  ],
  ContainerBeingDeleted: [
    'STORE_PLACE_MISSING',
    'the Azure Blob container is being deleted; correct azure.container',
  ],
  BlobAlreadyExists: ['STORE_OBJECT_EXISTS', 'an object of this name already exists'],
  BlobImmutableDueToPolicy: LOCKED,
  BlobImmutableDueToLegalHold: LOCKED,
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
export function azureErrorOf(error: unknown, settings: AzureSettings, name: string): unknown {
  const {
    code,
    statusCode,
    name: errorName,
    details,
  } = (error ?? {}) as {
    readonly code?: unknown;
    readonly statusCode?: number;
    readonly name?: string;
    readonly details?: { readonly errorCode?: unknown };
  };
  const names = [code, details?.errorCode, errorName].filter(
    (each): each is string => typeof each === 'string',
  );
  return remoteErrorOf(error, {
    url: `azure://${settings.account}/${settings.container}/${name}`,
    field: 'azure',
    endpoint: settings.endpoint,
    errorName: names.find((each) => each in BY_ERROR_NAME) ?? '',
    status: statusCode,
    byErrorName: BY_ERROR_NAME,
  });
}
