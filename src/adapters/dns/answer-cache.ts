import type { Lookup } from './resolver.ts';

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
