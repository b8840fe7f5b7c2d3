/** Adopts volumes that have the same cluster ID but not the same log, while one Pod stays Pending. */

import { applyChange, type DataDir, type Entry } from '../etcd-log.ts';
import { entryAt } from '../foreign-cluster.ts';
import type { WorldFact } from '../world.ts';
import { API_VERSION } from './actions.ts';
import type { AdoptionStory } from './adoption-story.ts';
import { expect, type Run } from './create-run.ts';
import { Violation } from './invariant-checker.ts';
import { CLUSTER, FORMATION, type Stage, traceLine } from './stage.ts';

const ADOPT = 'etcd.etcd.io/adopt';
const FORCED_WRITES = 30;

/** Creates the cluster again on the volumes of a deleted cluster, and acts as a user who follows the status. */
export async function adoptVolumes(run: Run, { volumes, isChart }: AdoptionStory): Promise<void> {
  const { stage, checker, until } = run;
  const { world, store } = stage;
  const dirs = world.kube.volumes.flatMap((volume) => volume?.data ?? []);
  const late = volumes === 'shrunk' ? 0 : world.random.below(dirs.length);
  const newest = world.kube.volumes[late]?.data;
  if (newest == null) {
    throw new Error(`volume ${late} has no data`);
  }
  if (volumes === 'forced') {
    forceNewCluster(newest);
  }
  for (const volume of world.kube.volumes) {
    if (volume?.marker != null) {
      // Another program that removes a member does not record the removal on the volume.
      const { removedMember: _removed, ...marker } = volume.marker;
      volume.marker = marker;
    }
  }
  if (isChart) {
    leaveAsChart(stage, dirs, newest);
  }
  checker.adoption = checksOf(stage, newest, dirs);
  stage.mayLoseQuorum = true;
  let isPending = true;
  world.kube.canStart = ({ ordinal }) => !isPending || ordinal !== late;
  const annotations = { [ADOPT]: world.random.pick(['true', newest.clusterId]) };
  const metadata = { name: CLUSTER, namespace: CLUSTER, annotations };
  store.create({ apiVersion: API_VERSION, kind: 'EtcdCluster', metadata, spec: { size: 3 } });
  await until(2);
  if (volumes === 'lost') {
    await followAdvice(run, /permanently lost/);
    const isRebuilt = (): boolean => checker.current !== undefined && stage.copies.has(checker.current);
    await expect(run, 'adoptionEnds', 10, 'the cluster is rebuilt', isRebuilt);
  }
  traceLine(stage, `Pod ${late} can start`);
  isPending = false;
  if (volumes === 'forced') {
    await followAdvice(run, /differs/);
  }
}

/** Makes the volumes those of an uninstalled release of the etcd chart, which also keeps its formation record. */
function leaveAsChart({ chartData, store }: Stage, dirs: readonly DataDir[], { clusterId }: DataDir): void {
  for (const dir of dirs) {
    chartData.add(dir);
  }
  const record = { phase: 'Formed', clusterUid: 'release', generation: 1, maxLearners: 8, clusterId };
  const labels = { 'etcd.etcd.io/cluster': CLUSTER };
  const annotations = { 'helm.sh/resource-policy': 'keep' };
  const metadata = { name: FORMATION, namespace: CLUSTER, labels, annotations };
  store.create({ apiVersion: 'v1', kind: 'ConfigMap', metadata, data: { record: JSON.stringify(record) } });
}

async function followAdvice(run: Run, reason: RegExp): Promise<void> {
  const { store } = run.stage;
  const message = (): string => store.get('EtcdCluster', CLUSTER).status?.message ?? '';
  await expect(run, 'adoptionEnds', 3, `the status matches ${reason}`, () => reason.test(message()));
  const [, value] = /adopt=(\S+) --overwrite/.exec(message()) ?? [];
  store.edit('EtcdCluster', CLUSTER, ({ metadata }) =>
    Object.assign(metadata.annotations, { [ADOPT]: value }),
  );
}

/** Does what `--force-new-cluster` does, which keeps the cluster ID, and appends writes. */
function forceNewCluster(dir: DataDir): void {
  dir.log.length = dir.commit;
  dir.term += 1;
  const append = (fields: Partial<Entry>): void =>
    void dir.log.push({ ...entryAt((dir.log.at(-1)?.index ?? 0) + 1), term: dir.term, ...fields });
  for (const { id } of dir.membership.members.filter((member) => member.id !== dir.memberId)) {
    const change = { kind: 'remove', id } as const;
    const after = applyChange(dir.membership, change, 1);
    dir.membership = typeof after === 'string' ? dir.membership : after;
    append({ change, after: dir.membership });
  }
  for (let count = 0; count < FORCED_WRITES; count++) {
    append({ isWrite: true });
  }
  dir.commit = dir.log.length;
  dir.durableCommit = dir.log.length;
}

function checksOf({ world, copies, chartData }: Stage, newest: DataDir, dirs: readonly DataDir[]) {
  const position = newest.commit - 1;
  const kept = newest.log[position];
  const holds = (dir: DataDir | null | undefined): boolean =>
    dir != null && (dir.log[position] === kept || holds(copies.get(dir.clusterId)?.source));
  const former = dirs.filter((dir) => !newest.membership.voterIds.includes(dir.memberId));
  const fail = (violation: Violation): void => {
    world.failure ??= violation;
  };
  return {
    afterStep: (): void => {
      const served = [...copies.values(), ...world.etcd.procs.filter(({ isLeader }) => isLeader)];
      const isKept = served.length > 0 || world.kube.volumes.some((volume) => holds(volume?.data));
      if (!isKept || !served.every(({ dir }) => holds(dir))) {
        fail(new Violation('newerLogKept', `entry ${kept?.index} of member ${newest.memberId} is discarded`));
      }
    },
    onFact: (fact: WorldFact): void => {
      const dir = fact.kind === 'started' ? fact.pod.volume.data : null;
      if (
        dir !== null &&
        (former.includes(dir) || (chartData.has(dir) && dir.membership.members.length > 1))
      ) {
        fail(new Violation('staleDataStaysStopped', `member ${dir.memberId} starts, but has no peers`));
      }
    },
  };
}
