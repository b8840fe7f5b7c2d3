import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Lookup } from '../../src/adapters/dns/resolver.ts';
import { findClusterDomain } from '../../src/operator/cluster-domain.ts';

const SIGNAL = new AbortController().signal;
const API = '10.96.0.1';

const found = (address: string): Lookup => ({ kind: 'found', addresses: [address], ttlSeconds: 5 });

/** As a kubelet writes it for a Pod that asks the cluster's DNS. */
const searching = (domain: string): string =>
  `nameserver 10.96.0.10\nsearch quorate-system.svc.${domain} svc.${domain} ${domain} example.com\noptions ndots:5\n`;

type Case = {
  readonly flag: string;
  readonly resolvConf?: string;
  /** Answers by domain, where the API server is known under it, or not. */
  readonly says?: Readonly<Record<string, Lookup>>;
  readonly expected: string;
  readonly isAdvised?: true;
};

const CASES: Readonly<Record<string, Case>> = {
  'what the flag says, where the Pod’s own domain is the same': {
    flag: 'cluster.local',
    expected: 'cluster.local',
  },
  'the Pod’s own, where the flag’s is none': {
    flag: 'corp.internal',
    says: { 'cluster.local': found(API) },
    expected: 'cluster.local',
    isAdvised: true,
  },
  'the Pod’s own, where somebody else answers for the flag’s, as a wildcard does': {
    flag: 'corp.internal',
    says: { 'cluster.local': found(API), 'corp.internal': found('192.0.2.1') },
    expected: 'cluster.local',
    isAdvised: true,
  },
  'what the flag says, where DNS knows both': {
    flag: 'corp.internal',
    says: { 'cluster.local': found(API), 'corp.internal': found(API) },
    expected: 'corp.internal',
  },
  'what the flag says outside of a cluster, where nobody is asked': {
    flag: 'corp.internal',
    resolvConf: 'nameserver 192.168.0.1\nsearch home.example\n',
    expected: 'corp.internal',
  },
  'the usual one, unless told otherwise': { flag: 'auto', expected: 'cluster.local' },
  'the Pod’s own, where the usual one is none': {
    flag: 'auto',
    resolvConf: searching('corp.internal'),
    says: { 'corp.internal': found(API) },
    expected: 'corp.internal',
  },
  'the usual one, where DNS knows that as well: clusters may go by it': {
    flag: 'auto',
    resolvConf: searching('corp.internal'),
    says: { 'corp.internal': found(API), 'cluster.local': found(API) },
    expected: 'cluster.local',
  },
};

describe('the cluster domain', () => {
  for (const [title, { flag, resolvConf, says = {}, expected, isAdvised }] of Object.entries(CASES)) {
    it(`is ${title}`, async () => {
      const addressesOf = async (name: string): Promise<Lookup> =>
        says[name.replace('kubernetes.default.svc.', '')] ?? { kind: 'no-such-name' };
      const deps = {
        resolver: { addressesOf },
        resolvConf: resolvConf ?? searching('cluster.local'),
        onFailure: assert.fail,
        pause: assert.fail,
      };
      const domain = await findClusterDomain(flag, deps, SIGNAL);
      assert.equal(domain.name, expected);
      if (isAdvised === true) {
        assert.match(
          domain.advice ?? '',
          /--cluster-domain=corp\.internal, and kubernetes\.default\.svc\.corp\.internal/,
        );
      } else {
        assert.equal(domain.advice, undefined);
      }
    });
  }

  it('is asked for again while DNS does not say, since a wrong one would rename every member', async () => {
    const failures: string[] = [];
    const addressesOf = async (name: string): Promise<Lookup> => {
      const isUp = failures.length === 2;
      const said = name.endsWith('.local') ? found(API) : ({ kind: 'no-such-name' } as const);
      return isUp ? said : { kind: 'unknown', why: 'no answer' };
    };
    const deps = {
      resolver: { addressesOf },
      resolvConf: searching('cluster.local'),
      onFailure: (why: string) => void failures.push(why),
      pause: async () => {},
    };
    assert.equal((await findClusterDomain('corp.internal', deps, SIGNAL)).name, 'cluster.local');
    assert.match(failures[1] ?? '', /is corp\.internal or cluster\.local \(no answer\)$/);
  });
});
