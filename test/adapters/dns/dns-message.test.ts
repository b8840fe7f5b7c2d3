import assert from 'node:assert/strict';
import { isIPv4 } from 'node:net';
import { describe, it } from 'node:test';
import { type Answer, decode, encode, RECURSION_DESIRED } from 'dns-packet';
import {
  canonicalName,
  encodeQuery,
  isReplyTo,
  isTruncated,
  readAddresses,
  UDP_ANSWER_BYTES,
} from '../../../src/adapters/dns/dns-message.ts';
import fc from '../../support/fast-check.ts';
import { type Contents, responseTo } from '../../support/scripted-name-server.ts';

const NAME = 'demo-0.demo-peer.default.svc.cluster.local';
const SOA: Answer = {
  type: 'SOA',
  name: 'cluster.local',
  data: { mname: 'ns.dns.cluster.local', rname: 'hostmaster.cluster.local' },
};

describe('a query', () => {
  it('has one question, requests recursion, and advertises the UDP payload size', () => {
    const query = decode(encodeQuery(4711, NAME, 'A'));
    assert.equal(query.id, 4711);
    assert.equal(query.flags, RECURSION_DESIRED);
    assert.deepEqual(query.questions, [{ type: 'A', name: NAME, class: 'IN' }]);
    const [options] = query.additionals ?? [];
    assert.equal(options?.type === 'OPT' && options.udpPayloadSize, UDP_ANSWER_BYTES);
  });

  it('matches only a reply with the same ID and question, ignoring case', () => {
    const query = encodeQuery(1, NAME, 'A');
    const uppercase = encodeQuery(1, NAME.toUpperCase(), 'A');
    assert.ok(isReplyTo(query, NAME, responseTo(uppercase, {})));
    assert.ok(!isReplyTo(query, NAME, query));
    assert.ok(!isReplyTo(query, NAME, responseTo(encodeQuery(2, NAME, 'A'), {})));
    assert.ok(
      !isReplyTo(
        query,
        NAME,
        responseTo(encode({ type: 'query', id: 1, questions: [{ type: 'SRV', name: NAME }] }), {}),
      ),
    );
    assert.ok(!isReplyTo(query, NAME, responseTo(encodeQuery(1, `x${NAME}`, 'A'), {})));
  });
});

