import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { describe, it, type TestContext } from 'node:test';
import { type Answer, decode } from 'dns-packet';
import {
  CACHE_ENTRIES_MAX,
  CACHE_TTL_MS_MAX,
  createAnswerCache,
  dnsPacketResolver,
  RESOLVER_LIMITS,
  type ResolverLimits,
} from '../../../src/adapters/dns/dns-packet-resolver.ts';
import type { NameServer } from '../../../src/adapters/dns/resolv-conf.ts';
import type { Resolver } from '../../../src/adapters/dns/resolver.ts';
import { responseTo, scriptedNameServer } from '../../support/scripted-name-server.ts';

const NAME = 'demo-0.demo-peer.default.svc.cluster.local';
const NEVER = new AbortController().signal;

/** Timeouts that are long enough for every attempt to get its answer, even on a slow machine. */
const LONG_TIMEOUTS: ResolverLimits = { tryTimeoutMs: 5000, triesMax: 3, totalTimeoutMs: 20_000 };

describe('address family selection', () => {
  const BOTH: readonly Answer[] = [
    { type: 'A', name: NAME, ttl: 5, data: '10.0.0.1' },
    { type: 'AAAA', name: NAME, ttl: 5, data: 'fd71::1' },
  ];
  for (const [ownAddress, has, found, asked] of [
    ['fd71::9', BOTH, 'fd71::1', ['AAAA']],
    ['fd71::9', BOTH.slice(0, 1), '10.0.0.1', ['AAAA', 'A']],
    ['10.0.0.9', BOTH, '10.0.0.1', ['A']],
    ['10.0.0.9', BOTH.slice(1), 'fd71::1', ['A', 'AAAA']],
  ] as const) {
    it(`finds ${found} from ${ownAddress}, and queries ${asked.join(', then ')}`, async (t) => {
      const types: (string | undefined)[] = [];
      const server = await scriptedNameServer(t, {
        udp: (query, send) => {
          const type = decode(query).questions?.[0]?.type;
          types.push(type);
          send(responseTo(query, { answers: has.filter((record) => record.type === type) }));
        },
      });
      const resolver = dnsPacketResolver({
        servers: [server],
        limits: LONG_TIMEOUTS,
        nowMs: () => 0,
        ownAddress,
      });
      const { addresses = [] } = { addresses: undefined, ...(await resolver.addressesOf(NAME, NEVER)) };
      assert.deepEqual(addresses, [found]);
      assert.deepEqual(types, asked);
    });
  }

  it('resolves an IP address to itself, with or without URL brackets', async () => {
    for (const text of ['FD71::1', '[fd71:0::1]']) {
      assert.deepEqual(await aResolver([]).addressesOf(text, NEVER), {
        kind: 'found',
        addresses: ['fd71::1'],
        ttlSeconds: 0,
      });
    }
  });
});

