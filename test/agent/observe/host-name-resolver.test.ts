import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { Resolver } from '../../../src/adapters/dns/resolver.ts';
import { createAddressBook } from '../../../src/agent/observe/host-name-resolver.ts';
import { aFakeResolver } from '../../support/fake-resolver.ts';

const OWN = { host: 'demo-2', address: '127.80.0.12' };

type LookupResult = { readonly error: unknown; readonly found: unknown };

function lookUp(t: TestContext, resolver: Resolver, all: boolean, host = 'demo-0'): Promise<LookupResult> {
  const { promise, resolve } = Promise.withResolvers<LookupResult>();
  createAddressBook(resolver, OWN, t.signal).lookup(host, { all }, (error, found) =>
    resolve({ error, found }),
  );
  return promise;
}

describe('an address book', () => {
  const resolver = aFakeResolver({ 'demo-0': ['127.80.0.10', '127.80.0.20'] });

  it('returns the first address of a name', async (t) => {
    const book = createAddressBook(resolver, OWN, t.signal);
    assert.equal(await book.addressOf('demo-0', t.signal), '127.80.0.10');
    assert.equal(await book.addressOf('demo-9', t.signal), undefined);
  });

  it('supports both callback forms of a socket lookup', async (t) => {
    assert.deepEqual(await lookUp(t, resolver, false), { error: null, found: '127.80.0.10' });
    assert.deepEqual(await lookUp(t, resolver, true), {
      error: null,
      found: [{ address: '127.80.0.10', family: 4 }],
    });
  });

  it('dials its own name without DNS, but still uses DNS for addressOf', async (t) => {
    const silent = aFakeResolver({});
    assert.deepEqual(await lookUp(t, silent, false, 'demo-2'), { error: null, found: '127.80.0.12' });
    assert.equal(await createAddressBook(silent, OWN, t.signal).addressOf('demo-2', t.signal), undefined);
  });

  it('reports a name without an address to sockets as ENOTFOUND', async (t) => {
    const { error } = await lookUp(t, aFakeResolver({}), true);
    assert.ok(error instanceof Error && 'code' in error);
    assert.equal(error.code, 'ENOTFOUND');
    assert.match(error.message, /demo-0 has no address/);
  });

  it('passes on errors that the resolver throws', async (t) => {
    const broken: Resolver = { ...resolver, addressesOf: () => Promise.reject('broken') };
    const { error } = await lookUp(t, broken, false);
    assert.ok(error instanceof Error);
    assert.equal(error.message, 'broken');
    const worse: Resolver = { ...resolver, addressesOf: () => Promise.reject(new Error('worse')) };
    assert.deepEqual((await lookUp(t, worse, false)).error, new Error('worse'));
  });
});
