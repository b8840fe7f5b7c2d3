import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  formatFormationRecord,
  parseFormationRecord,
  tokenOf,
} from '../../src/model/cluster-formation-record.ts';
import { anyJson, aRecord, isIn, withOneFieldChanged } from '../support/arbitraries.ts';
import fc from '../support/fast-check.ts';
import { formed, forming, unformed } from '../support/member-view-fixture.ts';

describe('a formation record', () => {
  it('is read back as it was written', () => {
    fc.assert(
      fc.property(aRecord, (each) => {
        assert.deepEqual(parseFormationRecord(formatFormationRecord(each)), { ...each });
      }),
    );
  });

  it('is invalid, with a reason, for arbitrary text', () => {
    fc.assert(
      fc.property(fc.oneof(fc.string(), anyJson), (text) => {
        const parsed = parseFormationRecord(text);
        assert.ok('invalid' in parsed && parsed.invalid !== '');
      }),
    );
  });

  it('is either invalid or read as written if one field has an arbitrary value', () => {
    fc.assert(
      fc.property(aRecord.chain(withOneFieldChanged), (written) => {
        const parsed = parseFormationRecord(JSON.stringify(written));
        assert.ok('invalid' in parsed || isIn(written, parsed));
      }),
      { numRuns: 2_000 },
    );
  });

  it('is invalid with an unknown phase, which the error names', () => {
    const parsed = parseFormationRecord(JSON.stringify({ ...unformed(), phase: 'Done' }));
    assert.ok('invalid' in parsed);
    assert.match(parsed.invalid, /^phase: .*Done/);
  });

  it('is invalid if discarding has any value other than true', () => {
    for (const value of [false, 'true', null]) {
      const parsed = parseFormationRecord(JSON.stringify({ ...unformed(), discarding: value }));
      assert.ok('invalid' in parsed);
      assert.match(parsed.invalid, /^discarding: /);
    }
  });

  it('is invalid when Formed without a cluster ID, or Forming without a seed', () => {
    for (const phase of ['Formed', 'Forming']) {
      assert.ok('invalid' in parseFormationRecord(JSON.stringify({ ...unformed(), phase })));
    }
  });

  it('ignores leading zeros in an ID', () => {
    const parsed = parseFormationRecord(JSON.stringify({ ...formed(), clusterId: '00000000000000C1' }));
    assert.deepEqual(parsed, formed());
  });
});

describe('a token', () => {
  it('differs by UID, generation and attempt', () => {
    const tokens = [
      tokenOf(unformed(), 1),
      tokenOf(unformed(), 2),
      tokenOf(formed({ generation: 2 }), 1),
      tokenOf({ ...unformed(), clusterUid: 'uid-2' }, 1),
    ];
    assert.equal(new Set(tokens).size, tokens.length);
  });

  it('does not depend on the phase: every member of one formation has the same', () => {
    assert.equal(tokenOf(forming(), 1), tokenOf(formed(), 1));
  });
});
