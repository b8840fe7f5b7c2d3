import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { desiredAuthOf } from '../../../src/cluster/auth/plan-auth.ts';
import fc from '../../support/fast-check.ts';

const NONE_WITHHELD: ReadonlySet<string> = new Set();

/** Returns the start and the end, as text, of the range for a permission with this key. */
function permissionOf(key: string, prefix?: boolean): readonly string[] {
  const declared = { access: 'Read', key, ...(prefix === undefined ? {} : { prefix }) } as const;
  const [role] = desiredAuthOf({ roles: [{ name: 'r', permissions: [declared] }] }, NONE_WITHHELD).roles;
  const [permission] = role?.permissions ?? [];
  assert.ok(permission !== undefined && role?.permissions.length === 1);
  return [permission.key, permission.rangeEnd].map((end) => Buffer.from(end, 'hex').toString('latin1'));
}

describe('the desired users and roles', () => {
  it('always include root, with only the root role', () => {
    assert.deepEqual(desiredAuthOf({}, NONE_WITHHELD), {
      unmanaged: 'Remove',
      roles: [],
      users: [{ name: 'root', roles: ['root'], credentials: 'password' }],
    });
  });

  it('distinguish password users from certificate users', () => {
    const users = [
      { name: 'app', passwordSecret: { name: 's' } },
      { name: 'machine', roles: ['root'] },
    ];
    assert.deepEqual(desiredAuthOf({ users }, NONE_WITHHELD).users.slice(1), [
      { name: 'app', roles: [], credentials: 'password' },
      { name: 'machine', roles: ['root'], credentials: 'certificate' },
    ]);
    const withheld = desiredAuthOf({ users }, new Set(['root', 'app', 'machine'])).users;
    assert.deepEqual(
      withheld.map(({ credentials }) => credentials),
      ['withheld', 'withheld', 'certificate'],
    );
  });

  it('support a single key, a prefix, and all keys', () => {
    assert.deepEqual(permissionOf('/app'), ['/app', '']);
    assert.deepEqual(permissionOf('/app', false), ['/app', '']);
    assert.deepEqual(permissionOf('/app/', true), ['/app/', '/app0']);
    assert.deepEqual(permissionOf('', true), ['\0', '\0']);
  });

  it('map a prefix to a range with exactly the keys that start with it', () => {
    fc.assert(
      fc.property(
        fc.string({ minLength: 1, unit: 'binary' }),
        fc.string({ unit: 'binary' }),
        (prefix, other) => {
          const [first = '', end = ''] = permissionOf(prefix, true);
          const isInRange = (key: string): boolean => {
            const bytes = Buffer.from(key).toString('latin1');
            return bytes >= first && bytes < end;
          };
          assert.ok(isInRange(prefix + other));
          assert.equal(isInRange(other), Buffer.from(other).toString('latin1').startsWith(first));
        },
      ),
    );
  });

  it('merge permissions for the same range, so that Read and Write become ReadWrite', () => {
    const permissions = [
      { access: 'Read', key: 'a' },
      { access: 'Write', key: 'b' },
      { access: 'Write', key: 'a' },
      { access: 'Write', key: 'b', prefix: false },
      { access: 'Read', key: 'a', prefix: true },
    ] as const;
    const [role] = desiredAuthOf({ roles: [{ name: 'r', permissions }] }, NONE_WITHHELD).roles;
    assert.deepEqual(role?.permissions, [
      { key: '61', rangeEnd: '', access: 'ReadWrite' },
      { key: '62', rangeEnd: '', access: 'Write' },
      { key: '61', rangeEnd: '62', access: 'Read' },
    ]);
  });
});
