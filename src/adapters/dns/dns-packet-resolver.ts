import { randomInt } from 'node:crypto';
import { isIP } from 'node:net';
import { systemClock } from '../../runtime/clock.ts';
import { canonicalAddress, withoutBrackets } from '../../runtime/ip-address.ts';
import {
  type AddressType,
  canonicalName,
  encodeQuery,
  isReplyTo,
  isTruncated,
  readAddresses,
} from './dns-message.ts';
import { formatServer, type NameServer } from './resolv-conf.ts';
import type { Lookup, NotFound, Resolver } from './resolver.ts';
import { type Exchange, queryOverTcp, queryOverUdp, type Request } from './udp-tcp-query.ts';

/** The timeouts and the number of attempts before a lookup is `unknown`. */
export type ResolverLimits = {
  readonly tryTimeoutMs: number;
  readonly triesMax: number;
  readonly totalTimeoutMs: number;
};

/**
 * Cluster DNS answers from memory within milliseconds, and a lost datagram should cost at most 300 ms. Each retry
 * doubles the timeout, so that an overloaded server still gets through: 2.1 s for three attempts, one for each of three
 * servers. The rest of the total is for answers that need TCP.
 */
export const RESOLVER_LIMITS: ResolverLimits = { tryTimeoutMs: 300, triesMax: 3, totalTimeoutMs: 2500 };

const ID_COUNT = 65_536;

const ABORTED = 'the query was aborted';
const NO_SERVER = 'no name server is configured';

type DnsPacketResolverDeps = {
  /** Queried in order, starting with the server that answered last. */
  readonly servers: readonly NameServer[];
  /** Monotonic clock in milliseconds, for the cache. */
  readonly nowMs: () => number;
  readonly limits?: ResolverLimits;
  /**
   * An address of this machine. Records of the same address family are queried first, so the other family is not
   * queried for a dual-stack name.
   */
  readonly ownAddress?: string;
};

/** Creates a resolver that queries `servers` over UDP, and over TCP if an answer is truncated. */
export function dnsPacketResolver(deps: DnsPacketResolverDeps): Resolver {
  const types: Types = isIP(deps.ownAddress ?? '') === 6 ? ['AAAA', 'A'] : ['A', 'AAAA'];
  const lookUp = createLookup(deps.servers, types, deps.limits ?? RESOLVER_LIMITS);
  const cache = createAnswerCache(deps.nowMs);
  return {
    addressesOf: async (text, signal, age) => {
      const address = withoutBrackets(text);
      if (isIP(address) !== 0) {
        return { kind: 'found', addresses: [canonicalAddress(address)], ttlSeconds: 0 };
      }
      const name = canonicalName(text);
      if (name === undefined) {
        return { kind: 'unknown', why: `'${text}' is not a DNS name` };
      }
      const cached = age === 'fresh' ? undefined : cache.find(name);
      if (cached !== undefined) {
        return cached;
      }
      const answer = await lookUp(name, signal);
      if (answer.kind === 'found') {
        cache.store(name, answer);
      }
      return answer;
    },
  };
}

type LookUpName = (name: string, signal: AbortSignal) => Promise<Lookup>;

/** The preferred record type, and the fallback for a name without such records. */
type Types = readonly [AddressType, AddressType];

type Question = { readonly name: string; readonly type: AddressType };

/** Returns a function that queries the servers within `limits`, and remembers which server answered last. */
function createLookup(
  servers: readonly NameServer[],
  [preferred, fallback]: Types,
  limits: ResolverLimits,
): LookUpName {
  let first: NameServer | undefined;
  return async (name, signal) => {
    const answer = await systemClock.bounded(limits.totalTimeoutMs, signal, async (limited) => {
      const lookUp = async (type: AddressType): Promise<Lookup> => {
        const result = await queryInOrder(planAttempts(servers, first, limits), { name, type }, limited);
        first = result.from ?? first;
        return result.answer;
      };
      const found = await lookUp(preferred);
      return found.kind === 'no-data' ? lookUp(fallback) : found;
    });
    return answer.kind === 'unknown' && signal.aborted ? { kind: 'unknown', why: ABORTED } : answer;
  };
}

