import { randomInt } from 'node:crypto';
import { isIP } from 'node:net';
import { canonicalAddress } from '../../runtime/ip-address.ts';
import { answerCache } from './answer-cache.ts';
import { canonicalName } from './canonical-name.ts';
import { type AddressType, encodeQuery, isReplyTo, isTruncated, readAddresses } from './dns-message.ts';
import { askOverTcp, askOverUdp, type Exchange, type Request } from './exchange.ts';
import { formatServer, type NameServer } from './resolv-conf.ts';
import type { Lookup, NotFound, Resolver } from './resolver.ts';

/** How long and how often the servers are asked before an answer is `unknown`. */
export type ResolverLimits = {
  readonly tryTimeoutMs: number;
  readonly triesMax: number;
  readonly totalTimeoutMs: number;
};

/**
 * Cluster DNS answers from memory, within milliseconds, and a lost datagram shall not cost more than
 * 300 ms. Every further try waits twice as long, so that a loaded server is heard in the end: 2.1 s in
 * three tries, one for each of three servers; the rest of the total is for answers that need TCP.
 */
export const RESOLVER_LIMITS: ResolverLimits = { tryTimeoutMs: 300, triesMax: 3, totalTimeoutMs: 2500 };

const ID_COUNT = 65_536;

const GIVEN_UP = 'the question was given up';
const NO_SERVER = 'no name server is configured';

type DnsPacketResolverDeps = {
  /** Asked in turn, beginning with the one that answered last. */
  readonly servers: readonly NameServer[];
  /** Monotonic clock in milliseconds, for the cache. */
  readonly nowMs: () => number;
  readonly limits?: ResolverLimits;
  /**
   * An address of this machine. A name that has addresses of both families is reached at that of the same family, and
   * is not asked for the other.
   */
  readonly ownAddress?: string;
};

/** The resolver that asks `servers` by UDP, and by TCP where an answer was truncated. */
export function dnsPacketResolver(deps: DnsPacketResolverDeps): Resolver {
  const types: Types = isIP(deps.ownAddress ?? '') === 6 ? ['AAAA', 'A'] : ['A', 'AAAA'];
  const ask = asker(deps.servers, types, deps.limits ?? RESOLVER_LIMITS);
  const cache = answerCache(deps.nowMs);
  return {
    addressesOf: async (text, signal, age) => {
      const address = text.replace(/^\[(.*)\]$/, '$1');
      if (isIP(address) !== 0) {
        return { kind: 'found', addresses: [canonicalAddress(address)], ttlSeconds: 0 };
      }
      const name = canonicalName(text);
      if (name === undefined) {
        return { kind: 'unknown', why: `'${text}' is not a DNS name` };
      }
      const kept = age === 'fresh' ? undefined : cache.find(name);
      if (kept !== undefined) {
        return kept;
      }
      const answer = await ask(name, signal);
      if (answer.kind === 'found') {
        cache.keep(name, answer);
      }
      return answer;
    },
  };
}

type Ask = (name: string, signal: AbortSignal) => Promise<Lookup>;

/** Which records are asked for, and which others where a name has none of those. */
type Types = readonly [AddressType, AddressType];

type Question = { readonly name: string; readonly type: AddressType };

/** Asks the servers within all limits, and remembers which one answered last. */
function asker(servers: readonly NameServer[], [wanted, other]: Types, limits: ResolverLimits): Ask {
  let first: NameServer | undefined;
  return async (name, signal) => {
    const answer = await within(limits.totalTimeoutMs, signal, async (limited) => {
      const ask = async (type: AddressType): Promise<Lookup> => {
        const asked = await askInTurn(tries(servers, first, limits), { name, type }, limited);
        first = asked.from ?? first;
        return asked.answer;
      };
      const found = await ask(wanted);
      return found.kind === 'no-data' ? ask(other) : found;
    });
    return answer.kind === 'unknown' && signal.aborted ? { kind: 'unknown', why: GIVEN_UP } : answer;
  };
}

/** Asks one server after the other until one of them knows. */
async function askInTurn(
  turns: readonly Try[],
  question: Question,
  signal: AbortSignal,
): Promise<{ readonly answer: Lookup; readonly from?: NameServer }> {
  const failures = new Set<string>();
  for (const { server, timeoutMs } of turns) {
    const outcome = await askServer(server, question, timeoutMs, signal);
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

type Try = { readonly server: NameServer; readonly timeoutMs: number };

/** The servers in turn, beginning with `first`. */
function tries(
  servers: readonly NameServer[],
  first: NameServer | undefined,
  limits: ResolverLimits,
): readonly Try[] {
  const start = first === undefined ? 0 : servers.indexOf(first);
  return Array.from({ length: limits.triesMax }).flatMap((_, count) => {
    const server = servers[(start + count) % servers.length];
    return server === undefined ? [] : [{ server, timeoutMs: limits.tryTimeoutMs * 2 ** count }];
  });
}

type Answered = Extract<Exchange, { readonly kind: 'answered' }>;
type Unknown = Extract<NotFound, { readonly kind: 'unknown' }>;

/** The whole answer of `server`, over TCP if it does not fit a datagram. */
async function askServer(
  server: NameServer,
  { name, type }: Question,
  timeoutMs: number,
  signal: AbortSignal,
): Promise<Answered | Unknown> {
  const query = encodeQuery(randomInt(ID_COUNT), name, type);
  const request: Request = { server, query, isReply: (reply) => isReplyTo(query, name, reply) };
  const brief = await within(timeoutMs, signal, (limited) => askOverUdp(request, limited));
  const isCut = brief.kind === 'answered' && isTruncated(brief.reply);
  const outcome = isCut ? await within(timeoutMs, signal, (limited) => askOverTcp(request, limited)) : brief;
  if (outcome.kind === 'answered' && isTruncated(outcome.reply)) {
    return { kind: 'unknown', why: 'its answer is truncated even over TCP' };
  }
  return outcome.kind === 'answered' ? outcome : unanswered(outcome, timeoutMs);
}

function unanswered(outcome: Exclude<Exchange, Answered>, timeoutMs: number): Unknown {
  const why = outcome.kind === 'failed' ? outcome.why : `no answer within ${timeoutMs} ms`;
  return { kind: 'unknown', why };
}

/** Runs `work` under a signal that also ends it after `timeoutMs`. */
async function within<T>(
  timeoutMs: number,
  signal: AbortSignal,
  work: (limited: AbortSignal) => Promise<T>,
): Promise<T> {
  const controller = new AbortController();
  const end = (): void => controller.abort();
  const timer = setTimeout(end, timeoutMs);
  signal.addEventListener('abort', end);
  try {
    if (signal.aborted) {
      end();
    }
    return await work(controller.signal);
  } finally {
    clearTimeout(timer);
    signal.removeEventListener('abort', end);
  }
}
