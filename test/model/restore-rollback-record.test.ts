import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatRollbackRecord, parseRollbackRecord } from '../../src/model/restore-rollback-record.ts';

describe('the rollback entry', () => {
  it('is read as it was written', () => {
    const record = { generation: 3, fromGeneration: 1 };
    assert.deepEqual(parseRollbackRecord(formatRollbackRecord(record)), record);
  });

  it('is rejected with a reason if it is invalid', () => {
    for (const [text, why] of [
      ['', /JSON/],
      ['{"generation":3}', /fromGeneration/],
      ['{"generation":3,"fromGeneration":3}', /lower than generation/],
      ['{"generation":1,"fromGeneration":0}', />=1/],
    ] as const) {
      const parsed = parseRollbackRecord(text);
      assert.ok('invalid' in parsed, text);
      assert.match(parsed.invalid, why);
    }
  });
});
