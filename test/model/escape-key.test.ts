import assert from 'node:assert/strict';
import { test } from 'node:test';
import { escapeKey } from '../../src/model/escape-key.ts';

test('a key cannot control a terminal, and text stays readable', () => {
  assert.equal(escapeKey(Buffer.from('/app/größe 名')), '/app/größe 名');
  assert.equal(
    escapeKey(Buffer.from('a\u001b[2J\n\\x00\u202e\u009b')),
    String.raw`a\x1b[2J\x0a\\x00\xe2\x80\xae\xc2\x9b`,
  );
  assert.equal(escapeKey(Buffer.of(0x61, 0xff, 0, 0x5c)), String.raw`a\xff\x00\\`);
  assert.equal(escapeKey(Buffer.alloc(1_000_000, 'k')), `${'k'.repeat(200)}…`);
});
