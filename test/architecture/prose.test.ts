import assert from 'node:assert/strict';
import { test } from 'node:test';
import { findDialect } from '../../scripts/prose/dialect.ts';

const wordsIn = (text: string) => findDialect(text).map(({ line, words }) => `${line}: ${words}`);

test('the prose check reports each word with its line', () => {
  assert.deepEqual(wordsIn('Fine.\nNobody mends it.'), ['2: Nobody', '2: mends']);
});

test('the prose check finds a phrase across a line break and in a file name', () => {
  assert.equal(findDialect('/**\n * It is lost for\n * good.\n */').length, 1);
  assert.deepEqual(wordsIn('src/last-words.ts'), ['1: last-words']);
});

test('the prose check accepts standard English and exempted lines', () => {
  assert.deepEqual(wordsIn('We recommend a timeout for every rollout. Pods roll out in order.'), []);
  assert.deepEqual(wordsIn('USER nobody # prose-check: allow'), []);
});