describe('the answer to an A query', () => {
  const parse = (contents: Contents) => readAddresses(NAME, 'A', replyTo(contents));

  it('has every address once, and the smallest TTL', () => {
    const answers = [a(NAME, '10.0.0.1', 9), a(NAME, '10.0.0.2', 4), a(NAME, '10.0.0.1', 9)];
    assert.deepEqual(parse({ answers }), {
      kind: 'found',
      addresses: ['10.0.0.1', '10.0.0.2'],
      ttlSeconds: 4,
    });
  });

  it('is unknown if its records have another name or class', () => {
    const why = /does not cover the queried name/;
    const chaos: Answer = { type: 'A', name: NAME, class: 'CH', data: '6.6.6.6' };
    for (const other of [a('other.cluster.local', '6.6.6.6'), chaos]) {
      assert.match(whyUnknown(parse({ answers: [other] })), why);
    }
  });

  it('may contain aliases', () => {
    const answers = [
      a('c.local', '10.0.0.1', 60),
      cname('B.local', 'C.local', 3),
      cname(NAME, 'b.LOCAL', 60),
    ];
    assert.deepEqual(parse({ answers }), { kind: 'found', addresses: ['10.0.0.1'], ttlSeconds: 3 });
  });

  it('is unknown if the aliases loop or the chain is too long', () => {
    const loop = [cname(NAME, 'b.local'), cname('b.local', NAME)];
    const chain = Array.from({ length: 9 }, (_, at) =>
      cname(at === 0 ? NAME : `n${at}.local`, `n${at + 1}.local`),
    );
    assert.equal(parse({ answers: loop }).kind, 'unknown');
    assert.equal(parse({ answers: [...chain, a('n9.local', '10.0.0.1')] }).kind, 'unknown');
    assert.equal(parse({ answers: [...chain.slice(0, 8), a('n8.local', '10.0.0.1')] }).kind, 'found');
  });

  it('is no-data when the name has no such record, with or without SOA', () => {
    assert.deepEqual(parse({ authorities: [SOA] }), { kind: 'no-data' });
    assert.deepEqual(parse({}), { kind: 'no-data' });
    assert.deepEqual(parse({ answers: [cname(NAME, 'b.local')], authorities: [SOA] }), { kind: 'no-data' });
  });

  it('is unknown if it is only a referral', () => {
    assert.equal(parse({ authorities: [{ type: 'NS', name: 'local', data: 'ns.local' }] }).kind, 'unknown');
    assert.equal(parse({ answers: [cname(NAME, 'elsewhere.example')] }).kind, 'unknown');
  });

  it('is no-such-name only for NXDOMAIN, and unknown for every other error', () => {
    assert.deepEqual(parse({ rcode: 3, authorities: [SOA] }), { kind: 'no-such-name' });
    for (const rcode of [1, 2, 4, 5, 6, 7, 8, 9, 10, 15]) {
      assert.equal(parse({ rcode, answers: [a(NAME, '10.0.0.1')] }).kind, 'unknown', `rcode ${rcode}`);
    }
    assert.match(whyUnknown(parse({ rcode: 2 })), /SERVFAIL/);
  });

  it('is unknown for extended EDNS errors, such as BADVERS and BADCOOKIE', () => {
    assert.match(whyUnknown(parse({ additionals: [opt(1)] })), /error 16$/);
    assert.match(whyUnknown(parse({ rcode: 3, additionals: [opt(1)] })), /error 19$/);
  });

  it('counts a TTL beyond 31 bits as zero', () => {
    assert.deepEqual(parse({ answers: [a(NAME, '10.0.0.1', 2 ** 31)] }), {
      kind: 'found',
      addresses: ['10.0.0.1'],
      ttlSeconds: 0,
    });
  });

  it('is unknown if it is truncated at any position', () => {
    const complete = replyTo({ answers: [a(NAME, '10.0.0.1'), a(NAME, '10.0.0.2')] });
    const query = encodeQuery(1, NAME, 'A');
    for (let length = 0; length < complete.length; length++) {
      const part = complete.subarray(0, length);
      const isUnknown = !isReplyTo(query, NAME, part) || readAddresses(NAME, 'A', part).kind === 'unknown';
      assert.ok(isUnknown, `${length} bytes`);
    }
  });
});

describe('the answer to an AAAA query', () => {
  const query = encodeQuery(1, NAME, 'AAAA');
  const parse = (answers: Answer[]) => readAddresses(NAME, 'AAAA', responseTo(query, { answers }));

  it('has its addresses in the format that Kubernetes uses', () => {
    const answers = ['FD71:0:0:0:0:0:0:1', 'fd71:0:0:1:0:0:0:2'].map((data) => aaaa(NAME, data));
    assert.deepEqual(decode(query).questions, [{ type: 'AAAA', name: NAME, class: 'IN' }]);
    assert.deepEqual(parse(answers), {
      kind: 'found',
      addresses: ['fd71::1', 'fd71:0:0:1::2'],
      ttlSeconds: 5,
    });
  });

  it('may contain aliases, and ignores addresses of the other family', () => {
    const answers = [cname(NAME, 'b.local'), aaaa('b.local', 'fd71::1'), a('b.local', '10.0.0.1')];
    assert.deepEqual(parse(answers), { kind: 'found', addresses: ['fd71::1'], ttlSeconds: 5 });
    assert.equal(parse([a(NAME, '10.0.0.1')]).kind, 'unknown');
  });
});

