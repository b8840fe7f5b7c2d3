/** The Job controller, the garbage collector, and the Jobs of restores and backups with their object store. */
import { dataPathForRecovery } from '../../../src/agent/decide/restore/keep-etcd-stopped-for-recovery.ts';
import { startRevisionOf } from '../../../src/model/restore-revision-bump.ts';
import {
  parseRestoreJobConfig,
  RESTORE_CONFIG_VARIABLE,
  type RestoreJobConfig,
} from '../../../src/resources/restore/restore-job-config.ts';
import type { DataDir } from '../etcd-log.ts';
import { indexAt } from '../etcd-state.ts';
import { createRestoredData } from '../foreign-cluster.ts';
import { revisionAt } from './connect-agent.ts';
import { bindClaim } from './member-objects.ts';
import type { Json } from './object-store.ts';
import { CLUSTER, type Copy, later, ownedBy, type Stage, sleep, traceLine } from './stage.ts';

/** The content of the object store. Any other path but `tuesday` is a damaged backup. */
const BACKUPS: Readonly<Record<string, { readonly revision: number; readonly bytes: number }>> = {
  monday: { revision: 20, bytes: 1e6 },
  huge: { revision: 60, bytes: 1e10 },
};

export function runControllers(stage: Stage): void {
  const { store, world } = stage;
  store.listeners.add(({ kind, object }) => {
    if (kind === 'added' && object.kind === 'Job') {
      void runJob(stage, object).catch((error: unknown) => {
        world.failure ??= error;
      });
    } else if (kind === 'deleted') {
      later(stage, world.random.between(50, 3_000), () => collectGarbage(stage, object.metadata.uid));
    }
  });
}

/** Deletes the dependents of an owner that is gone or is deleted in the foreground, unless they have another owner. */
export function collectGarbage({ store }: Stage, ownerUid: string): void {
  const objects = store.all();
  for (const { kind, metadata } of objects) {
    const { name, ownerReferences = [] } = metadata;
    const others = ownerReferences.filter(({ uid }: Json) => uid !== ownerUid);
    if (others.length === ownerReferences.length) {
      continue;
    }
    if (others.some(({ uid }: Json) => objects.some((owner) => owner.metadata.uid === uid))) {
      store.edit(kind, name, (draft) => Object.assign(draft.metadata, { ownerReferences: others }));
    } else {
      store.remove(kind, name);
    }
  }
}

async function runJob(stage: Stage, job: Json): Promise<void> {
  const { store, world } = stage;
  const { name, uid, ownerReferences } = job.metadata;
  const config = job.spec.template.spec.containers[0].env.find(
    (each: Json) => each.name === RESTORE_CONFIG_VARIABLE,
  );
  const exists = (): boolean => store.get('Job', name)?.metadata.uid === uid;
  if (name.endsWith('-volume-check')) {
    while (exists() && !bindClaim(stage, name)) {
      await sleep(stage, 5_000);
    }
    await sleep(stage, world.random.between(500, 4_000));
    const conditions = [{ type: 'Complete', status: 'True' }];
    store.edit('Job', exists() ? name : '', (draft) => Object.assign(draft, { status: { conditions } }));
    return;
  }
  if (config === undefined) {
    await sleep(stage, world.random.between(2_000, 20_000));
    store.applyStatus(
      { kind: 'EtcdBackup', metadata: ownerReferences[0], status: { phase: 'Completed' } },
      'backup',
    );
    return;
  }
  for (let failures = 0; failures <= job.spec.backoffLimit; failures++) {
    await sleep(stage, failures === 0 ? 100 : 5_000 * 2 ** failures);
    if (!exists()) {
      return;
    }
    await runPod(stage, job, parseRestoreJobConfig(config.value));
  }
  if (exists()) {
    const conditions = [{ type: 'Failed', status: 'True', message: 'BackoffLimitExceeded' }];
    store.edit('Job', name, (draft) => Object.assign(draft, { status: { conditions } }));
  }
}

