import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  formatConfigurationRecord,
  parseConfigurationRecord,
} from '../../src/resources/configuration-record.ts';

const applied = { spec: { size: 3, version: '3.7.3' }, tls: { client: 'both', peer: 'prepared' } } as const;
const served = { spec: { size: 3, version: '3.6.16' }, tls: { client: 'plain', peer: 'plain' } } as const;
const FORMAT_1 =
  '{"applied":{"spec":{"size":3,"version":"3.7.3"},"tls":"client=both,peer=prepared"},"format":1,"served":{"spec":{"size":3,"version":"3.6.16"},"tls":"client=plain,peer=plain"}}';

describe('the record of configurations', () => {
  it('keeps format 1', () => {
    assert.equal(formatConfigurationRecord({ applied, served }), FORMAT_1);
    assert.deepEqual(parseConfigurationRecord(FORMAT_1), { applied, served });
  });

  it('stores a configuration that has served only once', () => {
    const text = formatConfigurationRecord({ applied, served: structuredClone(applied) });
    assert.match(text ?? '', /"served":"applied"/);
    assert.deepEqual(parseConfigurationRecord(text), { applied, served: applied });
  });

  it('counts as missing if it has another format or an invalid spec', () => {
    for (const text of [
      undefined,
      '{',
      FORMAT_1.replace('"format":1', '"format":2'),
      FORMAT_1.replace('3,', '"3",'),
    ]) {
      assert.equal(parseConfigurationRecord(text), undefined);
    }
  });

  it('is omitted if it would not fit in an annotation', () => {
    const spec = { commonMetadata: { annotations: { note: 'x'.repeat(200_000) } } };
    assert.equal(formatConfigurationRecord({ applied: { ...applied, spec } }), undefined);
  });
});
