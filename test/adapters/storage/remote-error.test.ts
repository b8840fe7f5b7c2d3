import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { remoteErrorOf } from '../../../src/adapters/storage/remote-error.ts';
import { StoreError } from '../../../src/adapters/storage/store-error.ts';

const ASKED = {
  field: 's3' as const,
  what: 's3://backups/a',
  endpoint: undefined,
  word: '',
  status: undefined,
  byWord: {},
};

describe('an error without an answer of the store', () => {
  for (const code of ['ECONNREFUSED', 'ENOTFOUND', 'EAI_AGAIN', 'EAI_FAIL']) {
    it(`is one that passes where the system says ${code}`, () => {
      const error = remoteErrorOf(Object.assign(new Error('no way'), { code }), ASKED);
      assert.ok(error instanceof StoreError);
      assert.deepEqual([error.code, error.isPassing], ['STORE_UNREACHABLE', true]);
    });
  }

  it('stays what it is where Node itself objects', () => {
    const error = Object.assign(new Error('no text'), { code: 'ERR_INVALID_ARG_TYPE' });
    assert.equal(remoteErrorOf(error, ASKED), error);
  });
});
