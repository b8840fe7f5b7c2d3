import assert from 'node:assert/strict';
import type { DesiredAuth, DesiredUser } from '../../../src/cluster/auth/plan-auth.ts';
import { type CredentialsVerdict, type ObservedAuth, planAuth } from '../../../src/cluster/auth/plan-auth.ts';
import type { AuthChange } from '../../../src/model/etcd-auth.ts';
import { textOf } from '../../support/fake-auth-api.ts';
import type { FakeAuthStore, FakeUser } from '../../support/fake-auth-store.ts';

export const PASSWORD = 'declared';
export const NONE_WITHHELD: ReadonlySet<string> = new Set();

/** A fake operator that plans and applies changes to a fake etcd, and remembers which passwords it has set. */
export class FakeOperator {
  readonly store: FakeAuthStore;
  readonly desired: DesiredAuth;
  readonly #known = new Set<string>();

  constructor(store: FakeAuthStore, desired: DesiredAuth) {
    this.store = store;
    this.desired = desired;
  }

  plan(): readonly AuthChange[] {
    return planAuth(this.desired, this.#observed());
  }

  /** Applies the changes, and asserts that etcd rejects none of them. */
  apply(changes: readonly AuthChange[]): void {
    for (const change of changes) {
      assert.equal(this.store.apply(change, this.#passwordFor(change)), undefined, textOf(change));
      if (change.kind === 'add-user') {
        this.#known.add(change.user);
      }
    }
  }

  #passwordFor(change: AuthChange): string | undefined {
    const user = this.desired.users.find(({ name }) => 'user' in change && name === change.user);
    return user?.credentials === 'certificate' ? undefined : PASSWORD;
  }

  #observed(): ObservedAuth {
    const { store, desired } = this;
    const byName = new Map(desired.users.map((user) => [user.name, user]));
    return {
      enabled: store.enabled,
      roles: new Map([...store.roles.keys()].map((role) => [role, store.permissionsOf(role)])),
      users: new Map(
        [...store.users].map(([name, user]) => {
          const declared = byName.get(name);
          return [name, { roles: user.roles, credentials: this.#verdictOn(name, user, declared) }];
        }),
      ),
    };
  }

  #verdictOn(name: string, user: FakeUser, declared: DesiredUser | undefined): CredentialsVerdict {
    if (this.#known.has(name) || declared === undefined || declared.credentials === 'withheld') {
      return 'matches';
    }
    if (!this.store.enabled) {
      return 'unchecked';
    }
    const hasPassword = user.password !== undefined;
    if (hasPassword !== (declared.credentials === 'password')) {
      return 'other-kind';
    }
    return !hasPassword || user.password === PASSWORD ? 'matches' : 'other-password';
  }
}
