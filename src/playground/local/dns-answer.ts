import {
  type Answer,
  AUTHORITATIVE_ANSWER,
  type DecodedPacket,
  decode,
  encode,
  type Question,
  RECURSION_DESIRED,
  TRUNCATED_RESPONSE,
} from 'dns-packet';
import { type LocalZone, type ZoneRecord, zoneNames, zoneRecords } from './dns-zone.ts';

export type DnsTransport = 'udp' | 'tcp';

/** A fault to inject into the DNS server, for tests and demonstrations. */
export type DnsFault = { readonly kind: 'none' | 'silent' | 'servfail' | 'truncate-all' };

/** A valid query is never longer than this: it has one name of at most 255 bytes, plus options. */
export const QUERY_BYTES_MAX = 1232;

const HEADER_BYTES = 12;
/** The limit without EDNS (RFC 1035 §4.2.1). */
const UDP_BYTES_MAX = 512;
/** The limit with EDNS, even if the client offers more. It avoids fragmentation (DNS flag day 2020). */
const EDNS_BYTES_MAX = 1232;
/** The length prefix of a TCP message has 16 bits. */
const TCP_BYTES_MAX = 65_535;

const RESPONSE_BIT = 0x8000;
const OPCODE_BITS = 0x7800;

const NOERROR = 0;
const FORMERR = 1;
const SERVFAIL = 2;
const NXDOMAIN = 3;
const NOTIMP = 4;
const REFUSED = 5;
/** BADVERS is 16. Its upper bits go into the OPT record, and its lower bits equal NOERROR (RFC 6891 §6.1.3). */
const BADVERS_UPPER_BITS = 1;

/**
 * Returns the response to `query`, as the kubernetes plugin of CoreDNS 1 would. Returns undefined if the packet is not
 * a query, or if the `silent` fault is set. Never throws.
 *
 * There is one difference from CoreDNS. Here a name exists if it or any name below it has records (RFC 8020), whereas
 * CoreDNS returns NXDOMAIN for intermediate names such as `_tcp.SERVICE…`.
 */
export function answerQuery(
  query: Buffer,
  zone: LocalZone,
  transport: DnsTransport,
  fault: DnsFault,
): Buffer | undefined {
  if (query.length < HEADER_BYTES || fault.kind === 'silent') {
    return undefined;
  }
  const flags = query.readUInt16BE(2);
  if ((flags & RESPONSE_BIT) !== 0) {
    return undefined; // Responding to a response could start an endless loop between two servers.
  }
  const parsed = (flags & OPCODE_BITS) === 0 ? readQuery(query) : NOTIMP;
  if (typeof parsed === 'number') {
    return encode({ type: 'response', id: query.readUInt16BE(0), flags: (flags & OPCODE_BITS) | parsed });
  }
  return encodeWithinLimit(parsed, resultOf(parsed, zone, fault), transport, fault);
}

type ParsedQuery = {
  readonly id: number;
  readonly isRecursionDesired: boolean;
  readonly question: Question;
  /** Undefined if the query does not use EDNS. */
  readonly edns: { readonly version: number; readonly payloadBytes: number } | undefined;
};

type Result = {
  readonly rcode: number;
  readonly isAuthoritative: boolean;
  readonly answers: readonly ZoneRecord[];
  readonly authorities: readonly ZoneRecord[];
  readonly additionals: readonly ZoneRecord[];
};

/** Parses `query`, or returns the error code for an invalid query. */
function readQuery(query: Buffer): ParsedQuery | number {
  const packet =
    query.length <= QUERY_BYTES_MAX && query.readUInt16BE(4) === 1 ? tryDecode(query) : undefined;
  const question = packet?.questions?.[0];
  if (packet === undefined || question === undefined || !isVerbatim(question, query)) {
    return FORMERR;
  }
  const options = packet.additionals?.find((record) => record.type === 'OPT');
  const edns =
    options?.type === 'OPT'
      ? { version: options.ednsVersion, payloadBytes: options.udpPayloadSize }
      : undefined;
  return { id: query.readUInt16BE(0), isRecursionDesired: packet.flag_rd, question, edns };
}

function tryDecode(query: Buffer): DecodedPacket | undefined {
  try {
    return decode(query);
  } catch {
    return undefined;
  }
}

