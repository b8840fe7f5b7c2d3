/**
 * Translates errors from the storage client libraries, by the store's error name, the HTTP status or the system error
 * code.
 */

import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { StoreErrorCode } from './store-error.ts';
import { StoreError } from './store-error.ts';

/** An error code and a message. The message states the cause, and the field or setting to change. */
export type StoreErrorMapping = readonly [code: StoreErrorCode, text: string];

type FailedStoreRequest = {
  /** The object or prefix of the request, such as `s3://bucket/name`. */
  readonly url: string;
  /** The part of the spec that describes the store. */
  readonly field: 's3' | 'gcs' | 'azure';
  /** Set if a custom endpoint replaces the provider's default. */
  readonly endpoint: string | undefined;
  /** The store's name for the error, and the HTTP status of the response. */
  readonly errorName: string;
  readonly status: number | undefined;
  readonly byErrorName: Readonly<Record<string, StoreErrorMapping>>;
};

export const LOCKED: StoreErrorMapping = [
  'STORE_OBJECT_LOCKED',
  'a retention lock or a legal hold protects the object',
];

export const ARCHIVED: StoreErrorMapping = [
  'STORE_OBJECT_ARCHIVED',
  'the object is in an archive storage class; first retrieve it with the tools of the storage provider',
];

export function noIdentity(field: FailedStoreRequest['field']): StoreErrorMapping {
  return [
    'STORE_FORBIDDEN',
    `the Pod has no working cloud identity; set ${field}.credentialsSecret, or set serviceAccountName to an account that is bound to a cloud identity`,
  ];
}

function mapHttpStatus(
  status: number | undefined,
  field: FailedStoreRequest['field'],
): StoreErrorMapping | undefined {
  const identity = `${field}.credentialsSecret or serviceAccountName`;
  const mappings: Readonly<Record<number, StoreErrorMapping>> = {
    401: ['STORE_FORBIDDEN', `the backup store does not accept the credentials; correct ${identity}`],
    403: [
      'STORE_FORBIDDEN',
      `the backup store denies access; grant the permissions that the documentation lists, or correct ${identity}`,
    ],
    404: ['STORE_OBJECT_MISSING', 'the object does not exist'],
    408: ['STORE_BUSY', 'the backup store timed out'],
    409: ['STORE_BUSY', 'the backup store reports a conflicting operation'],
    412: ['STORE_OBJECT_EXISTS', 'an object of this name already exists'],
    429: ['STORE_BUSY', 'the backup store limits the request rate'],
    500: ['STORE_BUSY', 'the backup store reports an internal error'],
    502: ['STORE_BUSY', 'the backup store is unavailable'],
    503: ['STORE_BUSY', 'the backup store is unavailable'],
    504: ['STORE_BUSY', 'the backup store is unavailable'],
    507: ['STORE_FULL', 'the backup store is full; add capacity, or keep fewer backups'],
  };
  return mappings[status ?? 0];
}

/** Also matches DNS resolver codes, such as `EAI_AGAIN`. */
const SYSTEM_CODES = /^E(AI_)?[A-Z]+$/;
const CERTIFICATE_CODES = /CERT|SELF_SIGNED|UNABLE_TO_/;

/** Translates an error into a StoreError. Aborts and errors from the data source are returned unchanged. */
export function remoteErrorOf(error: unknown, request: FailedStoreRequest): unknown {
  if (!(error instanceof Error) || error instanceof StoreError || error.name === 'AbortError') {
    return error;
  }
  const { url, errorName, status } = request;
  const mapping =
    request.byErrorName[errorName] ?? mapHttpStatus(status, request.field) ?? mapSystemError(error, request);
  const detail =
    errorName === '' || error.message.includes(errorName)
      ? errorText(error)
      : `${errorName}: ${errorText(error)}`;
  if (mapping !== undefined) {
    const [code, text] = mapping;
    return new StoreError(code, `${text} (${url}: ${detail})`, error);
  }
  return status === undefined
    ? error
    : new StoreError('STORE_REFUSED', `the backup store rejects the request: ${detail} (${url})`, error);
}

function mapSystemError(
  error: Error,
  { field, endpoint }: FailedStoreRequest,
): StoreErrorMapping | undefined {
  const target = endpoint ?? 'the backup store';
  const code = errorCode(error) ?? '';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const pathStyle = field === 's3' ? ', or set s3.forcePathStyle to true' : '';
    return [
      'STORE_REFUSED',
      `the certificate of ${target} is for another host name; correct ${field}.endpoint${pathStyle}`,
    ];
  }
  if (CERTIFICATE_CODES.test(code)) {
    const remedy =
      field === 's3' ? 'provide its CA certificate in s3.caSecret' : 'set NODE_EXTRA_CA_CERTS in podTemplate';
    return ['STORE_REFUSED', `the certificate of ${target} is not trusted; ${remedy}`];
  }
  if (code === 'EPROTO') {
    return ['STORE_REFUSED', `${target} does not support TLS; use http:// in ${field}.endpoint`];
  }
  const check = endpoint === undefined ? '' : `${field}.endpoint, `;
  return SYSTEM_CODES.test(code)
    ? ['STORE_UNREACHABLE', `${target} cannot be reached; check ${check}network policies and the proxy`]
    : undefined;
}
