import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { remoteErrorOf } from '../../../src/adapters/backup-store/translate-sdk-error.ts';

const REQUEST = {
  field: 's3' as const,
  url: 's3://backups/a',
  bucket: 'backups',
  isBucketCall: false,
  endpoint: undefined,
  errorName: '',
  status: undefined,
  byErrorName: {},
};

describe('an error without a response from the store', () => {
  for (const code of ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EAI_FAIL']) {
    it(`is transient if the system error code is ${code}`, () => {
      const error = remoteErrorOf(Object.assign(new Error('network error'), { code }), REQUEST);
      assert.ok(error instanceof StoreError);
      assert.deepEqual([error.code, error.isTransient], ['STORE_UNREACHABLE', true]);
    });
  }

  it('suggests http:// only if the server does not speak TLS', () => {
    const messageOf = (code: string, text: string) =>
      String(remoteErrorOf(Object.assign(new Error(text), { code }), REQUEST));
    assert.match(messageOf('ERR_SSL_WRONG_VERSION_NUMBER', 'wrong version number'), /use http:/);
    assert.match(messageOf('EPROTO', 'alert handshake failure'), /^(?!.*use http:).*s3\.endpoint/);
  });

  it('is returned unchanged if it is an internal Node error', () => {
    const error = Object.assign(new Error('invalid argument'), { code: 'ERR_INVALID_ARG_TYPE' });
    assert.equal(remoteErrorOf(error, REQUEST), error);
  });
});

describe('an error response', () => {
  const errorFor = (request: object) =>
    Object(remoteErrorOf(new Error('failed'), { ...REQUEST, ...request }));

  it('is transient for every 5xx without a permanent meaning', () => {
    const permanent: Record<number, string> = {
      501: 'STORE_REFUSED',
      505: 'STORE_REFUSED',
      507: 'STORE_FULL',
    };
    for (let status = 500; status < 600; status++) {
      assert.equal(errorFor({ status }).code, permanent[status] ?? 'STORE_BUSY', String(status));
    }
  });

  it('does not blame the credentials for a 503 of the identity service or the KMS', () => {
    const byErrorName = { Kms: ['STORE_FORBIDDEN', 'the KMS key cannot be used'] };
    assert.equal(errorFor({ status: 503, errorName: 'Kms', byErrorName }).code, 'STORE_BUSY');
  });

  it('to a listing names a host name that begins with the bucket', () => {
    const { code, message } = errorFor({
      status: 404,
      isBucketCall: true,
      endpoint: 'https://backups.fra1.example.com',
    });
    assert.equal(code, 'STORE_PLACE_MISSING');
    assert.match(message, /set s3\.endpoint to https:\/\/fra1\.example\.com /);
  });
});
