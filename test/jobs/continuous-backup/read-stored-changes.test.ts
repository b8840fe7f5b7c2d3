import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { readAhead } from '../../../src/jobs/continuous-backup/read-stored-changes.ts';
import { inChunks } from '../byte-fixtures.ts';

function aStore() {
  const reads: { name: string; signal: AbortSignal }[] = [];
  const read = async (name: string, signal: AbortSignal) => {
    reads.push({ name, signal });
    assert.notEqual(name, 'broken');
    return inChunks(name === 'large' ? Buffer.alloc(600_000) : Buffer.from(name));
  };
  return { reads, read };
}

describe('reading ahead', () => {
  it('yields small objects in order, and leaves the first, large and failing objects to the caller', async (t) => {
    const objects = ['first', 'a', 'large', 'broken', 'b'].map((name) => ({ name }));
    const found = await Array.fromAsync(readAhead(aStore(), objects, t.signal));
    assert.deepEqual(
      found.map(([{ name }, content]) => `${name}=${content && Buffer.concat(content)}`),
      ['first=undefined', 'a=a', 'large=undefined', 'broken=undefined', 'b=b'],
    );
  });

  it('stays eight objects ahead, and aborts them when the caller stops', async (t) => {
    const store = aStore();
    const objects = Array.from({ length: 100 }, (_, index) => ({ name: String(index) }));
    for await (const [{ name }] of readAhead(store, objects, t.signal)) {
      assert.equal(store.reads.length, Number(name) + 8);
      if (name === '20') {
        break;
      }
    }
    assert.equal(store.reads.at(-1)?.signal.aborted, true);
  });
});
