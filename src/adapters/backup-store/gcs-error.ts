import { missingBucketText } from './endpoint-mistakes.ts';
import type { GcsSettings } from './store-settings.ts';
import type { StoreErrorMapping } from './translate-sdk-error.ts';
import { LOCKED, noIdentity, remoteErrorOf } from './translate-sdk-error.ts';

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
export function gcsErrorOf(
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