/** Resolves when the Pod has failed or was deleted. */
async function runPod(stage: Stage, job: Json, config: RestoreJobConfig): Promise<void> {
  const { store, world } = stage;
  const key = world.kube.nextKey++;
  const name = `${job.metadata.name}-${key}`;
  const podIP = `10.1.${key >> 8}.${key & 255}`;
  const metadata = {
    name,
    namespace: CLUSTER,
    labels: { 'job-name': job.metadata.name },
    ownerReferences: ownedBy(job),
  };
  store.create({ kind: 'Pod', metadata, spec: {} });
  const podUID = store.get('Pod', name).metadata.uid;
  const restore = store.get('EtcdRestore', config.restore.name);
  const runsAfter = (msMax: number): Promise<boolean> =>
    sleep(stage, world.random.between(100, msMax)).then(() => store.get('Pod', name) !== undefined);
  const setStatus = (status: Json) => store.edit('Pod', name, (draft) => Object.assign(draft, { status }));
  const report = (status: Json) =>
    store.applyStatus({ kind: 'EtcdRestore', metadata: config.restore, status }, 'quorate-restore');
  if (!(await runsAfter(3_000))) {
    return;
  }
  setStatus({
    phase: 'Running',
    podIP,
    conditions: [{ type: 'Ready', status: 'True', lastTransitionTime: store.timestamp() }],
  });
  report({ job: { reason: 'Downloading', message: 'Downloading.' } });
  const selection = selectionOf(config, key);
  if (selection !== undefined) {
    store.applyStatus(
      { kind: 'EtcdRestore', metadata: config.restore, status: { selection } },
      'quorate-selection',
    );
  }
  if (!(await runsAfter(8_000))) {
    return;
  }
  const source = selection === undefined ? sourceOf(stage, config) : { ...selection, bytes: 1e6 };
  if ('reason' in source) {
    report({ job: { ...source, message: 'The source cannot be read.', isError: true } });
    setStatus({ phase: 'Failed' });
    return;
  }
  const { revision, bytes } = source;
  const { memberName, token, revisionFloor } = config.target;
  const dir = createRestoredData(world, Number(memberName.at(-1)), `${token}-${podUID}`);
  const startRevision = startRevisionOf(revision, revisionFloor);
  const url = `http://${podIP}:2384`;
  const copy: Copy = {
    dir,
    source: 'dir' in source ? source.dir : undefined,
    restore,
    url,
    listSha256: String(key).padStart(64, '1'),
    bytes,
    revisionOffset: startRevision - dir.log.length,
    endedAtMs: undefined,
  };
  stage.copies.set(dir.clusterId, copy);
  if (stage.hasTls) {
    stage.withAuth.add(dir.clusterId);
  }
  traceLine(stage, `Job Pod ${name} serves ${dir.clusterId}`);
  const data = {
    url,
    listSha256: copy.listSha256,
    bytes,
    podUID,
    clusterID: dir.clusterId,
    revision,
    startRevision,
    ...(selection && { selection }),
  };
  report({ job: { reason: 'DataReady', message: 'Ready.' }, data });
  while (await runsAfter(500)) {}
  copy.endedAtMs = world.nowMs;
}

/**
 * The path `tuesday` is a directory whose newest backup differs for every Pod. Unlike a real Pod, this one does not
 * read the selection from the status, so only the restore record keeps it to the first choice.
 */
function selectionOf({ pick, pinned }: RestoreJobConfig, podKey: number) {
  const isDirectory = pick.kind === 'newest' || (pick.kind === 'named' && pick.name === 'tuesday');
  return isDirectory ? (pinned ?? { history: 'a1', revision: 40 + podKey }) : undefined;
}

function sourceOf(
  stage: Stage,
  { pick }: RestoreJobConfig,
): { revision: number; bytes: number; dir?: DataDir } | { reason: string; isPermanent?: true } {
  if (pick.kind !== 'survivor') {
    return BACKUPS[pick.kind === 'named' ? pick.name : ''] ?? { reason: 'BackupDamaged', isPermanent: true };
  }
  const pod = stage.world.kube.pods.find(({ ordinal }) => pick.member === `${CLUSTER}-${ordinal}`);
  const { view, decision } = pod?.agent ?? {};
  const place = view && decision && dataPathForRecovery(view, decision);
  const dir =
    place === 'data'
      ? pod?.volume.data
      : pod?.volume.discarded.find(({ copy }) => place === `${copy.place}/data`)?.data;
  return dir == null
    ? { reason: 'SurvivorUnreachable' }
    : { revision: revisionAt(stage, dir.clusterId, indexAt(dir.log, dir.log.length)), bytes: 1e6, dir };
}
