import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { AUTHORITATIVE_ANSWER, decode, type OptAnswer, RECURSION_DESIRED } from 'dns-packet';
import { answerQuery, type DnsFault, QUERY_BYTES_MAX } from '../../../src/playground/local/dns-answer.ts';
import {
  aLocalZone,
  aQuery,
  askZone,
  briefOf,
  NO_FAULT,
  POD,
  rcodeOf,
  SERVICE,
} from '../../support/dns-zone-fixture.ts';
import fc from '../../support/fast-check.ts';

it('returns REFUSED for names outside its zones, and for classes other than IN', () => {
  for (const name of ['example.com', 'local', '.', 'notcluster.local', 'xin-addr.arpa']) {
    const response = askZone({ type: 'A', name });
    assert.equal(rcodeOf(response), 'REFUSED', name);
    assert.ok(!response.flag_aa);
  }
  assert.equal(rcodeOf(askZone({ type: 'A', name: POD, class: 'CH' })), 'REFUSED');
});

it('echoes the ID, the question and the recursion desired flag', () => {
  const response = askZone({ type: 'A', name: POD });
  assert.equal(response.id, 4711);
  assert.deepEqual(response.questions, [{ type: 'A', name: POD, class: 'IN' }]);
  assert.equal(response.flags, AUTHORITATIVE_ANSWER | RECURSION_DESIRED);
});

describe('EDNS', () => {
  it('is used in the response only if the query uses it', () => {
    assert.equal(
      askZone({ type: 'A', name: POD }, aLocalZone(), { additionals: [opt()] }).additionals?.[0]?.type,
      'OPT',
    );
    assert.deepEqual(askZone({ type: 'A', name: POD }).additionals, []);
  });

  it('of an unknown version is BADVERS', () => {
    const response = askZone({ type: 'A', name: POD }, aLocalZone(), {
      additionals: [{ ...opt(), ednsVersion: 1 }],
    });
    const [options] = response.additionals ?? [];
    assert.equal(options?.type === 'OPT' && options.extendedRcode, 1);
    assert.deepEqual(briefOf(response), []);
  });
});

describe('an answer too long for UDP', () => {
  const many = aLocalZone({
    pods: Array.from({ length: 10 }, (_, ordinal) => ({
      name: `demo-${ordinal}`,
      address: `127.80.9.${10 + ordinal}`,
      service: 'demo-peer',
      namespace: 'default',
    })),
  });

  it('is truncated beyond 512 bytes, and complete over TCP', () => {
    const truncated = askZone({ type: 'A', name: SERVICE }, many);
    assert.ok(truncated.flag_tc);
    assert.deepEqual(briefOf(truncated), []);
    const complete = askZone({ type: 'A', name: SERVICE }, many, {}, 'tcp');
    assert.ok(!complete.flag_tc);
    assert.equal(complete.answers?.length, 10);
  });

  it('is complete if the client advertises a large enough payload, up to 1232 bytes', () => {
    const largePayload = { additionals: [opt(4096)] };
    assert.equal(askZone({ type: 'A', name: SERVICE }, many, largePayload).answers?.length, 10);
    assert.ok(askZone({ type: 'A', name: SERVICE }, many, { additionals: [opt(100)] }).flag_tc);
    assert.ok(askZone({ type: 'SRV', name: SERVICE }, many, largePayload).flag_tc);
  });
});

describe('faults', () => {
  const query = aQuery({ type: 'A', name: POD });

  it('drop every query', () => {
    for (const transport of ['udp', 'tcp'] as const) {
      assert.equal(answerQuery(query, aLocalZone(), transport, { kind: 'silent' }), undefined);
    }
  });

  it('fail every query', () => {
    const response = answerQuery(query, aLocalZone(), 'udp', { kind: 'servfail' });
    assert.equal(rcodeOf(decode(response ?? Buffer.alloc(0))), 'SERVFAIL');
  });

  it('truncate every answer over UDP, and none over TCP', () => {
    const fault: DnsFault = { kind: 'truncate-all' };
    assert.ok(askZone({ type: 'A', name: POD }, aLocalZone(), {}, 'udp', fault).flag_tc);
    assert.equal(askZone({ type: 'A', name: POD }, aLocalZone(), {}, 'tcp', fault).answers?.length, 1);
  });
});

describe('an invalid query', () => {
  const query = aQuery({ type: 'A', name: POD });
  const answerTo = (change: (bytes: Buffer) => void) => {
    const bytes = Buffer.from(query);
    change(bytes);
    const response = answerQuery(bytes, aLocalZone(), 'udp', NO_FAULT);
    return response === undefined ? 'nothing' : rcodeOf(decode(response));
  };

  it('is not answered when it is a response, or shorter than a header', () => {
    assert.equal(
      answerTo((bytes) => bytes.writeUInt8(0x80, 2)),
      'nothing',
    );
    assert.equal(answerQuery(query.subarray(0, 11), aLocalZone(), 'udp', NO_FAULT), undefined);
  });

  it('is NOTIMP if it has another opcode', () => {
    assert.equal(
      answerTo((bytes) => bytes.writeUInt8(5 << 3, 2)),
      'NOTIMP',
    );
  });

  it('is FORMERR unless it has exactly one question that can be parsed and echoed unchanged', () => {
    assert.equal(
      answerTo((bytes) => bytes.writeUInt16BE(0, 4)),
      'FORMERR',
    );
    assert.equal(
      answerTo((bytes) => bytes.writeUInt16BE(2, 4)),
      'FORMERR',
    );
    assert.equal(
      answerTo((bytes) => bytes.writeUInt8(0xc0, 12)),
      'FORMERR',
    );
    assert.equal(
      answerTo((bytes) => bytes.write('.', 14)),
      'FORMERR',
    );
    assert.equal(
      answerTo((bytes) => bytes.writeUInt8(0xff, 14)),
      'FORMERR',
    );
    const long = Buffer.concat([query, Buffer.alloc(QUERY_BYTES_MAX)]);
    assert.equal(rcodeOf(decode(answerQuery(long, aLocalZone(), 'tcp', NO_FAULT) ?? long)), 'FORMERR');
  });

  it('never causes an exception', () => {
    const header = Buffer.from([0x12, 0x67, 1, 0, 0, 1, 0, 0, 0, 0, 0, 0]);
    const garbage = fc.oneof(
      fc.uint8Array({ maxLength: 300 }),
      fc.uint8Array({ maxLength: 80 }).map((tail) => Buffer.concat([header, tail])),
      fc.tuple(fc.nat(query.length - 1), fc.nat(255)).map(([at, value]) => {
        const bytes = Buffer.from(query);
        bytes.writeUInt8(value, at);
        return bytes;
      }),
    );
    const property = fc.property(garbage, (bytes) => {
      const response = answerQuery(Buffer.from(bytes), aLocalZone(), 'udp', NO_FAULT);
      assert.ok(response === undefined || decode(response).flag_qr);
    });
    fc.assert(property, { numRuns: 2000 });
  });
});

function opt(udpPayloadSize = 1232): OptAnswer {
  return {
    type: 'OPT',
    name: '.',
    udpPayloadSize,
    extendedRcode: 0,
    ednsVersion: 0,
    flags: 0,
    flag_do: false,
    options: [],
  };
}
