/** Encodes DNS queries and interprets their answers (RFC 1035). Does no I/O. */

import { isIPv4, isIPv6 } from 'node:net';
import { type Answer, type DecodedPacket, decode, encode, RECURSION_DESIRED } from 'dns-packet';
import { canonicalAddress } from '../../runtime/ip-address.ts';
import type { Lookup, NotFound } from './resolver.ts';

/**
 * The maximum size of a UDP answer (EDNS, RFC 6891). 1232 bytes cross every network unfragmented (DNS flag day 2020).
 * Go's resolver, which etcd uses, requests the same size.
 */
export const UDP_ANSWER_BYTES = 1232;

/** The maximum number of aliases followed within one answer. CoreDNS also stops at 8. */
const ALIASES_MAX = 8;

const HEADER_BYTES = 12;
/** The type and class fields of a question. */
const QUESTION_TAIL_BYTES = 4;
/** The smallest record: an empty name, type, class, TTL and length. */
const RECORD_BYTES_MIN = 11;
/** RFC 2181 §8: a TTL with the highest bit set counts as zero. */
const TTL_SECONDS_MAX = 2 ** 31 - 1;

const NAME_ERROR = 3;
const RCODES: Readonly<Record<number, string>> = { 1: 'FORMERR', 2: 'SERVFAIL', 4: 'NOTIMP', 5: 'REFUSED' };

/** The record types for IPv4 and IPv6 addresses. */
export type AddressType = 'A' | 'AAAA';

const MALFORMED: NotFound = { kind: 'unknown', why: 'its answer is malformed' };

/** Encodes a query for the addresses of the canonical `name`. `id` is a random number from 0 to 65535. */
export function encodeQuery(id: number, name: string, type: AddressType): Buffer {
  return encode({
    type: 'query',
    id,
    flags: RECURSION_DESIRED,
    questions: [{ type, name, class: 'IN' }],
    additionals: [
      {
        type: 'OPT',
        name: '.',
        udpPayloadSize: UDP_ANSWER_BYTES,
        extendedRcode: 0,
        ednsVersion: 0,
        flags: 0,
        flag_do: false,
        options: [],
      },
    ],
  });
}

/** Returns whether `reply` has the same ID and question as `query`. Any other message is unrelated or forged. */
export function isReplyTo(query: Buffer, name: string, reply: Buffer): boolean {
  const nameEnd = HEADER_BYTES + name.length + 2;
  const questionEnd = nameEnd + QUESTION_TAIL_BYTES;
  return (
    reply.length >= questionEnd &&
    reply.readUInt16BE(0) === query.readUInt16BE(0) &&
    (reply.readUInt8(2) & 0b1_1111_000) === 0b1_0000_000 && // a response to a standard query
    reply.readUInt16BE(4) === 1 &&
    latin1(query, HEADER_BYTES, nameEnd).toLowerCase() ===
      latin1(reply, HEADER_BYTES, nameEnd).toLowerCase() &&
    latin1(query, nameEnd, questionEnd) === latin1(reply, nameEnd, questionEnd)
  );
}

/** Returns whether the server truncated `reply`. Reads only the header, because the rest may end in mid-record. */
export function isTruncated(reply: Buffer): boolean {
  return (reply.readUInt8(2) & 0b10) !== 0;
}

/** Interprets `reply`, the answer to a query for the `type` records of `name`. */
export function readAddresses(name: string, type: AddressType, reply: Buffer): Lookup {
  const result = recordsOf(name, type, reply);
  if (result.kind !== 'found') {
    return result;
  }
  const addresses = addressesIn(result.records);
  return addresses.every(type === 'A' ? isIPv4 : isIPv6)
    ? { kind: 'found', addresses, ttlSeconds: ttlSecondsOf(result.records) }
    : MALFORMED;
}

/** The records that answer a question, with the aliases that led to them. */
type Records = {
  readonly kind: 'found';
  readonly records: readonly Answer[];
};

function recordsOf(name: string, type: AddressType, reply: Buffer): Records | NotFound {
  const packet = decodeReply(reply);
  if (packet === undefined) {
    return MALFORMED;
  }
  const rcode = rcodeOf(packet);
  if (rcode === NAME_ERROR) {
    return { kind: 'no-such-name' };
  }
  if (rcode !== 0) {
    return { kind: 'unknown', why: `the DNS server returned ${RCODES[rcode] ?? `error ${rcode}`}` };
  }
  const answers = packet.answers ?? [];
  const aliases = aliasesOf(name, type, answers);
  if (aliases.length > ALIASES_MAX) {
    return { kind: 'unknown', why: `the DNS answer has more than ${ALIASES_MAX} aliases, or an alias loop` };
  }
  const records = ownedBy(ownerAfter(name, aliases), type, answers);
  return records.length > 0
    ? { kind: 'found', records: [...aliases, ...records] }
    : interpretNoRecords(packet);
}

