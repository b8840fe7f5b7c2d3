import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { appliedByIn, appliedByText, digestsOf } from '../../src/resources/applied-by-annotation.ts';
import { aResolvedSpec } from './resolved-spec-fixture.ts';

const FORMAT_1 = '{"format":1,"inputs":"i","template":"t","hasTurn":true}';
const plain = aResolvedSpec({ version: '3.6.16' });
const tls = { client: 'tls', peer: 'tls', trust: { client: 'c', peer: 'p' }, isPeerNamed: true } as const;

describe('the annotation applied-by', () => {
  it('is read and written in format 1', () => {
    const read = appliedByIn(FORMAT_1);
    assert.equal(read && appliedByText(read), FORMAT_1);
  });

  it('is ignored if it is missing, malformed or of a later format', () => {
    for (const text of [undefined, '', '{', FORMAT_1.replace('1', '2')]) {
      assert.equal(appliedByIn(text), undefined);
    }
  });

  it('has the digest of the inputs that format 1 defines, because another digest would upgrade all clusters at once', () => {
    assert.equal(digestsOf(plain, 7).inputs, 'fd8dfbde8f68226a');
    assert.equal(
      digestsOf({ ...plain, tls, volumeBytes: 1_024, isMigrating: true }, 7).inputs,
      'de27753bd67fdde9',
    );
  });

  it('has the same inputs and another template after a change of the agent image', () => {
    const settings = { ...plain.settings, agent: { ...plain.settings.agent, image: 'other' } };
    const [before, after] = [digestsOf(plain, 1), digestsOf({ ...plain, settings }, 1)];
    assert.deepEqual([before.inputs === after.inputs, before.template === after.template], [true, false]);
  });
});
