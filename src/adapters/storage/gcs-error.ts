import type { Verdict } from './remote-error.ts';
import { LOCKED, noIdentity, remoteErrorOf } from './remote-error.ts';
import type { GcsSettings } from './store-settings.ts';

/** Google's library has no error names, so these are parts of its messages. */
const BY_WORD: Readonly<Record<string, Verdict>> = {
  invalid_grant: [
    'STORE_FORBIDDEN',
    'Google rejects the service account key, or the clock of the node is wrong; correct the Secret of gcs.credentialsSecret',
  ],
  'Could not load the default credentials': noIdentity('gcs'),
  'Could not refresh access token': noIdentity('gcs'),
  'bucket does not exist': [
    'STORE_PLACE_MISSING',
    'the bucket does not exist; create it, or correct gcs.bucket',
  ],
  'retention policy': LOCKED,
  'Temporary hold': LOCKED,
  'Event-Based hold': LOCKED,
  'Cloud KMS': [
    'STORE_FORBIDDEN',
    'the KMS key cannot be used; correct gcs.kmsKeyName, or the permissions on that key',
  ],
  'Retry limit exceeded': ['STORE_BUSY', 'the store failed repeatedly'],
};

/** Translates an error of Google's library. With `isOfBucket`, the call names no existing object, so a 404 means the bucket. */
export function gcsErrorOf(
  error: unknown,
  { bucket, endpoint }: GcsSettings,
  name: string,
  isOfBucket = false,
): unknown {
  const {
    code,
    status = code,
    message = '',
  } = (error ?? {}) as { readonly code?: unknown; readonly status?: unknown; readonly message?: string };
  const httpStatus = Number.isInteger(Number(status)) ? Number(status) : undefined;
  const word = Object.keys(BY_WORD).find((each) => message.includes(each));
  // If an upload is rejected, the library throws the bare response.
  return remoteErrorOf(error instanceof Error ? error : new Error(message, { cause: error }), {
    ...{ what: `gs://${bucket}/${name}`, field: 'gcs', endpoint, status: httpStatus, byWord: BY_WORD },
    word: word ?? (isOfBucket && httpStatus === 404 ? 'bucket does not exist' : ''),
  });
}
