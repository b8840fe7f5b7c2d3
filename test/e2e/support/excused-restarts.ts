import type { WarningPattern } from './expected-warning.ts';
import type { LogLine } from './follow-logs.ts';

/** The number of container restarts that have a known harmless cause, and that cause. */
export type Excuse = { readonly most: number; readonly why: string };

/**
 * etcd compares member lists at its first start, and exits if another member joins or leaves at that moment. Agents
 * avoid this by taking turns. If they still collide, the next start uses the new list.
 */
const UNEQUAL_LISTS = 'error validating peerURLs';
const UNEQUAL_LISTS_MAX = 2;

/**
 * A member that gets no response in time starts with its own data, and only then learns that it was removed (F43, F84).
 * After this many exits, the agent always quarantines the data.
 */
const REMOVED_DATA_MAX = 5;

/**
 * Returns the excuse for restarts of etcd in `pod`, based on the etcd and agent logs, or undefined if there is none.
 */
export function excuseFor(
  pod: string,
  etcdLines: readonly LogLine[],
  agentLines: readonly LogLine[],
): Excuse | undefined {
  const isOfPod = ({ file }: LogLine): boolean => file.startsWith(`${pod}.`);
  const hadRemovedData = agentLines.some(
    (each) =>
      isOfPod(each) && each.line['decision'] === 'set-data-aside' && each.line['reason'] === 'RemovedData',
  );
  if (hadRemovedData) {
    return { most: REMOVED_DATA_MAX, why: 'it started with the data of a removed member' };
  }
  // A container instance can be logged twice: while it ran, and as the previous instance.
  const times = etcdLines
    .filter((each) => isOfPod(each) && isMemberListMismatch(each))
    .map(({ line }) => line['ts']);
  return times.length === 0
    ? undefined
    : {
        most: Math.min(UNEQUAL_LISTS_MAX, new Set(times).size),
        why: 'the member list changed during its first start',
      };
}

/**
 * Returns the Warnings that follow from a failed first start: the kubelet may back off, and the member joins with a new
 * ID.
 */
export function excusedWarnings(etcdLines: readonly LogLine[]): readonly WarningPattern[] {
  return etcdLines.filter(isMemberListMismatch).flatMap(({ file }) => {
    const [pod] = file.split('.');
    return [
      { about: `Pod/${pod}`, reason: 'BackOff', message: /container etcd/ },
      { about: 'EtcdCluster', reason: 'MemberGivesUp', message: new RegExp(`^${pod}: LostIdentity`) },
    ];
  });
}

function isMemberListMismatch({ line }: LogLine): boolean {
  return line['level'] === 'fatal' && String(line['error']).includes(UNEQUAL_LISTS);
}
