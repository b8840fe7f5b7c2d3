/** Translates errors of the stores' libraries: by the store's error name, by HTTP status, or by the system's code. */

import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { StoreErrorCode } from './store-error.ts';
import { StoreError } from './store-error.ts';

/** The text names the cause, and the field or setting to change. */
export type Verdict = readonly [code: StoreErrorCode, text: string];

export type Asked = {
  /** Such as `s3://bucket/name`. */
  readonly what: string;
  /** The part of the spec that describes the store. */
  readonly field: 's3' | 'gcs' | 'azure';
  /** Set if the store is not the provider's own. */
  readonly endpoint: string | undefined;
  /** The store's name for the error, and the HTTP status of the response. */
  readonly word: string;
  readonly status: number | undefined;
  readonly byWord: Readonly<Record<string, Verdict>>;
};

export const LOCKED: Verdict = [
  'STORE_OBJECT_LOCKED',
  'a retention lock or a legal hold protects the object',
];

export const ARCHIVED: Verdict = [
  'STORE_OBJECT_ARCHIVED',
  'the object is in an archive storage class; retrieve it with the tools of the store first',
];

export function noIdentity(field: Asked['field']): Verdict {
  return [
    'STORE_FORBIDDEN',
    `the Pod has no working cloud identity; set ${field}.credentialsSecret, or a serviceAccountName that the cloud knows`,
  ];
}

function verdictOfStatus(status: number | undefined, field: Asked['field']): Verdict | undefined {
  const identity = `${field}.credentialsSecret or serviceAccountName`;
  const verdicts: Readonly<Record<number, Verdict>> = {
    401: ['STORE_FORBIDDEN', `the store does not accept the credentials; correct ${identity}`],
    403: [
      'STORE_FORBIDDEN',
      `the store denies access; grant the permissions that the manual lists, or correct ${identity}`,
    ],
    404: ['STORE_OBJECT_MISSING', 'the object does not exist'],
    408: ['STORE_BUSY', 'the store timed out'],
    409: ['STORE_BUSY', 'the store reports a conflicting operation'],
    412: ['STORE_OBJECT_EXISTS', 'an object of this name already exists'],
    429: ['STORE_BUSY', 'the store limits the request rate'],
    500: ['STORE_BUSY', 'the store reports an internal error'],
    502: ['STORE_BUSY', 'the store is unavailable'],
    503: ['STORE_BUSY', 'the store is unavailable'],
    504: ['STORE_BUSY', 'the store is unavailable'],
    507: ['STORE_FULL', 'the store is full; enlarge it, or keep fewer backups'],
  };
  return verdicts[status ?? 0];
}

/** Includes the codes of the resolver, such as `EAI_AGAIN`. */
const SYSTEM_CODES = /^E(AI_)?[A-Z]+$/;
const CERTIFICATE_CODES = /CERT|SELF_SIGNED|UNABLE_TO_/;

/** Errors of the data source and aborts are returned unchanged. */
export function remoteErrorOf(error: unknown, asked: Asked): unknown {
  if (!(error instanceof Error) || error instanceof StoreError || error.name === 'AbortError') {
    return error;
  }
  const { what, word, status } = asked;
  const verdict = asked.byWord[word] ?? verdictOfStatus(status, asked.field) ?? verdictOfSystem(error, asked);
  const said =
    word === '' || error.message.includes(word) ? errorText(error) : `${word}: ${errorText(error)}`;
  if (verdict !== undefined) {
    const [code, text] = verdict;
    return new StoreError(code, `${text} (${what}: ${said})`, error);
  }
  return status === undefined
    ? error
    : new StoreError('STORE_REFUSED', `the store rejects the request: ${said} (${what})`, error);
}

function verdictOfSystem(error: Error, { field, endpoint }: Asked): Verdict | undefined {
  const place = endpoint ?? 'the store';
  const code = errorCode(error) ?? '';
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    const pathStyle = field === 's3' ? ', or set s3.forcePathStyle to true' : '';
    return [
      'STORE_REFUSED',
      `the certificate of ${place} is for another host name; correct ${field}.endpoint${pathStyle}`,
    ];
  }
  if (CERTIFICATE_CODES.test(code)) {
    const remedy = field === 's3' ? 'name its CA in s3.caSecret' : 'set NODE_EXTRA_CA_CERTS in podTemplate';
    return ['STORE_REFUSED', `the certificate of ${place} is not trusted; ${remedy}`];
  }
  if (code === 'EPROTO') {
    return ['STORE_REFUSED', `${place} does not speak TLS; use http:// in ${field}.endpoint`];
  }
  const check = endpoint === undefined ? '' : `${field}.endpoint, `;
  return SYSTEM_CODES.test(code)
    ? ['STORE_UNREACHABLE', `${place} cannot be reached; check ${check}network policies and the proxy`]
    : undefined;
}
