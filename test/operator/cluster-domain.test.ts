import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Lookup } from '../../src/adapters/dns/resolver.ts';
import { findClusterDomain } from '../../src/operator/cluster-domain.ts';

const SIGNAL = new AbortController().signal;
const API = '10.96.0.1';

const found = (address: string): Lookup => ({ kind: 'found', addresses: [address], ttlSeconds: 5 });

/** The resolv.conf that a kubelet writes for a Pod that uses the cluster DNS. */
const searching = (domain: string): string =>
  `nameserver 10.96.0.10\nsearch quorate-system.svc.${domain} svc.${domain} ${domain} example.com\noptions ndots:5\n`;

type Case = {
  readonly flag: string;
  readonly resolvConf?: string;
  /** The DNS response for the API server's name in each domain. */
  readonly says?: Readonly<Record<string, Lookup>>;
  readonly expected: string;
  readonly isAdvised?: true;
};

const CASES: Readonly<Record<string, Case>> = {
  'the flag value if the Pod has the same domain': {
    flag: 'cluster.local',
    expected: 'cluster.local',
  },
  'the Pod’s domain if the flag value does not resolve': {
    flag: 'corp.internal',
    says: { 'cluster.local': found(API) },
    expected: 'cluster.local',
    isAdvised: true,
  },
  'the Pod’s domain if the flag value resolves to another address, as with wildcard DNS': {
    flag: 'corp.internal',
    says: { 'cluster.local': found(API), 'corp.internal': found('192.0.2.1') },
    expected: 'cluster.local',
    isAdvised: true,
  },
  'the flag value if both domains resolve': {
    flag: 'corp.internal',
    says: { 'cluster.local': found(API), 'corp.internal': found(API) },
    expected: 'corp.internal',
  },
  'the flag value outside of a cluster, without a DNS query': {
    flag: 'corp.internal',
    resolvConf: 'nameserver 192.168.0.1\nsearch home.example\n',
    expected: 'corp.internal',
  },
  'cluster.local by default': { flag: 'auto', expected: 'cluster.local' },
  'the Pod’s domain if cluster.local does not resolve': {
    flag: 'auto',
    resolvConf: searching('corp.internal'),
    says: { 'corp.internal': found(API) },
    expected: 'corp.internal',
  },
  'the Pod’s domain if the server to which cluster.local is forwarded never answers': {
    flag: 'auto',
    resolvConf: searching('corp.internal'),
    says: { 'corp.internal': found(API), 'cluster.local': { kind: 'unknown', why: 'SERVFAIL' } },
    expected: 'corp.internal',
  },
  'the flag if its lookups keep failing': {
    flag: 'old.example',
    says: { 'cluster.local': found(API), 'old.example': { kind: 'unknown', why: 'SERVFAIL' } },
    expected: 'old.example',
  },
  'cluster.local if both domains resolve, because existing clusters may use it': {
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
        onFailure: () => {},
        pause: async () => {},
      };
      const domain = await findClusterDomain(flag, deps, SIGNAL);
      assert.ok(typeof domain === 'object');
      assert.equal(domain.name, expected);
      if (isAdvised === true) {
        assert.match(
          domain.advice ?? '',
          /--cluster-domain=corp\.internal.*kubernetes\.default\.svc\.corp\.internal/,
        );
      } else {
        assert.equal(domain.advice, undefined);
      }
    });
  }

  it('is queried again while DNS does not respond, because a wrong domain would rename every member', async () => {
    const failures: string[] = [];
    const addressesOf = async (name: string): Promise<Lookup> => {
      const isUp = failures.length === 2;
      const response = name.endsWith('.local') ? found(API) : ({ kind: 'no-such-name' } as const);
      return isUp ? response : { kind: 'unknown', why: 'no answer' };
    };
    const deps = {
      resolver: { addressesOf },
      resolvConf: searching('cluster.local'),
      onFailure: (why: string) => void failures.push(why),
      pause: async () => {},
    };
    assert.partialDeepStrictEqual(await findClusterDomain('corp.internal', deps, SIGNAL), {
      name: 'cluster.local',
    });
    assert.match(failures[1] ?? '', /corp\.internal.*cluster\.local.*no answer/);
  });
});

for (const other of [{ kind: 'unknown', why: 'SERVFAIL' }, { kind: 'no-such-name' }] as const) {
  it(`no domain is chosen while the lookup in the Pod’s domain fails, and the other is ${other.kind}`, async () => {
    const addressesOf = async (name: string): Promise<Lookup> =>
      name.endsWith('.local') ? other : { kind: 'unknown', why: 'SERVFAIL' };
    const deps = {
      resolver: { addressesOf },
      resolvConf: searching('corp.internal'),
      onFailure: () => {},
      pause: async () => {},
    };
    assert.match(
      String(await findClusterDomain('auto', deps, SIGNAL)),
      /SERVFAIL.*--cluster-domain=corp\.internal/,
    );
  });
}
