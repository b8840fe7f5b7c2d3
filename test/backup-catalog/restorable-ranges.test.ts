import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { chainOf } from '../../src/backup-catalog/restorable-ranges.ts';
import fc from '../support/fast-check.ts';

const REVISION_MAX = 30;

const spans = fc.array(
  fc
    .tuple(fc.integer({ min: 1, max: REVISION_MAX }), fc.integer({ min: 0, max: 8 }))
    .map(([first, more]) => ({
      first: BigInt(first),
      last: BigInt(first + more),
    })),
  { maxLength: 12 },
);
const revision = fc.integer({ min: 0, max: REVISION_MAX }).map(BigInt);

describe('the chain of stored changes', () => {
  it('reaches the last consecutive revision, and never skips a missing revision', () => {
    fc.assert(
      fc.property(spans, revision, revision, (segments, from, more) => {
        const to = from + more;
        const chain = chainOf(segments, from, to);
        let expected = from;
        while (
          expected < to &&
          segments.some(({ first, last }) => first <= expected + 1n && last > expected)
        ) {
          expected += 1n;
        }
        assert.equal(chain.reached, expected);
      }),
    );
  });

  it('connects each segment to the previous segments, and has no redundant segment', () => {
    fc.assert(
      fc.property(spans, revision, (segments, from) => {
        const chain = chainOf(segments, from);
        let reached = from;
        for (const { first, last } of chain.segments) {
          assert.ok(first <= reached + 1n && last > reached);
          reached = last;
        }
        assert.equal(reached, chain.reached);
      }),
    );
  });

  it('is as short as possible, because it prefers the segment that reaches furthest', () => {
    const [short, long, next] = [
      { first: 2n, last: 4n },
      { first: 3n, last: 9n },
      { first: 5n, last: 12n },
    ];
    assert.deepEqual(chainOf([next, short, long], 2n, 12n).segments, [long, next]);
    assert.deepEqual(chainOf([next, short, long], 2n, 9n).segments, [long]);
  });
});
