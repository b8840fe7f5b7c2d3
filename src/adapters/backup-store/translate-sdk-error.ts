/**
 * Translates errors from the storage client libraries, by the store's error name, the HTTP status or the system error
 * code.
 */

import { errorCode, errorText } from '../../runtime/error-text.ts';
import { StoreError, type StoreErrorCode } from './store-error.ts';

/** An error code and a message. The message states the cause, and the field or setting to change. */
export type StoreErrorMapping = readonly [code: StoreErrorCode, text: string];

type FailedStoreRequest = StoreAddress & {
  /** The object or prefix of the request, such as `s3://bucket/name`. */
  readonly url: string;
  /** True if the request refers to no existing object, so that a 404 cannot mean that an object is missing. */
  readonly isBucketCall: boolean;
  /** The store's name for the error, and the HTTP status of the response. */
  readonly errorName: string;
  readonly status: number | undefined;
  /** The body of the response, if the error message does not include it. */
  readonly body?: unknown;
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
    408: ['STORE_BUSY', 'the backup store timed out'],
    409: ['STORE_BUSY', 'the backup store reports a conflicting operation'],
    412: ['STORE_OBJECT_EXISTS', 'an object of this name already exists'],
    429: ['STORE_BUSY', 'the backup store limits the request rate'],
    507: ['STORE_FULL', 'the backup store is full; add capacity, or keep fewer backups'],
  };
  return mappings[status ?? 0];
}

/** Not Implemented, HTTP Version Not Supported and Insufficient Storage. A retry can fix any other 5xx. */
const PERMANENT_SERVER_STATUSES = [501, 505, 507];

/** The responses of Go servers and of nginx. */
const TLS_REQUIRED = /HTTP request (to an HTTPS server|was sent to HTTPS port)/;

function mapResponse(error: Error, request: FailedStoreRequest): StoreErrorMapping | undefined {
  const { field, status = 0 } = request;
  const named = request.byErrorName[request.errorName];
  if (status >= 500 && !PERMANENT_SERVER_STATUSES.includes(status)) {
    // A name that blames the identity or the KMS key does not apply if their service has failed.
    return named?.[0] === 'STORE_BUSY' || named?.[0] === 'STORE_FULL'
      ? named
      : ['STORE_BUSY', `the backup store or its proxy reports a server error with HTTP status ${status}`];
  }
  if (TLS_REQUIRED.test(`${error.message} ${request.body}`)) {
    return ['STORE_REFUSED', `the backup store requires TLS; use https:// in ${field}.endpoint`];
  }
  return named ?? mapNotFound(request) ?? mapHttpStatus(status, field);
}

/** If the endpoint includes the bucket, a server takes a listing for the download of an object. */
function mapNotFound(request: FailedStoreRequest): StoreErrorMapping | undefined {
  const { field, status, isBucketCall } = request;
  const remedy = bucketInEndpointRemedy(request);
  const mistake = `${field}.endpoint includes the name of the ${field === 'azure' ? 'container' : 'bucket'}`;
  // Azure answers such a listing with 400 InvalidUri.
  if (isBucketCall && remedy !== undefined && (status === 404 || (status === 400 && field === 'azure'))) {
    return ['STORE_PLACE_MISSING', `the request failed because ${mistake}; ${remedy}`];
  }
  if (status !== 404) {
    return undefined;
  }
  const hint = remedy === undefined ? '' : `; if the cause is that ${mistake}, ${remedy}`;
  return isBucketCall
    ? ['STORE_PLACE_MISSING', missingBucketText(request)]
    : ['STORE_OBJECT_MISSING', `the object does not exist${hint}`];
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
  const mapping = mapResponse(error, request) ?? mapSystemError(error, request);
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
  if (/wrong version number|packet length too long/.test(error.message)) {
    return ['STORE_REFUSED', `${target} does not support TLS; use http:// in ${field}.endpoint`];
  }
  if (code === 'EPROTO') {
    return [
      'STORE_REFUSED',
      `the TLS handshake with ${target} failed; check ${field}.endpoint and the proxy`,
    ];
  }

  const check = endpoint === undefined ? '' : `${field}.endpoint, `;
  return SYSTEM_CODES.test(code)
    ? ['STORE_UNREACHABLE', `${target} cannot be reached; check ${check}network policies and the proxy`]
    : undefined;
}

// Explains a failed request by a mistake in a custom endpoint. An endpoint is never rejected in advance, because a proxy
// can serve a store under any path or host name.

type StoreAddress = {
  /** The part of the spec that describes the store. */
  readonly field: 's3' | 'gcs' | 'azure';
  /** The name of the bucket or container. */
  readonly bucket: string;
  /** Set if a custom endpoint replaces the provider's default. */
  readonly endpoint: string | undefined;
};

/** Returns how to remove the name of the bucket from the endpoint, or undefined if the endpoint does not include it. */
function bucketInEndpointRemedy({ field, bucket, endpoint = '' }: StoreAddress): string | undefined {
  const url = URL.parse(endpoint);
  const segments = url?.pathname.split('/').filter((segment) => segment !== '') ?? [];
  const index = segments.lastIndexOf(bucket);
  if (index !== -1) {
    const rest = segments.slice(index + 1).join('/');
    const corrected = [url?.origin, ...segments.slice(0, index)].join('/');
    return `set ${field}.endpoint to ${corrected}${rest === '' ? '' : `, and put ${rest} in ${field}.path`}`;
  }
  return field === 's3' && url?.hostname.startsWith(`${bucket}.`)
    ? `set s3.endpoint to ${url.origin.replace(`//${bucket}.`, '//')}`
    : undefined;
}

/** Returns the message for a bucket that the server did not find. */
export function missingBucketText({ field, endpoint }: StoreAddress): string {
  const [noun, name] = field === 'azure' ? ['Azure Blob container', 'container'] : ['bucket', 'bucket'];
  return endpoint === undefined
    ? `the ${noun} does not exist; create it, or correct ${field}.${name}`
    : `the ${noun} does not exist at ${endpoint}; create it, or correct ${field}.${name} or ${field}.endpoint`;
}

type WithMappedErrors = <T>(name: string, work: () => Promise<T>) => Promise<T>;

/** Returns a function that runs `work` on the object called `name`, and translates its errors with `errorOf`. */
export function mapErrors(errorOf: (error: unknown, name: string) => unknown): WithMappedErrors {
  return async (name, work) => {
    try {
      return await work();
    } catch (error) {
      throw errorOf(error, name);
    }
  };
}