describe('failover between servers', () => {
  it('uses the second server if the first does not respond', async (t) => {
    const silent = await scriptedNameServer(t, { udp: () => {} });
    const limits = { tryTimeoutMs: 100, triesMax: 6, totalTimeoutMs: 60_000 };
    const resolver = aResolver([silent, await answering(t)], limits);
    assert.equal((await resolver.addressesOf(NAME, NEVER)).kind, 'found');
  });

  it('uses the second server if the first fails, and prefers it from then on', async (t) => {
    let failures = 0;
    const failing = await scriptedNameServer(t, {
      udp: (query, send) => {
        failures++;
        send(responseTo(query, { rcode: 2 }));
      },
    });
    const resolver = aResolver([failing, await answering(t)]);
    assert.equal((await resolver.addressesOf(NAME, NEVER)).kind, 'found');
    assert.equal((await resolver.addressesOf(`other.${NAME}`, NEVER)).kind, 'found');
    assert.equal(failures, 1);
  });

  it('uses the second server if the port of the first is closed', async (t) => {
    const resolver = aResolver([await closedPort(), await answering(t)]);
    assert.equal((await resolver.addressesOf(NAME, NEVER)).kind, 'found');
  });

  it('accepts the first definite answer, and queries no other server', async (t) => {
    const absent = await scriptedNameServer(t, {
      udp: (query, send) => send(responseTo(query, { rcode: 3 })),
    });
    const second = await scriptedNameServer(t, { udp: () => assert.fail('the second server was asked') });
    assert.deepEqual(await aResolver([absent, second]).addressesOf(NAME, NEVER), { kind: 'no-such-name' });
  });

  it('reports why each server failed', async (t) => {
    const silent = await scriptedNameServer(t, { udp: () => {} });
    const refusing = await scriptedNameServer(t, {
      udp: (query, send) => send(responseTo(query, { rcode: 5 })),
    });
    const limits = { tryTimeoutMs: 500, triesMax: 2, totalTimeoutMs: 60_000 };
    const answer = await aResolver([silent, refusing], limits).addressesOf(NAME, NEVER);
    assert.equal(answer.kind, 'unknown');
    assert.match(
      answer.why,
      new RegExp(`^127.0.0.1:${silent.port}: .*500 ms; 127.0.0.1:${refusing.port}: .*REFUSED$`),
    );
  });

  it('makes at most the configured number of attempts', async (t) => {
    let questions = 0;
    const failing = await scriptedNameServer(t, {
      udp: (query, send) => {
        questions++;
        send(responseTo(query, { rcode: 2 }));
      },
    });
    await aResolver([failing]).addressesOf(NAME, NEVER);
    assert.equal(questions, LONG_TIMEOUTS.triesMax);
  });

  it('stops at the total timeout even if attempts remain', async (t) => {
    const silent = await scriptedNameServer(t, { udp: () => {} });
    const resolver = aResolver([silent], { tryTimeoutMs: 600_000, triesMax: 3, totalTimeoutMs: 30 });
    assert.equal((await resolver.addressesOf(NAME, NEVER)).kind, 'unknown');
  });

  it('returns unknown if no server is configured', async () => {
    assert.deepEqual(await aResolver([]).addressesOf(NAME, NEVER), {
      kind: 'unknown',
      why: 'no name server is configured',
    });
  });

  it('has default limits that allow one attempt for each of three servers', () => {
    const { tryTimeoutMs, triesMax, totalTimeoutMs } = RESOLVER_LIMITS;
    assert.ok(triesMax >= 3 && totalTimeoutMs >= tryTimeoutMs * (2 ** triesMax - 1));
  });
});

/** Without the timeout, a leaked socket would make these tests hang indefinitely. */
describe('an abort', { timeout: 20_000 }, () => {
  it('cancels the query and closes the UDP socket', async (t) => {
    const controller = new AbortController();
    const asked = Promise.withResolvers<number>();
    const server = await scriptedNameServer(t, { udp: (_query, _send, from) => asked.resolve(from.port) });
    const pending = aResolver([server]).addressesOf(NAME, controller.signal);
    const clientPort = await asked.promise;
    controller.abort();
    const answer = await pending;
    assert.equal(answer.kind, 'unknown');
    assert.match(answer.why, /aborted/);
    await bindTo(clientPort);
  });

  it('cancels the query and closes the TCP connection', async (t) => {
    const controller = new AbortController();
    const closed = Promise.withResolvers<void>();
    const server = await scriptedNameServer(t, {
      udp: (query, send) => send(responseTo(query, { isTruncated: true })),
      tcp: (socket) => {
        socket.on('close', () => closed.resolve());
        socket.once('data', () => controller.abort());
      },
    });
    const answer = await aResolver([server]).addressesOf(NAME, controller.signal);
    assert.equal(answer.kind, 'unknown');
    assert.match(answer.why, /aborted/);
    await closed.promise;
  });
});

