import assert from 'node:assert/strict';
import { join } from 'node:path';
import { test } from 'node:test';
import { stateFlagOf, stateFolderOf } from '../../../src/playground/commands/state-folder.ts';

test('prefers --state, then QUORATE_STATE, then XDG_STATE_HOME, then the home directory', () => {
  const env = { QUORATE_STATE: '/var/q', XDG_STATE_HOME: '/xdg', HOME: '/home/me' };
  assert.equal(stateFolderOf('/here', env), '/here');
  assert.equal(stateFolderOf(undefined, env), '/var/q');
  assert.equal(stateFolderOf(undefined, { ...env, QUORATE_STATE: '' }), '/xdg/quorate/local');
  assert.equal(stateFolderOf(undefined, { HOME: '/home/me' }), '/home/me/.local/state/quorate/local');
});

test('resolves a relative directory, and ignores a relative XDG_STATE_HOME', () => {
  assert.equal(stateFolderOf('here', {}), join(process.cwd(), 'here'));
  assert.equal(
    stateFolderOf(undefined, { XDG_STATE_HOME: 'state', HOME: '/home/me' }),
    '/home/me/.local/state/quorate/local',
  );
});

test('adds --state to suggested commands only if the user set it', () => {
  assert.equal(stateFlagOf('/here'), ' --state /here');
  assert.equal(stateFlagOf(undefined), '');
});
