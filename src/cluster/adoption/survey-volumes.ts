/** Collects what the agents report about their volumes while etcd waits to be started. */

import type { AgentStatus } from '../../model/agent-status.ts';
import type { LogEnd } from '../../model/last-wal-entry.ts';
import { ordinalsOf, podNameOf } from '../../model/member-names-and-urls.ts';
import type { ObservedCluster } from '../../resources/read/observed-cluster.ts';
import { logEndOf } from '../members/detect-quorum-loss.ts';
import { freshStatus } from '../members/member-health.ts';

export type FoundVolume = {
  /** The name of the Pod. */
  readonly name: string;
  readonly ordinal: number;
  readonly data: NonNullable<AgentStatus['data']>;
  readonly last: LogEnd | undefined;
  readonly isRemoved: boolean;
};

export type Survey = {
  readonly found: readonly FoundVolume[];
  /** Pods whose volume may hold data, and whose agents have not yet reported its contents. */
  readonly unreported: readonly string[];
  /** Pods whose volume cannot be read, or holds files that cannot be read as etcd data. */
  readonly unreadable: readonly string[];
  /** Whether every volume is known to be empty, so that no decision is needed. */
  readonly isAllEmpty: boolean;
  /** Whether every Pod has reported, including those whose PVC is not bound yet. */
  readonly isComplete: boolean;
  readonly text: string;
};

export function surveyVolumes(observed: ObservedCluster): Survey {
  const found: FoundVolume[] = [];
  const unreported: string[] = [];
  const unreadable: string[] = [];
  const empty: string[] = [];
  const claims = observed.claims.filter(({ deleting }) => !deleting);
  // A PVC can be beyond the size of the StatefulSet, until the operator has scaled up to read it.
  const ordinals = new Set([
    ...ordinalsOf(observed.statefulSet?.replicas ?? 0),
    ...claims.map((each) => each.ordinal),
  ]);
  let seenEmpty = 0;
  let isComplete = ordinals.size > 0;

  for (const ordinal of ordinals) {
    const name = podNameOf(observed.cluster.metadata.name, ordinal);
    const pod = observed.pods.find((each) => each.ordinal === ordinal);
    const status = freshStatus(observed, pod);
    if (status === undefined || status.etcd.state !== 'at-gate') {
      isComplete = false;
      const isUnbound = claims.some((claim) => claim.ordinal === ordinal && !claim.hasVolume);
      (isUnbound ? empty : unreported).push(name);
    } else if (status.data !== null) {
      const { data, lastEntry, isRemoved = false } = status;
      found.push({ name, ordinal, data, last: logEndOf(lastEntry), isRemoved });
    } else {
      (status.hasData || status.isEmpty === false ? unreadable : empty).push(name);
      seenEmpty += Number(status.isEmpty === true);
    }
  }

  const text = [
    ...found.map(
      ({ name, data }) => `${name} has the data of member ${data.memberId} in cluster ${data.clusterId}.`,
    ),
    ...describePods(unreadable, 'has unreadable data', 'have unreadable data'),
    ...describePods(empty, 'has an empty volume', 'have empty volumes'),
    ...describePods(
      unreported,
      'has not reported its volume contents yet',
      'have not reported their volume contents yet',
    ),
  ].join(' ');

  return {
    found,
    unreported,
    unreadable,
    isAllEmpty: seenEmpty > 0 && seenEmpty === ordinals.size,
    isComplete,
    text,
  };
}

function describePods(names: readonly string[], one: string, many: string): readonly string[] {
  return names.length === 0 ? [] : [`${names.join(', ')} ${names.length === 1 ? one : many}.`];
}
