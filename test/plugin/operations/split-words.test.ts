import assert from 'node:assert/strict';
import { test } from 'node:test';
import { splitWords } from '../../../src/plugin/operations/split-words.ts';

test('splits a line into words like a shell', () => {
  const cases: Readonly<Record<string, readonly string[]>> = {
    '': [],
    '  get  foo ': ['get', 'foo'],
    'put "a key" \'its "value"\'': ['put', 'a key', 'its "value"'],
    'put a\\ b --x="c d"': ['put', 'a b', '--x=c d'],
    'put "say \\"hi\\"" \'\'': ['put', 'say "hi"', ''],
  };
  for (const [line, words] of Object.entries(cases)) {
    assert.deepEqual(splitWords(line), words, line);
  }
});