/** Returns whether `question` encodes back to its original bytes. A label with a dot or invalid UTF-8 does not. */
function isVerbatim(question: Question, query: Buffer): boolean {
  const again = encode({ questions: [question] }).subarray(HEADER_BYTES);
  return again.equals(query.subarray(HEADER_BYTES, HEADER_BYTES + again.length));
}

function resultOf(parsed: ParsedQuery, zone: LocalZone, fault: DnsFault): Result {
  const name = parsed.question.name.toLowerCase();
  const apex = zoneNames(zone).find((candidate) => isWithin(name, candidate));
  if (fault.kind === 'servfail' || (parsed.edns?.version ?? 0) > 0) {
    return errorResult(fault.kind === 'servfail' ? SERVFAIL : NOERROR);
  }
  if (apex === undefined || parsed.question.class !== 'IN') {
    return errorResult(REFUSED);
  }
  const records = zoneRecords(zone);
  const answers = records.filter((record) => record.name === name && record.type === parsed.question.type);
  const exists = records.some((record) => isWithin(record.name, name));
  return {
    rcode: exists ? NOERROR : NXDOMAIN,
    isAuthoritative: true,
    // Like CoreDNS, spell the owner name as it was in the query.
    answers: answers.map((record) => ({ ...record, name: parsed.question.name })),
    // The SOA record sets how long a negative answer may be cached (RFC 2308 §3).
    authorities:
      answers.length > 0 ? [] : records.filter((record) => record.type === 'SOA' && record.name === apex),
    additionals: addressesOfTargets(answers, records),
  };
}

function errorResult(rcode: number): Result {
  return { rcode, isAuthoritative: false, answers: [], authorities: [], additionals: [] };
}

function addressesOfTargets(
  answers: readonly ZoneRecord[],
  records: readonly ZoneRecord[],
): readonly ZoneRecord[] {
  const targets = new Set(answers.flatMap((record) => (record.type === 'SRV' ? [record.data.target] : [])));
  const isAddress = ({ type }: ZoneRecord): boolean => type === 'A' || type === 'AAAA';
  return records.filter((record) => isAddress(record) && targets.has(record.name));
}

function isWithin(name: string, ancestor: string): boolean {
  return name === ancestor || name.endsWith(`.${ancestor}`);
}

/**
 * Encodes the response. If it is too large, it is marked as truncated and has no records, because a partial record set
 * must not be used.
 */
function encodeWithinLimit(
  parsed: ParsedQuery,
  result: Result,
  transport: DnsTransport,
  fault: DnsFault,
): Buffer {
  const complete = encodeResponse(parsed, result, false);
  const isTruncated =
    complete.length > bytesMax(parsed, transport) || (transport === 'udp' && fault.kind === 'truncate-all');
  return isTruncated
    ? encodeResponse(parsed, { ...errorResult(result.rcode), isAuthoritative: true }, true)
    : complete;
}

function bytesMax(parsed: ParsedQuery, transport: DnsTransport): number {
  if (transport === 'tcp') {
    return TCP_BYTES_MAX;
  }
  return Math.min(EDNS_BYTES_MAX, Math.max(UDP_BYTES_MAX, parsed.edns?.payloadBytes ?? UDP_BYTES_MAX));
}

function encodeResponse(parsed: ParsedQuery, result: Result, isTruncated: boolean): Buffer {
  const flags =
    result.rcode |
    (result.isAuthoritative ? AUTHORITATIVE_ANSWER : 0) |
    (parsed.isRecursionDesired ? RECURSION_DESIRED : 0) |
    (isTruncated ? TRUNCATED_RESPONSE : 0);
  return encode({
    type: 'response',
    id: parsed.id,
    flags,
    questions: [parsed.question],
    answers: [...result.answers],
    authorities: [...result.authorities],
    additionals: [...result.additionals, ...optionsOf(parsed)],
  });
}

/** Returns the server's OPT record if the client sent one. */
function optionsOf(parsed: ParsedQuery): readonly Answer[] {
  if (parsed.edns === undefined) {
    return [];
  }
  const extendedRcode = parsed.edns.version > 0 ? BADVERS_UPPER_BITS : 0;
  return [
    {
      type: 'OPT',
      name: '.',
      udpPayloadSize: EDNS_BYTES_MAX,
      extendedRcode,
      ednsVersion: 0,
      flags: 0,
      flag_do: false,
      options: [],
    },
  ];
}
