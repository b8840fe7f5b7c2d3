import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AuthSpec } from '../../../src/api/types/security-spec.ts';
import { desiredAuthOf, rangeName } from '../../../src/cluster/auth/plan-auth.ts';
import { type AuthChange, ROOT } from '../../../src/model/etcd-auth.ts';
import { anAuthSpec, aStore } from '../../operator/auth/auth-arbitraries.ts';
import { FakeOperator, NONE_WITHHELD, PASSWORD } from '../../operator/auth/fake-operator.ts';
import { textOf } from '../../support/fake-auth-api.ts';
import { FakeAuthStore } from '../../support/fake-auth-store.ts';
import fc from '../../support/fast-check.ts';

/** Asserts that etcd has exactly the declared users and roles, as far as etcd allows them to be changed. */
function assertAsDeclared({ store, desired }: FakeOperator, before: FakeAuthStore): void {
  assert.equal(store.enabled, true);
  const withheld = desired.users
    .filter(({ credentials }) => credentials === 'withheld')
    .map(({ name }) => name);
  const users = desired.users.filter(
    ({ name }) => name === ROOT || !withheld.includes(name) || before.users.has(name),
  );
  assert.deepEqual([...store.users.keys()].toSorted(), users.map(({ name }) => name).toSorted());
  for (const { name, roles, credentials } of users) {
    const user = store.users.get(name);
    assert.deepEqual(user?.roles, roles.toSorted(), name);
    const rootHadNone =
      name === ROOT && before.users.has(ROOT) && before.users.get(ROOT)?.password === undefined;
    if (credentials !== 'withheld' && !rootHadNone) {
      assert.equal(user?.password, credentials === 'password' ? PASSWORD : undefined, name);
    }
  }
  const roles = [...store.roles.keys()].filter((role) => role !== ROOT);
  assert.deepEqual(roles.toSorted(), desired.roles.map(({ name }) => name).toSorted());
  for (const { name, permissions } of desired.roles) {
    const summaryOf = (each: (typeof permissions)[number]): string => `${rangeName(each)} ${each.access}`;
    assert.deepEqual(store.roles.get(name)?.map(summaryOf).toSorted(), permissions.map(summaryOf).toSorted());
  }
}

/** Returns an independent copy of `store`. */
function copyOf(store: FakeAuthStore): FakeAuthStore {
  const copy = new FakeAuthStore();
  Object.assign(copy, { enabled: store.enabled, revision: store.revision });
  for (const [name, user] of store.users) {
    copy.users.set(name, user);
  }
  for (const [name, permissions] of store.roles) {
    copy.roles.set(name, permissions);
  }
  return copy;
}

const aWithheldSet = fc.uniqueArray(fc.constantFrom('app', 'ops', ROOT)).map((names) => new Set(names));

describe('the plan for users and roles', () => {
  it('reaches the declared state from any state, and is then empty', () => {
    fc.assert(
      fc.property(aStore, anAuthSpec, aWithheldSet, (store, spec, withheld) => {
        const operator = new FakeOperator(copyOf(store), desiredAuthOf(spec, withheld));
        operator.apply(operator.plan());
        // A password that could not be checked before is checked once authentication is enabled.
        operator.apply(operator.plan().filter(({ kind }) => kind === 'change-password'));
        assertAsDeclared(operator, store);
        assert.deepEqual(operator.plan().filter(isNotRootPasswordChange), []);
      }),
    );
  });

  it('reaches the declared state after any interruption and an operator restart', () => {
    fc.assert(
      fc.property(aStore, anAuthSpec, fc.nat(), (store, spec, at) => {
        const desired = desiredAuthOf(spec, NONE_WITHHELD);
        const first = new FakeOperator(copyOf(store), desired);
        const changes = first.plan();
        first.apply(changes.slice(0, at % (changes.length + 1)));
        const before = copyOf(first.store);
        const second = new FakeOperator(first.store, desired);
        second.apply(second.plan());
        assertAsDeclared(second, before);
      }),
    );
  });

  it('never removes root or its role, and grants nothing while an undeclared user exists', () => {
    fc.assert(
      fc.property(aStore, anAuthSpec, (store, spec) => {
        const operator = new FakeOperator(copyOf(store), desiredAuthOf(spec, NONE_WITHHELD));
        const declared = new Set(operator.desired.users.map(({ name }) => name));
        for (const change of operator.plan()) {
          assert.notDeepEqual(change, { kind: 'delete-user', user: ROOT });
          assert.notDeepEqual(change, { kind: 'revoke-role', user: ROOT, role: ROOT });
          operator.apply([change]);
          if (change.kind === 'grant-permission' || change.kind === 'grant-role') {
            assert.ok([...operator.store.users.keys()].every((name) => declared.has(name)));
          }
        }
      }),
    );
  });

  it('leaves undeclared users and roles alone with unmanaged: Keep, and still reconciles the rest', () => {
    fc.assert(
      fc.property(aStore, anAuthSpec, (store, spec) => {
        const operator = new FakeOperator(
          copyOf(store),
          desiredAuthOf({ ...spec, unmanaged: 'Keep' }, NONE_WITHHELD),
        );
        const alone = new FakeOperator(copyOf(store), desiredAuthOf(spec, NONE_WITHHELD));
        const [users, roles] = [operator.desired.users, operator.desired.roles].map(
          (list) => new Set(list.map(({ name }) => name)),
        );
        for (const each of [operator, alone]) {
          each.apply(each.plan());
        }
        for (const name of store.users.keys()) {
          const expected = users?.has(name) ? alone.store : store;
          assert.deepEqual(operator.store.users.get(name), expected.users.get(name), name);
        }
        for (const name of store.roles.keys()) {
          const expected = roles?.has(name) ? alone.store : store;
          assert.deepEqual(operator.store.roles.get(name), expected.roles.get(name), name);
        }
      }),
    );
  });

  it('enables authentication last, and only if it is disabled', () => {
    fc.assert(
      fc.property(aStore, anAuthSpec, (store, spec) => {
        const kinds = new FakeOperator(store, desiredAuthOf(spec, NONE_WITHHELD))
          .plan()
          .map(({ kind }) => kind);
        assert.equal(kinds.indexOf('enable'), store.enabled ? -1 : kinds.length - 1);
      }),
    );
  });
});

