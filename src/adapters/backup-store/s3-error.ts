import { errorCode } from '../../runtime/error-text.ts';
import type { S3Settings } from './store-settings.ts';
import type { StoreErrorMapping } from './translate-sdk-error.ts';
import { ARCHIVED, LOCKED, missingBucketText, noIdentity, remoteErrorOf } from './translate-sdk-error.ts';

const WRONG_REGION: StoreErrorMapping = [
  'STORE_PLACE_MISSING',
  'the bucket is in another region; correct s3.region',
];
const EXPIRED: StoreErrorMapping = [
  'STORE_FORBIDDEN',
  'the session token is invalid or has expired; renew the Secret named in s3.credentialsSecret',
];
const KMS: StoreErrorMapping = [
  'STORE_FORBIDDEN',
  'the KMS key cannot be used; correct s3.kmsKeyID, or the policy of that key',
];

/** Keyed by the error names of S3 and S3-compatible stores. */
const BY_ERROR_NAME: Readonly<Record<string, StoreErrorMapping>> = {
  InvalidBucketName: [
    'STORE_PLACE_MISSING',
    'the backup store does not accept the name of the bucket; correct s3.bucket',
  ],
  PermanentRedirect: WRONG_REGION,
  AuthorizationHeaderMalformed: WRONG_REGION,
  IllegalLocationConstraintException: WRONG_REGION,
  InvalidAccessKeyId: [
    'STORE_FORBIDDEN',
    'the backup store does not recognize the access key; correct the Secret named in s3.credentialsSecret',
  ],
  SignatureDoesNotMatch: [
    'STORE_FORBIDDEN',
    'the secret key does not match the access key; correct the Secret named in s3.credentialsSecret',
  ],
  ExpiredToken: EXPIRED,
  InvalidToken: EXPIRED,
  InvalidTokenId: EXPIRED,
  CredentialsProviderError: noIdentity('s3'),
  InvalidIdentityTokenException: noIdentity('s3'),
  InvalidObjectState: ARCHIVED,
  ObjectLocked: LOCKED,
  RequestTimeTooSkewed: [
    'STORE_CLOCK_SKEWED',
    "the node's clock differs from the backup store's clock by more than S3 allows; synchronize the node's clock",
  ],
  XMinioStorageFull: ['STORE_FULL', 'the backup store is full; add capacity, or keep fewer backups'],
  XMinioAdminBucketQuotaExceeded: [
    'STORE_FULL',
    'the quota of the bucket is exceeded; raise it, or keep fewer backups',
  ],
  QuotaExceeded: ['STORE_FULL', 'the quota of the bucket is exceeded; raise it, or keep fewer backups'],
  SlowDown: ['STORE_BUSY', 'the backup store limits the request rate'],
  RequestTimeout: ['STORE_BUSY', 'the backup store timed out'],
  TimeoutError: [
    'STORE_UNREACHABLE',
    'the backup store does not respond; check s3.endpoint, network policies and the proxy',
  ],
};

/** Translates an error from the AWS SDK into a StoreError. */
export function s3ErrorOf(error: unknown, settings: S3Settings, name: string, isBucketCall = false): unknown {
  const { bucket, endpoint } = settings;
  const errorName = error instanceof Error && error.name !== 'Error' ? error.name : '';
  const special = error instanceof Error ? mapErrorMessage(error, settings) : undefined;
  return remoteErrorOf(error, {
    url: `s3://${bucket}/${name}`,
    field: 's3',
    endpoint,
    errorName,
    status: statusOf(error),
    bucket,
    isBucketCall,
    body: error instanceof Error && '$responseBodyText' in error ? error.$responseBodyText : undefined,
    byErrorName: special === undefined ? BY_ERROR_NAME : { [errorName]: special },
  });
}

function mapErrorMessage(
  error: Error,
  { bucket, endpoint, forcePathStyle, encryption }: S3Settings,
): StoreErrorMapping | undefined {
  const { name, message } = error;
  if (/^kms[.:]/i.test(name) || /\bkms:\w+|KMS is not configured/.test(message)) {
    return KMS;
  }
  if (message.includes('AssumeRoleWithWebIdentity')) {
    return noIdentity('s3');
  }
  if (name === 'AccessDenied' && encryption === undefined && /s3:PutObject.*explicit deny/.test(message)) {
    return [
      'STORE_FORBIDDEN',
      'a policy denies the upload; if it requires encryption, set s3.serverSideEncryption',
    ];
  }
  if (name === 'NoSuchBucket') {
    return ['STORE_PLACE_MISSING', missingBucketText({ field: 's3', bucket, endpoint })];
  }
  const isBucketHost = endpoint !== undefined && !forcePathStyle && message.includes(`${bucket}.`);
  return isBucketHost && errorCode(error) === 'ENOTFOUND'
    ? [
        'STORE_UNREACHABLE',
        'the host name of the bucket does not resolve; set s3.forcePathStyle to true, or correct s3.endpoint',
      ]
    : undefined;
}

export function statusOf(error: unknown): number | undefined {
  const { $metadata } = (error ?? {}) as { readonly $metadata?: { readonly httpStatusCode?: number } };
  return $metadata?.httpStatusCode;
}
