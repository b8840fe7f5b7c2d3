import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createLineSplitter } from '../../../src/adapters/kube/read-watch-stream.ts';
import fc from '../../support/fast-check.ts';

describe('createLineCutter', () => {
  it('returns every line, regardless of chunk boundaries', () => {
    const line = fc.string({ unit: 'grapheme' }).map((text) => text.replaceAll('\n', ''));
    fc.assert(
      fc.property(fc.array(line), fc.array(fc.nat(), { maxLength: 20 }), (lines, cuts) => {
        const bytes = Buffer.from(lines.map((each) => `${each}\n`).join(''));
        const edges = [
          0,
          ...cuts.map((cut) => cut % (bytes.length + 1)).toSorted((a, b) => a - b),
          bytes.length,
        ];
        const splitter = createLineSplitter(10_000);
        const found = edges.slice(1).flatMap((to, index) => {
          const pushed = splitter.push(bytes.subarray(edges[index], to));
          return pushed === 'too-long' ? ['too long'] : pushed;
        });
        assert.deepEqual(found, lines);
        assert.equal(splitter.isInsideLine(), false);
      }),
    );
  });

  it('reports an incomplete line', () => {
    const splitter = createLineSplitter(100);
    assert.deepEqual(splitter.push(Buffer.from('a\nb')), ['a']);
    assert.equal(splitter.isInsideLine(), true);
    assert.deepEqual(splitter.push(Buffer.from('\n')), ['b']);
    assert.equal(splitter.isInsideLine(), false);
  });

  it('rejects a line above the limit, in one chunk or in several', () => {
    assert.equal(createLineSplitter(3).push(Buffer.from('1234\n')), 'too-long');
    const splitter = createLineSplitter(3);
    assert.deepEqual(splitter.push(Buffer.from('12')), []);
    assert.equal(splitter.push(Buffer.from('34')), 'too-long');
    assert.deepEqual(createLineSplitter(3).push(Buffer.from('123\n')), ['123']);
  });
});
