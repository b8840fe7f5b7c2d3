import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AuthChange } from '../../../../../src/model/etcd-auth.ts';
import { authEvents } from '../../../../../src/operator/cluster/status/events/cluster-events.ts';

const RANGE = { key: '61', rangeEnd: '' };

/** Returns the Events, formatted as `type reason: message`. */
function eventsOf(...changes: readonly AuthChange[]): readonly string[] {
  return authEvents(changes).map(({ type, reason, message }) => `${type} ${reason}: ${message}`);
}

describe('changes to users and roles', () => {
  it('produce no Event if there are none', () => {
    assert.deepEqual(eventsOf(), []);
  });

  it('are reported in one Event that lists each name once', () => {
    assert.deepEqual(
      eventsOf(
        { kind: 'delete-user', user: 'mallory' },
        { kind: 'add-role', role: 'reader' },
        { kind: 'grant-permission', role: 'reader', permission: { ...RANGE, access: 'Read' } },
        { kind: 'revoke-permission', role: 'writer', range: RANGE },
        { kind: 'add-user', user: 'app' },
        { kind: 'grant-role', user: 'app', role: 'reader' },
        { kind: 'delete-user', user: 'machine' },
        { kind: 'add-user', user: 'machine' },
        { kind: 'change-password', user: 'ops' },
        { kind: 'revoke-role', user: 'dev', role: 'reader' },
        { kind: 'delete-role', role: 'old' },
      ),
      [
        'Normal AuthChanged: Users added: app. Users removed: mallory. Users changed: machine, ops, dev. Roles added: reader. Roles removed: old. Roles changed: writer.',
      ],
    );
  });

  it('are reported along with enabling or disabling authentication', () => {
    assert.deepEqual(eventsOf({ kind: 'add-user', user: 'root' }, { kind: 'enable' }), [
      'Normal AuthChanged: Users added: root.',
      'Normal AuthEnabled: Authentication is enabled.',
    ]);
    assert.deepEqual(eventsOf({ kind: 'disable' }), ['Warning AuthDisabled: Authentication is disabled.']);
  });

  it('list the first few names, and count the rest', () => {
    const users = Array.from(
      { length: 60 },
      (_, index) => ({ kind: 'delete-user', user: `u${index}` }) as const,
    );
    assert.deepEqual(eventsOf(...users), [
      'Normal AuthChanged: Users removed: u0, u1, u2, u3, u4, u5, u6, u7 and 52 more.',
    ]);
    assert.equal(eventsOf({ kind: 'delete-user', user: 'x'.repeat(9_999) })[0]?.length, 100);
  });
});
