import { compareMemberHashes } from '../../adapters/etcd/compare-member-hashes.ts';
import type { HashKv, MaintenanceApi } from '../../adapters/etcd/member-api.ts';
import type { DecisionOf } from '../../model/agent-decision.ts';
import type { HashCheck } from '../../model/agent-observed-state.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { quorumOf } from '../../model/member.ts';
import type { Clock } from '../../runtime/clock.ts';

type HashComparisonDeps = {
  readonly maintenance: MaintenanceApi;
  readonly clock: Clock;
  /** Called when a comparison finishes. */
  readonly onEnd: () => void;
};

/** Comparing revisions costs one status request for each voter, or three during writes. */
const REVISIONS_EVERY_MS = 10_000;

/**
 * Compares the voters' data hashes in the background, one comparison at a time. Hashing, or waiting for a partitioned
 * voter, can take minutes, and the loop must keep observing and reporting during that time.
 */
export class HashComparison {
  readonly #deps: HashComparisonDeps;
  #check: HashCheck;
  #running: AbortController | undefined;
  #nextWatchMs: number | undefined;

  constructor(deps: HashComparisonDeps) {
    this.#deps = deps;
    this.#check = { membershipKey: '', verdict: 'unknown', checkedAtMs: deps.clock.nowMs() };
  }

  /** The result of the latest comparison, or `under-way` while it runs. Used in the next view. */
  get check(): HashCheck {
    return this.#check;
  }

  /** Starts comparing the voters at `clientUrls`, identified by `membershipKey`. Aborts any running comparison. */
  start(
    {
      membershipKey,
      clientUrls,
      raftIndex,
    }: Pick<DecisionOf<'compare-hashes'>, 'membershipKey' | 'clientUrls' | 'raftIndex'>,
    signal: AbortSignal,
  ): void {
    this.#running?.abort();
    const comparing = new AbortController();
    this.#running = comparing;
    this.#check = this.#checkOf(membershipKey, 'under-way');
    const comparisonSignal = AbortSignal.any([signal, comparing.signal]);
    void compareTwice(this.#deps.maintenance, clientUrls, comparisonSignal)
      .catch((): HashResult => ({ verdict: 'unknown' }))
      .then((result) => {
        if (this.#running === comparing) {
          this.#end(membershipKey, { ...result, raftIndex });
        }
      });
  }

  /** Periodically compares the revisions of these voters, and makes a comparison due if they conflict (F88). */
  watchRevisions(clientUrls: readonly string[], signal: AbortSignal): void {
    const { maintenance, clock, onEnd } = this.#deps;
    const before = this.#check;
    this.#nextWatchMs ??= clock.nowMs() + REVISIONS_EVERY_MS;
    if (clientUrls.length < 2 || this.#running !== undefined || clock.nowMs() < this.#nextWatchMs) {
      return;
    }

    this.#nextWatchMs = undefined;
    void findRevisionConflicts(maintenance, clientUrls, signal).then(
      (conflicts) => {
        if (conflicts.length > 0 && this.#check === before) {
          this.#check = { ...before, isContradicted: true };
          onEnd();
        }
      },
      () => undefined,
    );
  }

  /** Aborts a comparison that is no longer needed, as if it had never started. */
  abandon(): void {
    if (this.#running !== undefined) {
      this.#running.abort();
      this.#end('', { verdict: 'unknown' });
    }
  }

  #end(membershipKey: string, result: HashResult): void {
    this.#running = undefined;
    this.#check = { ...this.#checkOf(membershipKey, result.verdict), ...result };
    this.#deps.onEnd();
  }

  #checkOf(membershipKey: string, verdict: HashCheck['verdict']): HashCheck {
    const before = this.#check;
    const hasDiffered =
      verdict === 'unequal' ||
      (verdict !== 'equal' && before.membershipKey === membershipKey && before.hasDiffered);
    return {
      membershipKey,
      verdict,
      checkedAtMs: this.#deps.clock.nowMs(),
      ...(hasDiffered && { hasDiffered }),
    };
  }
}

type HashResult = Pick<HashCheck, 'odd' | 'agreeing' | 'raftIndex'> & {
  readonly verdict: 'equal' | 'unequal' | 'unknown';
};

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
 * Compares the voters at `clientUrls`: first their revisions, and then their hashes at the lowest of these revisions,
 * which all of them have (F20). Returns `unknown` if the voters were compacted at different revisions.
 */
