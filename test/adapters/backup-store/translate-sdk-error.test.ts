import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { StoreError } from '../../../src/adapters/backup-store/store-error.ts';
import { remoteErrorOf } from '../../../src/adapters/backup-store/translate-sdk-error.ts';

const REQUEST = {
  field: 's3' as const,
  url: 's3://backups/a',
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

  it('is returned unchanged if it is an internal Node error', () => {
    const error = Object.assign(new Error('invalid argument'), { code: 'ERR_INVALID_ARG_TYPE' });
    assert.equal(remoteErrorOf(error, REQUEST), error);
  });
});
