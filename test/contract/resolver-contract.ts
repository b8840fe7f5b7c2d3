import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { Resolver } from '../../src/adapters/dns/resolver.ts';

/** Two Pods behind the headless Service `demo-peer` in `default`, whose port `peer` is 2380. */
export const PUBLISHED = [
  { name: 'demo-0', address: '127.80.9.10' },
  { name: 'demo-1', address: '127.80.9.11' },
] as const;

const SERVICE_NAME = 'demo-peer.default.svc.cluster.local';

/** The resolver under test, and controls for its name servers. */
export type ResolverUnderContract = {
  readonly resolver: Resolver;
  /** The same resolver with a short timeout, for queries that get no response. */
  readonly impatient: Resolver;
  /** Makes the servers fail all later queries, as CoreDNS does without the Kubernetes API. */
  failServers(): void;
  /** Makes the servers stop responding. */
  silenceServers(): void;
};

/** Defines the tests that every resolver must pass, with servers that publish `PUBLISHED`. */
export function resolverContract(
  label: string,
  start: (t: TestContext) => Promise<ResolverUnderContract>,
): void {
  const never = new AbortController().signal;
  const pod = `demo-1.${SERVICE_NAME}`;

  describe(`${label} satisfies the Resolver contract`, () => {
    it('finds the address of a Pod', async (t) => {
      const { resolver } = await start(t);
      const found = await resolver.addressesOf(pod, never);
      assert.deepEqual(found, { kind: 'found', addresses: ['127.80.9.11'], ttlSeconds: 5 });
    });

    it('ignores case and a trailing dot', async (t) => {
      const { resolver } = await start(t);
      for (const name of [`${pod}.`, pod.toUpperCase()]) {
        assert.equal((await resolver.addressesOf(name, never)).kind, 'found');
      }
    });

    it('finds the addresses of all Pods behind a Service', async (t) => {
      const { resolver } = await start(t);
      const found = await resolver.addressesOf(SERVICE_NAME, never);
      assert.deepEqual(
        found.kind === 'found' && found.addresses.toSorted(),
        PUBLISHED.map(({ address }) => address),
      );
    });

    it('resolves an IP address to itself', async (t) => {
      const { resolver, silenceServers } = await start(t);
      silenceServers();
      const found = await resolver.addressesOf('127.80.9.77', never);
      assert.deepEqual(found.kind === 'found' && found.addresses, ['127.80.9.77']);
    });

    it('returns no-such-name for an unpublished name', async (t) => {
      const { resolver } = await start(t);
      const absent = { kind: 'no-such-name' };
      assert.deepEqual(await resolver.addressesOf(`demo-2.${SERVICE_NAME}`, never), absent);
    });

    it('never tries a search domain', async (t) => {
      const { resolver } = await start(t);
      for (const name of ['demo-0', 'demo-0.demo-peer', 'demo-0.demo-peer.default.svc']) {
        assert.notEqual((await resolver.addressesOf(name, never)).kind, 'found');
      }
    });

    it('returns no-data for a name that has only other record types', async (t) => {
      const { resolver } = await start(t);
      assert.deepEqual(await resolver.addressesOf('default.svc.cluster.local', never), { kind: 'no-data' });
    });

    it('returns unknown if the servers fail', async (t) => {
      const { resolver, failServers } = await start(t);
      failServers();
      assert.equal((await resolver.addressesOf(pod, never)).kind, 'unknown');
    });

    it('returns unknown if the servers do not respond, even for names that do not exist', async (t) => {
      const { impatient, silenceServers } = await start(t);
      silenceServers();
      assert.equal((await impatient.addressesOf(pod, never)).kind, 'unknown');
      assert.equal((await impatient.addressesOf(`demo-2.${SERVICE_NAME}`, never)).kind, 'unknown');
    });

    it('returns unknown for an invalid name', async (t) => {
      const { resolver } = await start(t);
      for (const name of ['', '.', 'a..b', `${'a'.repeat(64)}.b`, 'ä.b', 'a b', `${'a.'.repeat(127)}aa`]) {
        assert.equal((await resolver.addressesOf(name, never)).kind, 'unknown', name);
      }
    });

    it('returns unknown immediately if the lookup is aborted', async (t) => {
      const { resolver, silenceServers } = await start(t);
      silenceServers();
      const controller = new AbortController();
      const pending = resolver.addressesOf(pod, controller.signal);
      controller.abort();
      assert.equal((await pending).kind, 'unknown');
      assert.equal((await resolver.addressesOf(pod, AbortSignal.abort())).kind, 'unknown');
    });
  });
}
