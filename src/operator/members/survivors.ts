/** The members that are left of a cluster whose quorum is lost, and which of them has the newest data. Pure. */
import { rolledBackFrom } from '../../model/applied-note.ts';
import { type LogEnd, mayHaveMore } from '../../model/last-entry.ts';
import type { ObservedCluster } from '../observe/observed-cluster.ts';
import { freshStatus, raftNumber } from './member-health.ts';

export type Survivor = {
  readonly name: string;
  readonly ordinal: number;
  /** The limit of learners that its etcd ran with; see the formation record. */
  readonly maxLearners: number;
  /** Whether its etcd waits, so that nobody writes to the data. */
  readonly isHeld: boolean;
  /** Undefined where its agent is too old to say. */
  readonly last: LogEnd | undefined;
  /** The entry that it had applied, where its volume was rolled back to before that. */
  readonly rolledBackFrom?: bigint;
};

/** What `spec.survivor` says where the newest one is meant. */
export const NEWEST = 'Newest';

/** Those whose agents answer, and whose volumes hold data of the cluster. */
export function survivorsOf(observed: ObservedCluster): readonly Survivor[] {
  const { record } = observed;
  const formed = record.kind === 'present' && record.record.phase === 'Formed' ? record.record : undefined;
  const applied = record.kind === 'present' ? record.applied : undefined;
  return observed.pods.flatMap((pod) => {
    const status = pod.deleting ? undefined : freshStatus(observed, pod);
    if (formed === undefined || status?.data?.clusterId !== formed.clusterId) {
      return [];
    }
    const last = logEndOf(status.lastEntry);
    const from = rolledBackFrom(applied, status.data, last);
    return {
      name: pod.name,
      ordinal: pod.ordinal,
      maxLearners: formed.maxLearners,
      isHeld: status.decision.reason === 'HeldForRecovery',
      last,
      ...(from === undefined ? {} : { rolledBackFrom: from }),
    };
  });
}

/** The one whose data begins the new cluster, also of those that came back meanwhile; undefined where no log can be read. */
export function chooseSurvivor(wanted: string, survivors: readonly Survivor[]): Survivor | undefined {
  const held = survivors.filter(({ isHeld }) => isHeld);
  if (wanted !== NEWEST) {
    return held.find(({ name }) => name === wanted);
  }
  return held.reduce<Survivor | undefined>(
    (best, each) => (mayHaveMore(each.last, best?.last) ? each : best),
    undefined,
  );
}

/** Such as `demo-2 (term 4, entry 812)`. */
export function survivorText({ name, last, rolledBackFrom: from }: Survivor): string {
  if (last === undefined) {
    return name;
  }
  const back = from === undefined ? '' : `, rolled back from entry ${from}`;
  return 'unreadable' in last
    ? `${name} (its log cannot be read: ${last.unreadable})`
    : `${name} (term ${last.term}, entry ${last.index}${back})`;
}

type Said = { readonly term: string; readonly index: string } | { readonly unreadable: string } | undefined;

function logEndOf(said: Said): LogEnd | undefined {
  if (said === undefined || 'unreadable' in said) {
    return said;
  }
  const [term, index] = [raftNumber(said.term), raftNumber(said.index)];
  return term === undefined || index === undefined ? undefined : { term, index };
}
