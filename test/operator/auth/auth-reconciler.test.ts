import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { dataIn } from '../../../src/adapters/kube/kube-object.ts';
import { ROOT } from '../../../src/model/etcd-auth.ts';
import { textOf } from '../../support/fake-auth-api.ts';
import {
  aCluster,
  app,
  aSettledCluster,
  DECLARED,
  LABELS,
  MINUTE_MS,
  machine,
  reader,
  START_MS,
} from './auth-cluster-fixture.ts';

describe('the auth reconciler', () => {
  it('creates roles, users and root, enables authentication, and closes its client', async (t) => {
    const { reconcile, store, connections, takeCalls } = aCluster(t);
    const { outcome, changes, againAtMs } = await reconcile();
    assert.deepEqual(outcome, { kind: 'on', rootHasNoPassword: false, problems: [] });
    assert.deepEqual(changes.map(textOf), [
      'add-role reader',
      'grant-permission reader',
      'add-user root',
      'grant-role root root',
      'add-user app',
      'grant-role app reader',
      'add-user machine',
      'grant-role machine reader',
      'enable',
    ]);
    assert.equal(store.enabled, true);
    assert.equal(store.users.get('app')?.password, 'secret');
    assert.equal(store.users.get('machine')?.password, undefined);
    assert.ok(
      !takeCalls().some((call) => call.startsWith('check ')),
      'passwords that were just set are not checked',
    );
    assert.equal(againAtMs, START_MS + MINUTE_MS);
    assert.deepEqual(connections, ['open 4 as k', 'close']);
  });

  it('generates a root password and stores it in a Secret', async (t) => {
    const { reconcile, records, store, advance, putPassword } = aCluster(t);
    await reconcile();
    const secret = records.get('demo-root');
    assert.deepEqual([secret?.['type'], secret?.metadata.labels], ['Opaque', LABELS]);
    const data = secret === undefined ? new Map<string, string>() : dataIn(secret);
    assert.equal(data.get('username'), ROOT);
    const generated = data.get('password') ?? '';
    assert.match(generated, /^[\w-]{32}$/);
    assert.equal(store.users.get(ROOT)?.password, generated);
    advance(MINUTE_MS);
    await reconcile();
    assert.deepEqual(records.get('demo-root'), secret);
    putPassword('given', 'my own');
    await reconcile({ auth: { ...DECLARED, rootPasswordSecret: { name: 'given' } } });
    assert.equal(store.users.get(ROOT)?.password, 'my own');
  });

  it('makes no calls for a minute, and then only checks the auth status', async (t) => {
    const { reconcile, advance, takeCalls, records } = await aSettledCluster(t);
    advance(-1);
    await reconcile();
    assert.deepEqual(takeCalls(), []);
    advance(1);
    records.calls.length = 0;
    assert.equal((await reconcile()).outcome.kind, 'on');
    assert.deepEqual(takeCalls(), ['status']);
    assert.deepEqual(records.calls.toSorted(), ['read app-password', 'read demo-root']);
  });

  it('only polls the status until it may enable authentication, but reverts drift once it is enabled', async (t) => {
    const { reconcile, takeCalls, store, advance } = aCluster(t);
    assert.equal((await reconcile({ mayEnable: false })).outcome.kind, 'held');
    assert.deepEqual(takeCalls(), ['status']);
    assert.equal(store.users.size, 0);
    await reconcile();
    store.apply({ kind: 'add-user', user: 'mallory' }, 'x');
    advance(MINUTE_MS);
    assert.deepEqual((await reconcile({ mayEnable: false })).changes.map(textOf), ['delete-user mallory']);
  });

  it('removes users and reverts passwords that were changed manually, at the next check', async (t) => {
    const { reconcile, store, takeCalls } = await aSettledCluster(t);
    store.apply({ kind: 'add-user', user: 'mallory' }, 'x');
    store.apply({ kind: 'grant-role', user: 'mallory', role: ROOT }, undefined);
    store.apply({ kind: 'change-password', user: 'app' }, 'x');
    const { outcome, changes } = await reconcile();
    assert.equal(outcome.kind, 'on');
    assert.deepEqual(changes.map(textOf), ['delete-user mallory', 'change-password app']);
    assert.equal(store.verdictOn('app', 'secret'), 'right');
    const checks = takeCalls().filter((call) => call.startsWith('check '));
    assert.deepEqual(checks, ['check root', 'check app', 'check machine', 'check app']);
  });

  it('removes undeclared users even if it knows no password', async (t) => {
    const { reconcile, store, advance } = aCluster(t);
    const auth = { enabled: true, rootPasswordSecret: { name: 'missing' } };
    await reconcile({ auth });
    advance(MINUTE_MS);
    store.apply({ kind: 'add-user', user: 'mallory' }, 'x');
    assert.deepEqual((await reconcile({ auth })).changes.map(textOf), ['delete-user mallory']);
  });

  it('enables authentication again if it was disabled manually', async (t) => {
    const { reconcile, store } = await aSettledCluster(t);
    store.apply({ kind: 'disable' }, undefined);
    store.apply({ kind: 'change-password', user: 'app' }, 'x');
    assert.equal((await reconcile()).outcome.kind, 'on');
    assert.equal(store.enabled, true);
    assert.equal(store.verdictOn('app', 'secret'), 'right');
  });

  it('applies a password that was changed in its Secret', async (t) => {
    const { reconcile, store, putPassword, takeCalls } = await aSettledCluster(t);
    putPassword('app-password', 'another');
    assert.deepEqual((await reconcile()).changes.map(textOf), ['change-password app']);
    assert.equal(store.verdictOn('app', 'another'), 'right');
    const checks = takeCalls().filter((call) => call.startsWith('check '));
    assert.deepEqual(checks, ['check app', 'check app'], 'no other user is checked');
  });

  it('checks each password once per operator process', async (t) => {
    const { reconcile, restart, takeCalls, advance } = await aSettledCluster(t);
    restart();
    assert.deepEqual((await reconcile()).changes, []);
    assert.deepEqual(takeCalls(), ['status', 'roles', 'users', 'check root', 'check app', 'check machine']);
    advance(MINUTE_MS);
    await reconcile();
    assert.deepEqual(takeCalls(), ['status']);
  });

  it('re-creates a user that should no longer have a password', async (t) => {
    const { reconcile, store } = await aSettledCluster(t);
    await reconcile({ auth: { ...DECLARED, users: [{ name: 'app', roles: ['reader'] }, machine] } });
    assert.deepEqual(store.users.get('app'), { roles: ['reader'], password: undefined });
  });

  it('applies everything else if a Secret or its key is missing, and removes no user for that reason', async (t) => {
    const { reconcile, store, records, putPassword, advance } = await aSettledCluster(t);
    const more = { name: 'more', passwordSecret: { name: 'more-password' } };
    const auth = { ...DECLARED, users: [app, more, machine] };
    records.put('app-password', undefined);
    putPassword('more-password', 'x', 'other');
    store.apply({ kind: 'revoke-role', user: 'app', role: 'reader' }, undefined);
    const { outcome } = await reconcile({ auth });
    assert.ok(outcome.kind === 'on');
    assert.deepEqual(
      outcome.problems.map(({ reason, user }) => `${reason} ${user}`),
      ['SecretMissing app', 'SecretMissing more'],
    );
    assert.match(outcome.problems[0]?.message ?? '', /app-password.*user app.*not exist/);
    assert.match(outcome.problems[1]?.message ?? '', /more-password.*user more.*key "password"/);
    assert.deepEqual(store.users.get('app'), { roles: ['reader'], password: 'secret' });
    assert.equal(store.users.has('more'), false);
    putPassword('more-password', 'y');
    putPassword('app-password', 'z');
    advance(MINUTE_MS);
    assert.deepEqual((await reconcile({ auth })).outcome, {
      kind: 'on',
      rootHasNoPassword: false,
      problems: [],
    });
    assert.deepEqual([store.verdictOn('more', 'y'), store.verdictOn('app', 'z')], ['right', 'right']);
  });

  it('does not send etcd a password that it would reject', async (t) => {
    const { reconcile, putPassword, store } = aCluster(t);
    for (const [password, why] of [
      ['', 'empty'],
      ['é'.repeat(37), '74 bytes.*72'],
      [Buffer.from('fffe', 'hex'), 'UTF-8'],
    ] as const) {
      putPassword('app-password', password);
      const { outcome } = await reconcile({
        auth: { ...DECLARED, users: [app], roles: [reader, { name: why }] },
      });
      assert.ok(outcome.kind === 'on' && outcome.problems.length === 1);
      assert.partialDeepStrictEqual(outcome.problems[0], { reason: 'PasswordUnusable', user: 'app' });
      assert.match(outcome.problems[0]?.message ?? '', new RegExp(`app-password.*user app.*${why}`));
    }
    assert.equal(store.users.has('app'), false);
    putPassword('app-password', 'secret\n');
    await reconcile();
    assert.equal(store.verdictOn('app', 'secret\n'), 'right', 'the password is not trimmed');
  });

  it('gives root a random password while its Secret is missing', async (t) => {
    const { reconcile, store, putPassword, advance } = aCluster(t);
    const auth = { ...DECLARED, rootPasswordSecret: { name: 'given' } };
    const { outcome } = await reconcile({ auth });
    assert.deepEqual(outcome.kind === 'on' && outcome.problems.map(({ user }) => user), [ROOT]);
    assert.equal(store.enabled, true);
    assert.match(store.users.get(ROOT)?.password ?? '', /^[\w-]{32}$/);
    putPassword('given', 'mine');
    advance(MINUTE_MS);
    await reconcile({ auth });
    assert.equal(store.users.get(ROOT)?.password, 'mine');
  });

  it('reports a root user that was created without a password', async (t) => {
    const { reconcile, store } = aCluster(t);
    store.apply({ kind: 'add-user', user: ROOT }, undefined);
    store.apply({ kind: 'grant-role', user: ROOT, role: ROOT }, undefined);
    store.apply({ kind: 'enable' }, undefined);
    assert.deepEqual((await reconcile()).outcome, { kind: 'on', rootHasNoPassword: true, problems: [] });
  });

  it('disables authentication without changing users and roles or reading Secrets', async (t) => {
    const { reconcile, store, records, advance } = await aSettledCluster(t);
    const users = new Map(store.users);
    records.calls.length = 0;
    const { outcome, changes } = await reconcile({ auth: undefined });
    assert.deepEqual([outcome, changes], [{ kind: 'off' }, [{ kind: 'disable' }]]);
    assert.equal(store.enabled, false);
    assert.deepEqual(store.users, users);
    assert.deepEqual(records.calls, []);
    advance(MINUTE_MS);
    assert.deepEqual((await reconcile({ auth: undefined })).changes, []);
  });

  it('spreads many changes over several short reconciles', async (t) => {
    const { reconcile, takeCalls, store } = aCluster(t);
    const permissions = Array.from(
      { length: 64 },
      (_, index) => ({ access: 'Read', key: `${index}` }) as const,
    );
    const roles = Array.from({ length: 16 }, (_, index) => ({ name: `r${index}`, permissions }));
    let reconciles = 0;
    for (let outcome = ''; outcome !== 'on'; reconciles++) {
      ({ kind: outcome } = (await reconcile({ auth: { enabled: true, roles } })).outcome);
      assert.ok(outcome === 'on' || outcome === 'unfinished');
      assert.ok(takeCalls().length <= 410);
    }
    assert.equal(reconciles, 4, 'the last reconcile finds nothing to change');
    assert.ok([...store.roles.values()].every(({ length }) => length === 64));
  });

  it('reports why Secrets are unavailable, and does not call etcd', async (t) => {
    const { reconcile, records, takeCalls } = aCluster(t);
    for (const name of ['demo-root', 'demo-root-quorate']) {
      records.put(name, { metadata: { name, uid: 'u', resourceVersion: '1' }, data: {} });
    }
    assert.deepEqual((await reconcile()).outcome, { kind: 'name-taken', secret: 'demo-root-quorate' });
    records.mode = { kind: 'refused', status: 403, reason: 'Forbidden', message: 'secrets is forbidden' };
    assert.equal((await reconcile()).outcome.kind, 'forbidden');
    records.mode = { kind: 'unknown', why: 'no answer in time' };
    assert.equal((await reconcile()).outcome.kind, 'unknown');
    assert.deepEqual(takeCalls(), []);
  });

  it('stores the root password under a fallback name if another owner has the default name', async (t) => {
    const { reconcile, records, store } = aCluster(t);
    const theirs = { metadata: { name: 'demo-root', uid: 'u', resourceVersion: '1' }, data: {} };
    records.put('demo-root', theirs);
    assert.equal((await reconcile()).outcome.kind, 'on');
    assert.deepEqual(records.get('demo-root')?.['data'], {});
    const secret = records.get('demo-root-quorate');
    assert.ok(secret !== undefined);
    assert.equal(store.users.get(ROOT)?.password, dataIn(secret).get('password'));
  });

  it('never includes a password in its result', async (t) => {
    const cluster = aCluster(t);
    cluster.putPassword('app-password', 'hunter2-hunter2');
    const results = [await cluster.reconcile()];
    cluster.etcd.silence = 'no';
    cluster.advance(MINUTE_MS);
    results.push(await cluster.reconcile());
    const root = cluster.store.users.get(ROOT)?.password ?? '';
    assert.notEqual(root, '');
    for (const secret of ['hunter2', root]) {
      assert.ok(!JSON.stringify(results).includes(secret));
    }
  });
});
