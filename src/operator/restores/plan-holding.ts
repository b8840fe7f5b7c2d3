/**
 * Before anything is made of the data of a member that is left: all that answer have etcd wait, and say where their logs end.
 * Whoever asked for that takes it back when the restore ends or is deleted before the data was replaced. Pure.
 */
import { mayHaveMore } from '../../model/last-entry.ts';
import { chooseSurvivor, NEWEST, survivorText } from '../members/survivors.ts';
import type { ObservedRestore, ObservedTarget, RestorePlan } from './observed-restore.ts';
import { tell } from './tell-restore.ts';

/** Whether members wait because of this restore. */
export function isHolding({ uid, cluster }: Pick<ObservedRestore, 'uid' | 'cluster'>): boolean {
  return cluster?.hold?.by === uid && cluster.hold.generation === cluster.record?.generation;
}

/** Undefined: they wait, and one of them is chosen; or nobody is to wait. */
export function planHolding(observed: ObservedRestore, cluster: ObservedTarget): RestorePlan | undefined {
  const { record, survivors, hold } = cluster;
  const { clusterName, survivor: wanted } = observed.spec;
  const { job } = observed;
  if (wanted === undefined || (job !== undefined && record?.phase !== 'Formed')) {
    return undefined;
  }
  if (record?.phase !== 'Formed') {
    const message = `EtcdCluster ${clusterName} is not formed, so there is nothing to recover.`;
    return tell(observed, { phase: 'Failed', reason: 'ClusterForming', message });
  }
  const needless = whyNeedless(observed, wanted, cluster);
  if (needless !== undefined || job !== undefined) {
    return needless;
  }
  if (!isHolding(observed) || hold === undefined) {
    return planAsking(observed, record.generation, cluster);
  }
  const awaited = survivors.filter(({ name }) => hold.members.includes(name));
  const running = awaited.filter(({ isHeld }) => !isHeld).map(({ name }) => name);
  if (running.length > 0) {
    return { kind: 'restart-pods', pods: running };
  }
  const silent = hold.members.filter((name) => !awaited.some((each) => each.name === name));
  if (silent.length > 0 && (wanted === NEWEST || silent.includes(wanted))) {
    const message = `Waiting for ${silent.join(', ')}, to compare the logs of all members that are left.`;
    return tell(observed, { phase: 'Restoring', reason: 'MembersStop', message });
  }
  const chosen = chooseSurvivor(wanted, survivors);
  const seen = survivors
    .filter(({ isHeld }) => isHeld)
    .map(survivorText)
    .join(', ');
  if (chosen === undefined) {
    const message = `No member that is left has a log that can be read: ${seen || 'none answers'}. Restore a backup.`;
    return tell(observed, { phase: 'Failed', reason: 'NoSurvivor', message });
  }
  const why = wanted === NEWEST ? 'has the newest log' : 'is named in the spec';
  const message = `${chosen.name} ${why}, so the new cluster begins with its data. Members that are left: ${seen}.`;
  const told = tell(observed, { phase: 'Restoring', reason: 'SurvivorChosen', message });
  return told.kind === 'nothing' ? undefined : told;
}

/**
 * What to say where a quorum serves, or may, or has all it needs for that: then a recovery could only lose something. Asked at
 * every step, and once more right before the data is replaced. Undefined: the quorum is lost.
 */
export function whyNeedless(
  observed: ObservedRestore,
  wanted: string,
  { hasQuorum, readyPods, survivors, quorum }: ObservedTarget,
): RestorePlan | undefined {
  const { clusterName } = observed.spec;
  if (hasQuorum) {
    const message = `A quorum of ${clusterName} serves, so nothing is recovered and nothing was changed.`;
    return tell(observed, { phase: 'Failed', reason: 'QuorumServes', message });
  }
  if (readyPods.length > 0) {
    const message = `${readyPods.join(', ')} may serve, which takes a quorum: of a node that is lost Kubernetes finds out within a minute. Nothing is changed before.`;
    return tell(observed, { phase: 'Pending', reason: 'MembersReady', message });
  }
  const held = survivors
    .filter((each) => each.isHeld && each.rolledBackFrom === undefined)
    .map(({ name }) => name);
  if (wanted === NEWEST && held.length >= quorum) {
    const message = `${held.join(', ')} are there with their data, and they are a quorum: they go on, and nothing is lost. To give that up, name one of them in survivor.`;
    return tell(observed, { phase: 'Failed', reason: 'QuorumLeft', message });
  }
  return undefined;
}

/**
 * Where a member came back since the logs were compared, and its own may have more than the one whose data was taken:
 * better to begin anew than to lose that. Undefined: go on.
 */
export function whyOutrun(
  observed: ObservedRestore,
  { survivors, hold }: ObservedTarget,
  taken: string | undefined,
): RestorePlan | undefined {
  const late = survivors.filter(({ name }) => hold?.members.includes(name) === false);
  const known = survivors.find(({ name }) => name === taken)?.last;
  const newer = late.find(({ last }) => last === undefined || mayHaveMore(last, known));
  if (observed.spec.survivor !== NEWEST || newer === undefined) {
    return undefined;
  }
  if (newer.last === undefined) {
    return awaitLogEnds(observed, [newer.name]);
  }
  const { namespace, name } = observed;
  const message = `${survivorText(newer)} came back and may have more than ${taken}, whose data was taken. Nothing was changed. To begin anew: \`kubectl --namespace ${namespace} delete etcdrestore ${name}\`, and declare it again unless spec.recovery does.`;
  return tell(observed, { phase: 'Failed', reason: 'NewerSurvivor', message });
}

/** As long as it is not known what a member has, nothing is made of the others. */
function awaitLogEnds(observed: ObservedRestore, names: readonly string[]): RestorePlan {
  const message = `Waiting for ${names.join(', ')} to say where the log ends, which takes seconds. Agents of older releases never do: \`kubectl --namespace ${observed.namespace} delete pod ${names.join(' ')}\` replaces them.`;
  return tell(observed, { phase: 'Pending', reason: 'AgentsNotReady', message });
}

function planAsking(
  observed: ObservedRestore,
  generation: number,
  { hold, restore, survivors }: ObservedTarget,
): RestorePlan {
  const { spec, isHeld, uid, heldOthers } = observed;
  const holder = hold?.generation === generation ? hold.by : undefined;
  // Members that waited would never serve what another one has just given them.
  const other = heldOthers.find((each) => [holder, restore?.by].includes(each.uid));
  if (other !== undefined) {
    const message = `EtcdRestore ${other.name} recovers ${spec.clusterName} already.`;
    return tell(observed, { phase: 'Pending', reason: 'AnotherRestore', message });
  }
  if (survivors.length === 0) {
    const message = `No member of ${spec.clusterName} answers that has data. Get one of its Pods to run, or restore a backup.`;
    return tell(observed, { phase: 'Pending', reason: 'NobodyHeard', message });
  }
  const old = survivors.filter(({ last }) => last === undefined).map(({ name }) => name);
  if (old.length > 0) {
    return awaitLogEnds(observed, old);
  }
  if (!isHeld) {
    return { kind: 'hold' };
  }
  const members = survivors.map(({ name }) => name);
  return { kind: 'write-record', record: undefined, hold: { generation, by: uid, members } };
}
