import assert from 'node:assert/strict';
import { test } from 'node:test';
import {
  KEY_END,
  KEY_PREFIX,
  keyOf,
  numberOf,
  textOf,
} from '../../../src/playground/demo/test-key-format.ts';

test('keys sort in numeric order, between the prefix and the end key', () => {
  const keys = [1, 2, 10, 999, 1_000_000].map(keyOf);
  assert.deepEqual(keys.toSorted(), keys);
  assert.ok(keys.every((key) => key > KEY_PREFIX && key < KEY_END));
});

test('a key and its value map back to the write number', () => {
  assert.equal(numberOf(keyOf(42), textOf(42)), 42);
});

test('a value under the wrong key, or a foreign key, has no write number', () => {
  assert.equal(numberOf(keyOf(42), textOf(43)), undefined);
  assert.equal(numberOf(`${KEY_PREFIX}42`, textOf(42)), undefined);
  assert.equal(numberOf('else', textOf(42)), undefined);
});