/** Filters out changes to root's password, which etcd ignores if root was created without a password. */
function isNotRootPasswordChange(change: AuthChange): boolean {
  return change.kind !== 'change-password' || change.user !== ROOT;
}

type Case = readonly [situation: string, store: FakeAuthStore, spec: AuthSpec, expected: readonly string[]];

const app = { name: 'app', roles: ['reader'], passwordSecret: { name: 'app-password' } };
const reader = { name: 'reader', permissions: [{ access: 'Read', key: '/app/', prefix: true }] } as const;
const declared: AuthSpec = { users: [app], roles: [reader] };

/** Returns a store that matches `declared`, with `changes` applied afterwards. */
function aSettledStore(
  ...changes: readonly (readonly [change: AuthChange, password?: string])[]
): FakeAuthStore {
  const operator = new FakeOperator(new FakeAuthStore(), desiredAuthOf(declared, NONE_WITHHELD));
  operator.apply(operator.plan());
  for (const [change, password] of changes) {
    assert.equal(operator.store.apply(change, password), undefined);
  }
  return operator.store;
}

const APP = { key: '2f6170702f', rangeEnd: '2f61707030' };

const CASES: readonly Case[] = [
  [
    'etcd has no users or roles',
    new FakeAuthStore(),
    declared,
    [
      'add-role reader',
      'grant-permission reader',
      'add-user root',
      'grant-role root root',
      'add-user app',
      'grant-role app reader',
      'enable',
    ],
  ],
  ['everything matches the spec', aSettledStore(), declared, []],
  [
    'a password was changed',
    aSettledStore([{ kind: 'change-password', user: 'app' }, 'x']),
    declared,
    ['change-password app'],
  ],
  [
    'a user was re-created without a password',
    aSettledStore([{ kind: 'delete-user', user: 'app' }], [{ kind: 'add-user', user: 'app' }]),
    declared,
    ['delete-user app', 'add-user app', 'grant-role app reader'],
  ],
  [
    'a user switches to certificate authentication',
    aSettledStore(),
    { ...declared, users: [{ name: 'app', roles: ['reader'] }] },
    ['delete-user app', 'add-user app', 'grant-role app reader'],
  ],
  [
    'a user was added and another was granted a role',
    aSettledStore(
      [{ kind: 'add-user', user: 'mallory' }, 'x'],
      [{ kind: 'grant-role', user: 'mallory', role: ROOT }],
      [{ kind: 'grant-role', user: 'app', role: ROOT }],
    ),
    declared,
    ['delete-user mallory', 'revoke-role app root'],
  ],
  [
    'a role was added and another was widened',
    aSettledStore(
      [{ kind: 'add-role', role: 'more' }],
      [
        {
          kind: 'grant-permission',
          role: 'reader',
          permission: { key: '00', rangeEnd: '00', access: 'Read' },
        },
      ],
      [{ kind: 'grant-permission', role: 'reader', permission: { ...APP, access: 'ReadWrite' } }],
    ),
    declared,
    ['grant-permission reader', 'revoke-permission reader', 'delete-role more'],
  ],
  [
    'a range has two permissions',
    aSettledStore(
      [{ kind: 'grant-permission', role: 'reader', permission: { ...APP, rangeEnd: '', access: 'Read' } }],
      [{ kind: 'revoke-permission', role: 'reader', range: APP }],
      [{ kind: 'grant-permission', role: 'reader', permission: { ...APP, access: 'Write' } }],
      [{ kind: 'grant-permission', role: 'reader', permission: { ...APP, access: 'Read' } }],
    ),
    declared,
    ['revoke-permission reader', 'grant-permission reader', 'revoke-permission reader'],
  ],
  ['the root role exists explicitly', aSettledStore([{ kind: 'add-role', role: ROOT }]), declared, []],
  [
    'authentication was disabled',
    aSettledStore([{ kind: 'disable' }]),
    declared,
    ['change-password root', 'delete-user app', 'add-user app', 'grant-role app reader', 'enable'],
  ],
];

describe('the plan', () => {
  for (const [situation, store, spec, expected] of CASES) {
    it(`is ${expected.length === 0 ? 'empty' : expected.join(', ')} when ${situation}`, () => {
      const operator = new FakeOperator(store, desiredAuthOf(spec, NONE_WITHHELD));
      assert.deepEqual(operator.plan().map(textOf), expected);
    });
  }

  it('still grants roles if passwords are unreadable, but changes no password and creates only root', () => {
    const withheld = new Set(['app', ROOT]);
    const changed = aSettledStore(
      [{ kind: 'change-password', user: 'app' }, 'x'],
      [{ kind: 'revoke-role', user: 'app', role: 'reader' }],
    );
    const [kept, fresh] = [changed, new FakeAuthStore()].map((store) =>
      new FakeOperator(store, desiredAuthOf(declared, withheld)).plan().map(textOf),
    );
    assert.deepEqual(kept, ['grant-role app reader']);
    assert.deepEqual(fresh, [
      'add-role reader',
      'grant-permission reader',
      'add-user root',
      'grant-role root root',
      'enable',
    ]);
  });
});
