import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatFormationRecord, parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import { formatMarker, parseMarker } from '../../src/model/volume-identity-marker.ts';
import { aMarker, formed, unformed } from '../support/member-view-fixture.ts';

describe('overwriting data from a newer release', () => {
  it('keeps unknown fields of a record, and drops the fields of the previous phase', () => {
    const before = JSON.stringify({ ...unformed(), discarding: true, zone: { a: [1] } });
    const text = formatFormationRecord(formed(), before);
    assert.deepEqual(JSON.parse(text), { format: 1, ...formed(), zone: { a: [1] } });
    assert.deepEqual(parseFormationRecord(text), formed());
  });

  it('keeps unknown fields of a marker, and drops known fields that are no longer set', () => {
    const before = JSON.stringify({ ...aMarker(), quotaBytes: 7, sealedBy: 'x' });
    const text = formatMarker(aMarker({ generation: 2 }), before);
    assert.deepEqual(JSON.parse(text), { format: 1, ...aMarker({ generation: 2 }), sealedBy: 'x' });
  });

  it('adds nothing if the previous text is missing or invalid', () => {
    for (const before of [undefined, '', '{', '[1]', 'null']) {
      assert.deepEqual(JSON.parse(formatMarker(aMarker(), before)), { format: 1, ...aMarker() });
    }
  });
});

describe('a newer format', () => {
  it('is rejected regardless of its other fields, and format 1 needs no number', () => {
    const record = parseFormationRecord(JSON.stringify({ ...formed(), format: 2 }));
    assert.ok('invalid' in record);
    assert.match(record.invalid, /newer release.*format 2\b.*format 1\b/);
    assert.deepEqual(parseMarker('{"format":2}'), { invalid: record.invalid, isNewer: true });
    assert.deepEqual(parseFormationRecord(JSON.stringify(formed())), formed());
    assert.deepEqual(parseMarker(JSON.stringify(aMarker())), aMarker());
  });
});