export async function compareHashes(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<HashResult> {
  // A hash would only block the member.
  if (clientUrls.length === 1) {
    return { verdict: 'equal' };
  }

  const conflicts = await findRevisionConflicts(maintenance, clientUrls, signal);
  if (conflicts.length > 0) {
    return findOutlier(clientUrls, (a, b) =>
      conflicts.some((pair) => a !== b && pair.includes(a) && pair.includes(b)),
    );
  }

  const latest = await Promise.all(clientUrls.map((url) => maintenance.revision(url, signal)));
  const revisions = latest.flatMap((answer) => (answer.kind === 'answered' ? [answer.value] : []));
  const lowest = revisions.toSorted((a, b) => Number(a - b))[0];
  if (lowest === undefined || revisions.length < clientUrls.length) {
    return { verdict: 'unknown' };
  }

  const result = await compareAt(maintenance, clientUrls, lowest, signal);
  // At the compact revision, only the members that ran the compaction answer, from a cache. Nothing may be written
  // later, as under a CORRUPT alarm.
  return result.verdict === 'unknown' && new Set(revisions).size === 1
    ? compareAt(maintenance, clientUrls, CURRENT_REVISION, signal)
    : result;
}

const CURRENT_REVISION = 0n;

async function compareAt(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  revision: bigint,
  signal: AbortSignal,
): Promise<HashResult> {
  const known: (HashKv & { readonly url: string })[] = [];
  // Hash one member at a time: a member blocks while it hashes, and its clients need the other members.
  for (const url of clientUrls) {
    const answer = await maintenance.hashKv(url, revision, signal);
    if (answer.kind !== 'answered') {
      return { verdict: 'unknown' };
    }
    known.push({ url, ...answer.value });
  }

  const hasAdvanced = revision === CURRENT_REVISION && new Set(known.map((each) => each.revision)).size > 1;
  const verdict = hasAdvanced ? 'unknown' : compareMemberHashes(known);
  const hashOf = (url: string): number | undefined => known.find((each) => each.url === url)?.hash;
  return verdict === 'unequal' ? findOutlier(clientUrls, (a, b) => hashOf(a) !== hashOf(b)) : { verdict };
}

/** Finds a voter that differs from a majority whose members agree with each other. */
function findOutlier(clientUrls: readonly string[], differ: (a: string, b: string) => boolean): HashResult {
  for (const odd of clientUrls) {
    const others = clientUrls.filter((url) => differ(odd, url));
    const agreeing = others
      .map((url) => others.filter((each) => !differ(url, each)))
      .find((group) => group.length >= quorumOf(clientUrls.length));
    if (agreeing !== undefined) {
      return { verdict: 'unequal', odd, agreeing };
    }
  }
  return { verdict: 'unequal' };
}

/**
 * Returns the pairs of voters of which one has applied all entries of the other, but has a lower revision. etcd reads the
 * revision of a status before its indexes, and may apply entries in between. Three rounds therefore bound the facts: the
 * revision of one voter, then the applied index of the other, and then the revision of that other voter.
 */
async function findRevisionConflicts(
  maintenance: MaintenanceApi,
  clientUrls: readonly string[],
  signal: AbortSignal,
): Promise<readonly (readonly string[])[]> {
  const query = async (): Promise<readonly (EtcdStatus | undefined)[]> => {
    const answers = await Promise.all(clientUrls.map((url) => maintenance.status(url, signal)));
    return answers.map((answer) => (answer.kind === 'answered' ? answer.value : undefined));
  };

  const first = await query();
  if (new Set(first.flatMap((status) => status?.revision ?? [])).size < 2) {
    return [];
  }

  const [second, third] = [await query(), await query()];
  return clientUrls.flatMap((ahead, a) =>
    clientUrls.filter((_, b) => lacksWrites(first[a], second[b], third[b])).map((behind) => [ahead, behind]),
  );
}

function lacksWrites(other?: EtcdStatus, applied?: EtcdStatus, later?: EtcdStatus): boolean {
  return (
    other?.revision !== undefined &&
    later?.revision !== undefined &&
    applied?.memberId === later.memberId &&
    later.clusterId === other.clusterId &&
    applied.raftAppliedIndex >= other.raftIndex &&
    later.raftAppliedIndex >= other.raftIndex &&
    later.revision < other.revision
  );
}
