import assert from 'node:assert/strict';

/** Asserts that `message` contains the facts in `expected`, in order. Facts are separated by ` … `. */
export function assertFacts(message: string, expected: string): void {
  let position = 0;
  for (const fact of expected.split(' … ')) {
    const index = message.indexOf(fact, position);
    assert.ok(index >= 0, `"${fact}" is missing or out of order in: ${message}`);
    position = index + fact.length;
  }
}
