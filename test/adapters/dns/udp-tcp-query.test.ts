import assert from 'node:assert/strict';
import { createSocket } from 'node:dgram';
import { once } from 'node:events';
import { describe, it } from 'node:test';
import type { Answer } from 'dns-packet';
import { dnsPacketResolver } from '../../../src/adapters/dns/dns-packet-resolver.ts';
import type { NameServer } from '../../../src/adapters/dns/resolv-conf.ts';
import type { Resolver } from '../../../src/adapters/dns/resolver.ts';
import { ANSWER_BYTES_MAX, withLength } from '../../../src/adapters/dns/udp-tcp-query.ts';
import fc from '../../support/fast-check.ts';
import { responseTo, type Script, scriptedNameServer } from '../../support/scripted-name-server.ts';

const NAME = 'demo-0.demo-peer.default.svc.cluster.local';
const NEVER = new AbortController().signal;

/** Timeouts that are long enough for every attempt to get its answer, even on a slow machine. */
const LONG_TIMEOUTS = { tryTimeoutMs: 5000, triesMax: 3, totalTimeoutMs: 20_000 };

describe('forged and mismatched answers', () => {
  it('are ignored if the ID or the question differs', async (t) => {
    const server = await scriptedNameServer(t, {
      udp: (query, send) => {
        const forged = responseTo(query, { answers: [aRecord('6.6.6.6')] });
        send(mutated(forged, (bytes) => bytes.writeUInt16BE(bytes.readUInt16BE(0) ^ 1, 0))); // id
        send(mutated(forged, (bytes) => bytes.write('x', 13))); // name
        send(mutated(forged, (bytes) => bytes.writeUInt16BE(28, 12 + NAME.length + 2))); // type
        send(mutated(forged, (bytes) => bytes.writeUInt16BE(3, 12 + NAME.length + 4))); // class
        send(mutated(forged, (bytes) => bytes.writeUInt16BE(0, 4))); // no question
        send(query);
        send(Buffer.alloc(0));
        send(responseTo(query, { answers: [aRecord('127.80.9.10')] }));
      },
    });
    assert.deepEqual(await addressesFrom(server), ['127.80.9.10']);
  });

  it('are ignored if they come from another address', async (t) => {
    const stranger = createSocket('udp4').bind({ address: '127.0.0.2', port: 0 });
    await once(stranger, 'listening');
    t.after(() => {
      stranger.close();
    });
    const server = await scriptedNameServer(t, {
      udp: (query, send, from) => {
        const forged = responseTo(query, { answers: [aRecord('6.6.6.6')] });
        stranger.send(forged, from.port, from.address, () =>
          send(responseTo(query, { answers: [aRecord('127.80.9.10')] })),
        );
      },
    });
    assert.deepEqual(await addressesFrom(server), ['127.80.9.10']);
  });

  it('result in unknown and never throw, whatever bytes arrive', async (t) => {
    let garbage: Uint8Array = new Uint8Array();
    const server = await scriptedNameServer(t, {
      udp: (query, send) => {
        const records = Buffer.concat([responseTo(query, {}), garbage]);
        records.writeUInt16BE(1 + (garbage[0] ?? 0), 6);
        send(Buffer.from(garbage));
        send(records);
      },
    });
    const property = fc.asyncProperty(fc.uint8Array({ maxLength: 9 }), async (bytes) => {
      garbage = bytes; // too short for a record
      const answer = await aResolver([server], { ...LONG_TIMEOUTS, triesMax: 1 }).addressesOf(NAME, NEVER);
      assert.equal(answer.kind, 'unknown');
    });
    await fc.assert(property, { numRuns: 40 });
  });
});

describe('an answer that does not fit in a datagram', () => {
  const truncated: Script['udp'] = (query, send) => {
    send(responseTo(query, { isTruncated: true, answers: [aRecord('6.6.6.6')] }).subarray(0, -3));
  };

  it('is fetched over TCP, even if it arrives in fragments', async (t) => {
    const server = await scriptedNameServer(t, {
      udp: truncated,
      tcp: (socket) => {
        socket.once('data', (sent) => {
          const framed = withLength(responseTo(sent.subarray(2), { answers: [aRecord('127.80.9.10')] }));
          socket.write(framed.subarray(0, 1), () =>
            socket.write(framed.subarray(1, 20), () => socket.write(framed.subarray(20))),
          );
        });
      },
    });
    assert.deepEqual(await addressesFrom(server), ['127.80.9.10']);
  });

  it('is unknown if TCP is refused or closed early, or the answer is truncated, too long or mismatched', async (t) => {
    const onQuery = (answer: (query: Buffer) => Buffer): Script['tcp'] => {
      return (socket) => socket.once('data', (sent) => socket.end(answer(sent.subarray(2))));
    };
    const scripts: readonly (Script['tcp'] | undefined)[] = [
      undefined,
      (socket) => socket.end(),
      onQuery((query) => withLength(responseTo(query, {})).subarray(0, 20)),
      onQuery((query) => withLength(responseTo(query, { isTruncated: true }))),
      onQuery(() => withLength(Buffer.alloc(ANSWER_BYTES_MAX + 1))),
      onQuery((query) => withLength(mutated(responseTo(query, {}), (bytes) => bytes.write('x', 13)))),
      onQuery(() => Buffer.alloc(2)),
    ];
    for (const tcp of scripts) {
      const server = await scriptedNameServer(
        t,
        tcp === undefined ? { udp: truncated } : { udp: truncated, tcp },
      );
      assert.equal((await aResolver([server]).addressesOf(NAME, NEVER)).kind, 'unknown');
    }
  });
});

function aResolver(servers: readonly NameServer[], limits = LONG_TIMEOUTS): Resolver {
  return dnsPacketResolver({ servers, limits, nowMs: () => 0 });
}

async function addressesFrom(server: NameServer): Promise<readonly string[]> {
  const answer = await aResolver([server]).addressesOf(NAME, NEVER);
  assert.ok(answer.kind === 'found', JSON.stringify(answer));
  return answer.addresses;
}

function aRecord(address: string): Answer {
  return { type: 'A', name: NAME, ttl: 5, data: address };
}

function mutated(message: Buffer, change: (bytes: Buffer) => void): Buffer {
  const bytes = Buffer.from(message);
  change(bytes);
  return bytes;
}
