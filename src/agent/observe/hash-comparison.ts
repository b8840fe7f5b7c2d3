import { hashVerdictOf, oddOneIn } from '../../adapters/etcd/hash-verdict.ts';
import type { HashKv, MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { HashCheck } from '../../model/member-view.ts';
import type { Clock } from '../../runtime/clock.ts';

type HashComparisonDeps = {
  readonly maintenance: MaintenanceApi;
  readonly clock: Clock;
  /** Called when a comparison has ended. */
  readonly onEnd: () => void;
};

/**
 * Compares what voters hold, beside the loop: hashing may take minutes, and a voter that was cut off is waited
 * for as long, while the loop has to look and to say what it sees. At most one comparison is under way.
 */
export class HashComparison {
  readonly #deps: HashComparisonDeps;
  #check: HashCheck;
  #underWay: AbortController | undefined;

  constructor(deps: HashComparisonDeps) {
    this.#deps = deps;
    this.#check = this.#checkOf('', 'unknown');
  }

  /** What the latest comparison said, or that it is under way; a fact for the next view. */
  get check(): HashCheck {
    return this.#check;
  }

  /** Begins to compare the voters under `clientUrls`, whom `membershipKey` names; one under way is given up. */
  start(membershipKey: string, clientUrls: readonly string[], signal: AbortSignal): void {
    this.#underWay?.abort();
    const comparing = new AbortController();
    this.#underWay = comparing;
    this.#check = this.#checkOf(membershipKey, 'under-way');
    const asking = AbortSignal.any([signal, comparing.signal]);
    void compareTwice(this.#deps.maintenance, clientUrls, asking)
      .catch((): HashFinding => ({ verdict: 'unknown' }))
      .then((finding) => {
        if (this.#underWay === comparing) {
          this.#end(membershipKey, finding);
        }
      });
  }

  /** Gives up a comparison that nobody needs any more, as if it had never begun. */
  abandon(): void {
    if (this.#underWay !== undefined) {
      this.#underWay.abort();
      this.#end('', { verdict: 'unknown' });
    }
  }

  #end(membershipKey: string, { verdict, odd }: HashFinding): void {
    this.#underWay = undefined;
    const check = this.#checkOf(membershipKey, verdict);
    this.#check = odd === undefined ? check : { ...check, odd };
    this.#deps.onEnd();
  }

  #checkOf(membershipKey: string, verdict: HashCheck['verdict']): HashCheck {
    return { membershipKey, verdict, checkedAtMs: this.#deps.clock.nowMs() };
  }
}

type HashFinding = Pick<HashCheck, 'odd'> & { readonly verdict: 'equal' | 'unequal' | 'unknown' };

/** Whoever differs may lose its data by that, so it has to differ twice. */
async function compareTwice(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<HashFinding> {
  const first = await compareHashes(maintenance, clientUrls, signal);
  if (first.odd === undefined) {
    return first;
  }
  const second = await compareHashes(maintenance, clientUrls, signal);
  return second.odd === first.odd ? first : { verdict: second.verdict };
}

/**
 * Compares what the voters under `clientUrls` hold, at one revision all of them have (F20): the lowest
 * of their latest. Voters compacted at different revisions cannot be compared and are `unknown`.
 */
export async function compareHashes(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<HashFinding> {
  const latest = await Promise.all(clientUrls.map((url) => maintenance.revision(url, signal)));
  const revisions = latest.flatMap((answer) => (answer.kind === 'answered' ? [answer.value] : []));
  const lowest = revisions.toSorted((a, b) => Number(a - b))[0];
  if (lowest === undefined || revisions.length < clientUrls.length) {
    return { verdict: 'unknown' };
  }
  const known: (HashKv & { readonly url: string })[] = [];
  // One at a time: a member stands still while it hashes, and its clients need others to go to.
  for (const url of clientUrls) {
    const answer = await maintenance.hashKv(url, lowest, signal);
    if (answer.kind !== 'answered') {
      return { verdict: 'unknown' };
    }
    known.push({ url, ...answer.value });
  }
  const verdict = hashVerdictOf(known);
  const odd = verdict === 'unequal' ? oddOneIn(known) : undefined;
  return odd === undefined ? { verdict } : { verdict, odd: odd.url };
}
