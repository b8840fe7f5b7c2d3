import { findHashOutlier, hashVerdictOf } from '../../adapters/etcd/compare-member-hashes.ts';
import type { HashKv, MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { HashCheck } from '../../model/agent-observed-state.ts';
import type { Clock } from '../../runtime/clock.ts';

type HashComparisonDeps = {
  readonly maintenance: MaintenanceApi;
  readonly clock: Clock;
  /** Called when a comparison finishes. */
  readonly onEnd: () => void;
};

/**
 * Compares the voters' data hashes in the background, one comparison at a time. Hashing, or waiting for a partitioned
 * voter, can take minutes, and the loop must keep observing and reporting during that time.
 */
export class HashComparison {
  readonly #deps: HashComparisonDeps;
  #check: HashCheck;
  #running: AbortController | undefined;

  constructor(deps: HashComparisonDeps) {
    this.#deps = deps;
    this.#check = this.#checkOf('', 'unknown');
  }

  /** The result of the latest comparison, or `under-way` while it runs. Used in the next view. */
  get check(): HashCheck {
    return this.#check;
  }

  /** Starts comparing the voters at `clientUrls`, identified by `membershipKey`. Aborts any running comparison. */
  start(membershipKey: string, clientUrls: readonly string[], signal: AbortSignal): void {
    this.#running?.abort();
    const comparing = new AbortController();
    this.#running = comparing;
    this.#check = this.#checkOf(membershipKey, 'under-way');
    const comparisonSignal = AbortSignal.any([signal, comparing.signal]);
    void compareTwice(this.#deps.maintenance, clientUrls, comparisonSignal)
      .catch((): HashResult => ({ verdict: 'unknown' }))
      .then((result) => {
        if (this.#running === comparing) {
          this.#end(membershipKey, result);
        }
      });
  }

  /** Aborts a comparison that is no longer needed, as if it had never started. */
  abandon(): void {
    if (this.#running !== undefined) {
      this.#running.abort();
      this.#end('', { verdict: 'unknown' });
    }
  }

  #end(membershipKey: string, { verdict, odd }: HashResult): void {
    this.#running = undefined;
    const check = this.#checkOf(membershipKey, verdict);
    this.#check = odd === undefined ? check : { ...check, odd };
    this.#deps.onEnd();
  }

  #checkOf(membershipKey: string, verdict: HashCheck['verdict']): HashCheck {
    return { membershipKey, verdict, checkedAtMs: this.#deps.clock.nowMs() };
  }
}

type HashResult = Pick<HashCheck, 'odd'> & { readonly verdict: 'equal' | 'unequal' | 'unknown' };

/** Repeats the comparison if a member differs. That member may lose its data as a result, so it must differ twice. */
async function compareTwice(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<HashResult> {
  const first = await compareHashes(maintenance, clientUrls, signal);
  if (first.odd === undefined) {
    return first;
  }
  const second = await compareHashes(maintenance, clientUrls, signal);
  return second.odd === first.odd ? first : { verdict: second.verdict };
}

/**
 * Compares the hashes of the voters at `clientUrls` at a revision that all of them have: the lowest of their latest
 * revisions (F20). Returns `unknown` if the voters were compacted at different revisions.
 */
export async function compareHashes(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<HashResult> {
  const latest = await Promise.all(clientUrls.map((url) => maintenance.revision(url, signal)));
  const revisions = latest.flatMap((answer) => (answer.kind === 'answered' ? [answer.value] : []));
  const lowest = revisions.toSorted((a, b) => Number(a - b))[0];
  if (lowest === undefined || revisions.length < clientUrls.length) {
    return { verdict: 'unknown' };
  }
  const known: (HashKv & { readonly url: string })[] = [];
  // Hash one member at a time: a member blocks while it hashes, and its clients need the other members.
  for (const url of clientUrls) {
    const answer = await maintenance.hashKv(url, lowest, signal);
    if (answer.kind !== 'answered') {
      return { verdict: 'unknown' };
    }
    known.push({ url, ...answer.value });
  }
  const verdict = hashVerdictOf(known);
  const odd = verdict === 'unequal' ? findHashOutlier(known) : undefined;
  return odd === undefined ? { verdict } : { verdict, odd: odd.url };
}
