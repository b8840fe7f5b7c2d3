/** A member that still has data of a cluster that lost its quorum. */
import { type LogEnd, mayHaveMore, riskOfDiscarding } from './last-wal-entry.ts';

export type Survivor = {
  readonly name: string;
  readonly ordinal: number;
  /** Whether etcd is stopped for a recovery, so that the data does not change. */
  readonly isFenced: boolean;
  /** Undefined if the agent has not reported it. */
  readonly last: LogEnd | undefined;
  /** The index that the member had applied, if its volume was rolled back to an earlier one. */
  readonly rolledBackFrom?: bigint;
  /** Set if the data was copied from another cluster, and so cannot be started as it is. */
  readonly isCopy?: true;
  /** Set if the member does not start, because its data differs from the data of the other voters. */
  readonly isDisputed?: true;
};

/** The value of `spec.survivor` that selects the member with the newest log. */
export const NEWEST = 'Newest';

/** Returns the survivor that `requested` selects, or undefined if it has no readable WAL. */
export function chooseSurvivor<T extends Pick<Survivor, 'name' | 'last'>>(
  requested: string,
  survivors: readonly T[],
): T | undefined {
  return survivors
    .filter(({ name }) => requested === NEWEST || name === requested)
    .reduce<T | undefined>((best, each) => (mayHaveMore(each.last, best?.last) ? each : best), undefined);
}

/** Returns the other survivors whose data differs, or whose log is unreadable or ahead of `chosen`. Only the user may discard their data. */
export function rivalsOf(chosen: Survivor, survivors: readonly Survivor[]): readonly Survivor[] {
  const kept = chosen.last;
  return survivors.filter(
    ({ name, last, isDisputed }) =>
      name !== chosen.name &&
      last !== undefined &&
      kept !== undefined &&
      (isDisputed !== chosen.isDisputed ||
        ('index' in kept ? riskOfDiscarding(last, kept) !== undefined : 'index' in last)),
  );
}

/** A survivor as `status.quorumLoss` lists it. */
type SurvivorSummary = {
  readonly name: string;
  readonly raftTerm?: string;
  readonly raftIndex?: string;
  readonly rolledBackFrom?: string;
  readonly error?: string;
};

type Described = Pick<Survivor, 'name' | 'last' | 'rolledBackFrom'>;

export function survivorSummary({ name, last, rolledBackFrom }: Described): SurvivorSummary {
  return {
    name,
    ...(last !== undefined && 'index' in last
      ? { raftTerm: String(last.term), raftIndex: String(last.index) }
      : {}),
    ...(last !== undefined && 'unreadable' in last ? { error: last.unreadable } : {}),
    ...(rolledBackFrom === undefined ? {} : { rolledBackFrom: String(rolledBackFrom) }),
  };
}

/** Returns a description such as `demo-2 (term 4, entry 812)`. */
export function survivorSummaryText({
  name,
  raftTerm,
  raftIndex,
  rolledBackFrom,
  error,
}: SurvivorSummary): string {
  if (raftIndex === undefined) {
    return error === undefined ? name : `${name} (its log cannot be read: ${error})`;
  }
  if (rolledBackFrom === raftIndex) {
    return `${name} (term ${raftTerm}, entry ${raftIndex} in its database; its WAL has lost entries)`;
  }
  const back = rolledBackFrom === undefined ? '' : `, rolled back from entry ${rolledBackFrom}`;
  return `${name} (term ${raftTerm}, entry ${raftIndex}${back})`;
}

export function survivorText(survivor: Described): string {
  return survivorSummaryText(survivorSummary(survivor));
}