/**
 * Interprets a NOERROR answer without matching records. It means "no data" if it has an SOA record or is empty (RFC
 * 2308 §2.2). Referrals, records for other names and unresolved aliases do not prove absence.
 */
function interpretNoRecords(packet: DecodedPacket): NotFound {
  const { answers = [], authorities = [] } = packet;
  const hasSoa = authorities.some((record) => record.type === 'SOA');
  const isEmpty = answers.length === 0 && !authorities.some((record) => record.type === 'NS');
  return hasSoa || isEmpty
    ? { kind: 'no-data' }
    : { kind: 'unknown', why: 'the DNS answer does not cover the queried name' };
}

/** Returns undefined if `reply` is malformed. */
function decodeReply(reply: Buffer): DecodedPacket | undefined {
  const records = reply.readUInt16BE(6) + reply.readUInt16BE(8) + reply.readUInt16BE(10);
  if (records * RECORD_BYTES_MIN > reply.length) {
    return undefined; // dns-packet would first allocate space for the declared number of records
  }
  try {
    return decode(reply);
  } catch {
    return undefined;
  }
}

/** Returns the 12-bit response code. EDNS carries the upper eight bits; without them, BADVERS would read as NOERROR. */
function rcodeOf(packet: DecodedPacket): number {
  const options = packet.additionals?.find((record) => record.type === 'OPT');
  const upper = options?.type === 'OPT' ? options.extendedRcode : 0;
  return upper * 16 + ((packet.flags ?? 0) & 0xf);
}

/** Follows the alias chain. Returns at most one alias over the limit, so that the caller can detect the excess. */
function aliasesOf(name: string, type: AddressType, answers: readonly Answer[]): readonly Answer[] {
  const aliases: Answer[] = [];
  let owner: string | undefined = name;
  while (owner !== undefined && aliases.length <= ALIASES_MAX && ownedBy(owner, type, answers).length === 0) {
    const [alias] = ownedBy(owner, 'CNAME', answers);
    owner = alias === undefined ? undefined : ownerAfter(owner, [alias]);
    aliases.push(...(alias === undefined ? [] : [alias]));
  }
  return aliases;
}

function ownerAfter(name: string, aliases: readonly Answer[]): string {
  const last = aliases.at(-1);
  return last?.type === 'CNAME' ? last.data.toLowerCase() : name;
}

function ownedBy(owner: string, type: AddressType | 'CNAME', records: readonly Answer[]): readonly Answer[] {
  return records.filter(
    (record) =>
      record.type === type &&
      'class' in record &&
      record.class === 'IN' &&
      record.name.toLowerCase() === owner,
  );
}

function addressesIn(records: readonly Answer[]): readonly string[] {
  return unique(
    records.flatMap((record) =>
      record.type === 'A' || record.type === 'AAAA' ? [canonicalAddress(record.data)] : [],
    ),
  );
}

function ttlSecondsOf(records: readonly Answer[]): number {
  const ttls = records.map((record) => ('ttl' in record ? (record.ttl ?? 0) : 0));
  return Math.min(...ttls.map((ttl) => (ttl <= TTL_SECONDS_MAX ? ttl : 0)));
}

function unique(values: readonly string[]): readonly string[] {
  return [...new Set(values)];
}

function latin1(bytes: Buffer, start: number, end: number): string {
  return bytes.toString('latin1', start, end);
}

/** The maximum length of a name in text form, without the trailing dot (RFC 1035 §2.3.4: 255 bytes on the wire). */
const NAME_CHARS_MAX = 253;

/** Matches the labels of host names and the `_port._protocol` labels of SRV names. A label has at most 63 bytes. */
const LABEL = /^[a-z0-9_-]{1,63}$/;

/**
 * Returns `text` in lowercase without the trailing dot, or undefined if it is not a DNS name. Every queried name must
 * pass this check: dns-packet 5.6 truncates a name at an empty label, and encodes long labels incorrectly.
 */
export function canonicalName(text: string): string | undefined {
  const name = (text.endsWith('.') ? text.slice(0, -1) : text).toLowerCase();
  const isName = name.length <= NAME_CHARS_MAX && name.split('.').every((label) => LABEL.test(label));
  return isName ? name : undefined;
}