/** Queries one server after another until one gives a definite answer. */
async function queryInOrder(
  attempts: readonly Attempt[],
  question: Question,
  signal: AbortSignal,
): Promise<{ readonly answer: Lookup; readonly from?: NameServer }> {
  const failures = new Set<string>();
  for (const { server, timeoutMs } of attempts) {
    const outcome = await queryServer(server, question, timeoutMs, signal);
    const answer =
      outcome.kind === 'answered' ? readAddresses(question.name, question.type, outcome.reply) : outcome;
    if (answer.kind !== 'unknown') {
      return { answer, from: server };
    }
    failures.add(`${formatServer(server)}: ${answer.why}`);
    if (signal.aborted) {
      break;
    }
  }
  return { answer: { kind: 'unknown', why: [...failures].join('; ') || NO_SERVER } };
}

type Attempt = { readonly server: NameServer; readonly timeoutMs: number };

/** Lists the attempts: each server in order, starting with `first`. */
function planAttempts(
  servers: readonly NameServer[],
  first: NameServer | undefined,
  limits: ResolverLimits,
): readonly Attempt[] {
  const start = first === undefined ? 0 : servers.indexOf(first);
  return Array.from({ length: limits.triesMax }).flatMap((_, count) => {
    const server = servers[(start + count) % servers.length];
    return server === undefined ? [] : [{ server, timeoutMs: limits.tryTimeoutMs * 2 ** count }];
  });
}

type Answered = Extract<Exchange, { readonly kind: 'answered' }>;
type Unknown = Extract<NotFound, { readonly kind: 'unknown' }>;

/** Returns the complete answer from `server`. Uses TCP if the answer does not fit in a datagram. */
async function queryServer(
  server: NameServer,
  { name, type }: Question,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Answered | Unknown> {
  const query = encodeQuery(randomInt(ID_COUNT), name, type);
  const request: Request = { server, query, isReply: (reply) => isReplyTo(query, name, reply) };
  const udpOutcome = await systemClock.bounded(timeoutMs, signal, (limited) =>
    queryOverUdp(request, limited),
  );
  const needsTcp = udpOutcome.kind === 'answered' && isTruncated(udpOutcome.reply);
  const outcome = needsTcp
    ? await systemClock.bounded(timeoutMs, signal, (limited) => queryOverTcp(request, limited))
    : udpOutcome;
  if (outcome.kind === 'answered' && isTruncated(outcome.reply)) {
    return { kind: 'unknown', why: 'the DNS answer is truncated even over TCP' };
  }
  return outcome.kind === 'answered' ? outcome : unanswered(outcome, timeoutMs);
}

function unanswered(outcome: Exclude<Exchange, Answered>, timeoutMs: number): Unknown {
  const why = outcome.kind === 'failed' ? outcome.why : `no answer within ${timeoutMs} ms`;
  return { kind: 'unknown', why };
}

/**
 * How long an answer is cached. The TTL allows longer (CoreDNS: 5 s, or 30 s with its cache), but after a Pod moves, a
 * stale address is worse than an extra query (F34, F57).
 */
export const CACHE_TTL_MS_MAX = 1000;

/** Enough for nine members and their Services, with headroom. */
export const CACHE_ENTRIES_MAX = 64;

/** Caches answers by canonical name. Negative answers are never cached (F7). */
type AnswerCache = {
  find(name: string): Found | undefined;
  store(name: string, answer: Found): void;
};

type Found = Extract<Lookup, { kind: 'found' }>;

/** Creates an empty cache. `nowMs` is a monotonic clock in milliseconds. */
export function createAnswerCache(nowMs: () => number): AnswerCache {
  const entries = new Map<string, { readonly answer: Found; readonly usableUntilMs: number }>();
  return {
    find(name) {
      const entry = entries.get(name);
      return entry !== undefined && nowMs() < entry.usableUntilMs ? entry.answer : undefined;
    },
    store(name, answer) {
      const usableMs = Math.min(answer.ttlSeconds * 1000, CACHE_TTL_MS_MAX);
      entries.delete(name);
      if (usableMs > 0) {
        entries.set(name, { answer, usableUntilMs: nowMs() + usableMs });
      }
      const [oldest] = entries.keys();
      if (entries.size > CACHE_ENTRIES_MAX && oldest !== undefined) {
        entries.delete(oldest);
      }
    },
  };
}