describe('the cache', () => {
  it('reuses an answer for at most one second', async (t) => {
    const clock = { nowMs: 1000 };
    const counted = await counting(t, { answers: [aRecord('127.80.9.10')] });
    const resolver = dnsPacketResolver({
      servers: [counted.server],
      nowMs: () => clock.nowMs,
      limits: LONG_TIMEOUTS,
    });
    await resolver.addressesOf(NAME, NEVER);
    clock.nowMs += 999;
    assert.equal((await resolver.addressesOf(NAME.toUpperCase(), NEVER)).kind, 'found');
    assert.equal(counted.questions(), 1);
    clock.nowMs += 1;
    await resolver.addressesOf(NAME, NEVER);
    assert.equal(counted.questions(), 2);
  });

  it('stores neither negative answers nor failures', async (t) => {
    for (const contents of [{ rcode: 3 }, {}, { rcode: 2 }]) {
      const counted = await counting(t, contents);
      const resolver = aResolver([counted.server], { ...LONG_TIMEOUTS, triesMax: 1 });
      await resolver.addressesOf(NAME, NEVER);
      const asked = counted.questions();
      await resolver.addressesOf(NAME, NEVER);
      assert.equal(counted.questions(), 2 * asked);
    }
  });
});

function aResolver(servers: readonly NameServer[], limits: ResolverLimits = LONG_TIMEOUTS): Resolver {
  return dnsPacketResolver({ servers, limits, nowMs: () => 0 });
}

function answering(t: TestContext): Promise<NameServer> {
  return scriptedNameServer(t, {
    udp: (query, send) => {
      const name = query.toString('latin1', 13).includes('other') ? `other.${NAME}` : NAME;
      send(responseTo(query, { answers: [aRecord('127.80.9.10', name)] }));
    },
  });
}

async function counting(
  t: TestContext,
  contents: Parameters<typeof responseTo>[1],
): Promise<{ readonly server: NameServer; readonly questions: () => number }> {
  let questions = 0;
  const server = await scriptedNameServer(t, {
    udp: (query, send) => {
      questions++;
      send(responseTo(query, contents));
    },
  });
  return { server, questions: () => questions };
}

function aRecord(address: string, name = NAME): Answer {
  return { type: 'A', name, ttl: 5, data: address };
}

async function closedPort(): Promise<NameServer> {
  const socket = createSocket('udp4').bind({ address: '127.0.0.1', port: 0 });
  await once(socket, 'listening');
  const { port } = socket.address();
  socket.close();
  await once(socket, 'close');
  return { address: '127.0.0.1', port };
}

/** Rejects if another socket is bound to the port. */
async function bindTo(port: number): Promise<void> {
  const socket = createSocket('udp4').bind({ address: '127.0.0.1', port, exclusive: true });
  await once(socket, 'listening');
  socket.close();
}

it('caches an answer no longer than its TTL', () => {
  const clock = { nowMs: 0 };
  const cache = createAnswerCache(() => clock.nowMs);
  const [brief, none, long] = [answerWithTtl(0.5), answerWithTtl(0), answerWithTtl(86_400)];
  cache.store('brief', brief);
  cache.store('none', none);
  cache.store('long', long);
  assert.equal(cache.find('none'), undefined);
  clock.nowMs = 500;
  assert.equal(cache.find('brief'), undefined);
  assert.equal(cache.find('long'), long);
  clock.nowMs = CACHE_TTL_MS_MAX;
  assert.equal(cache.find('long'), undefined);
});

it('drops a cached answer when a newer answer has a TTL of zero', () => {
  const cache = createAnswerCache(() => 0);
  cache.store('name', answerWithTtl(5));
  cache.store('name', answerWithTtl(0));
  assert.equal(cache.find('name'), undefined);
});

it('evicts the oldest entry when it is full', () => {
  const cache = createAnswerCache(() => 0);
  for (let count = 0; count <= CACHE_ENTRIES_MAX; count++) {
    cache.store(`name-${count}`, answerWithTtl(1));
  }
  assert.equal(cache.find('name-0'), undefined);
  assert.notEqual(cache.find('name-1'), undefined);
  assert.notEqual(cache.find(`name-${CACHE_ENTRIES_MAX}`), undefined);
});

function answerWithTtl(ttlSeconds: number) {
  return { kind: 'found', addresses: ['10.0.0.1'], ttlSeconds } as const;
}