describe('parsing arbitrary bytes', () => {
  it('never throws and never returns invalid addresses', () => {
    const bytes = fc.uint8Array({ minLength: 12, maxLength: 600 });
    fc.assert(fc.property(bytes, (garbage) => isValid(readAddresses(NAME, 'A', Buffer.from(garbage)))));
  });

  it('never throws on a corrupted answer', () => {
    const complete = replyTo({
      answers: [
        cname(NAME, 'b.local'),
        a('b.local', '10.0.0.1'),
        srv(NAME, 'b.local', 1),
        ptr(NAME, 'b.local'),
      ],
      authorities: [SOA],
      additionals: [a('b.local', '10.0.0.2'), opt(0)],
    });
    const damage = fc.array(fc.tuple(fc.nat(complete.length - 1), fc.nat(255)), {
      minLength: 1,
      maxLength: 6,
    });
    const property = fc.property(damage, fc.nat(complete.length - 12), (changes, cut) => {
      const bytes = Buffer.from(complete.subarray(0, complete.length - cut));
      for (const [at, value] of changes) {
        bytes[at] = value; // has no effect beyond the truncation
      }
      return isValid(readAddresses(NAME, 'A', bytes));
    });
    fc.assert(property, { numRuns: 2000 });
  });

  it('rejects a message that declares more records than it can hold', () => {
    const bytes = replyTo({});
    bytes.writeUInt16BE(65_535, 6);
    assert.deepEqual(readAddresses(NAME, 'A', bytes), { kind: 'unknown', why: 'its answer is malformed' });
  });

  it('detects truncation from the header', () => {
    const bytes = replyTo({});
    assert.ok(!isTruncated(bytes));
    bytes.writeUInt8(bytes.readUInt8(2) | 0b10, 2);
    assert.ok(isTruncated(bytes));
  });
});

function replyTo(contents: Contents): Buffer {
  return responseTo(encodeQuery(1, NAME, 'A'), contents);
}

function whyUnknown(answer: ReturnType<typeof readAddresses>): string {
  assert.equal(answer.kind, 'unknown');
  return answer.why;
}

function isValid(answer: ReturnType<typeof readAddresses>): boolean {
  return answer.kind !== 'found' || (answer.addresses.length > 0 && answer.addresses.every(isIPv4));
}

function a(name: string, data: string, ttl = 5): Answer {
  return { type: 'A', name, ttl, data };
}

function aaaa(name: string, data: string): Answer {
  return { type: 'AAAA', name, ttl: 5, data };
}

function cname(name: string, data: string, ttl = 5): Answer {
  return { type: 'CNAME', name, ttl, data };
}

function srv(name: string, target: string, port: number, ttl = 5): Answer {
  return { type: 'SRV', name, ttl, data: { target, port } };
}

function ptr(name: string, data: string): Answer {
  return { type: 'PTR', name, ttl: 5, data };
}

function opt(extendedRcode: number): Answer {
  return {
    type: 'OPT',
    name: '.',
    udpPayloadSize: 1232,
    extendedRcode,
    ednsVersion: 0,
    flags: 0,
    flag_do: false,
    options: [],
  };
}

it('converts a name to lowercase and removes the trailing dot', () => {
  assert.equal(canonicalName('Demo-0.Peer.svc.'), 'demo-0.peer.svc');
  assert.equal(canonicalName('_peer._tcp.demo'), '_peer._tcp.demo');
  assert.equal(canonicalName('a'.repeat(63)), 'a'.repeat(63));
});

it('rejects invalid names', () => {
  const longest = `${'a'.repeat(62)}.`.repeat(4); // 252 characters
  assert.equal(canonicalName(`${longest}a`)?.length, 253);
  for (const text of [
    '',
    '.',
    '..',
    '.a',
    'a..b',
    'a..',
    'a b',
    'ä',
    'a\n',
    '*.a',
    'a'.repeat(64),
    `${longest}aa`,
  ]) {
    assert.equal(canonicalName(text), undefined, JSON.stringify(text));
  }
});

it('accepts only names that survive encoding and decoding', () => {
  const text = fc.oneof(fc.string({ unit: 'binary' }), fc.stringMatching(/^[a-zA-Z0-9_.-]*$/), fc.domain());
  const property = fc.property(text, (any) => {
    const name = canonicalName(any);
    if (name !== undefined) {
      assert.equal(decode(encode({ questions: [{ type: 'A', name }] })).questions?.[0]?.name, name);
    }
  });
  fc.assert(property, { numRuns: 500 });
});
