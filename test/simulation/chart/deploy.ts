/** Helm's install, upgrade, rollback and uninstall, and the syncs of a tool such as Argo CD. */
import type { Json } from '../operator/object-store.ts';
import { sleep } from '../operator/stage.ts';
import {
  annotationOf,
  fail,
  holdOf,
  isRolledOut,
  note,
  type Release,
  type Revision,
  restoresOf,
  resultOf,
  waitFor,
} from './release.ts';
import { type Manifest, render } from './render-values.ts';

/** `timed-out` means that the objects were applied. If the hook fails or times out, nothing is applied. */
export type Outcome = 'deployed' | 'timed-out' | 'refused' | 'hook-timed-out' | 'locked';

/** Applies the user's values. Helm waits for up to `seconds`, once for the hook and once for the objects. */
export async function deploy(release: Release, seconds: number): Promise<Outcome> {
  const { tool, history, values } = release;
  if (tool === 'sync' || tool === 'sync-prune') {
    const tracked = release.applied.flatMap(({ objects }) => objects);
    return run(release, render(values, 1), tool === 'sync' ? [] : tracked, { hook: 600, wait: 0 });
  }
  if (history.at(-1)?.status === 'pending-rollback') {
    return 'locked';
  }
  // Helm compares with the last deployed revision, so the objects of failed revisions stay.
  const good = history.findLast(({ status }) => status === 'deployed');
  const base = good ?? history.at(-1);
  const isWaiting = tool === 'helm-atomic' || release.world.random.chance(0.75);
  const timeouts = { hook: seconds, wait: isWaiting ? seconds : 0 };
  const outcome = await run(release, render(values, history.length + 1), base?.objects ?? [], timeouts);
  if (tool === 'helm-atomic' && outcome !== 'deployed') {
    note(release, 'automatic rollback');
    await (good === undefined ? uninstall(release) : rollBack(release, good, Math.max(seconds, 150)));
  }
  return outcome;
}

/** Runs the hook of the target revision, and applies its objects as they were rendered then. */
export async function rollBack(release: Release, target: Manifest, seconds: number): Promise<Outcome> {
  const base = release.history.at(-1)?.objects ?? [];
  const { hook, config } = target;
  const marker = config.revision > 1 ? { QUORATE_ROLLBACK_TO: config.setupJob } : {};
  const spec = { config, environment: { ...hook.spec.environment, ...marker } };
  return run(
    release,
    { ...target, hook: { ...hook, spec } },
    base,
    { hook: seconds, wait: seconds },
    'pending-rollback',
  );
}

export async function uninstall(release: Release): Promise<void> {
  note(release, 'uninstall');
  const revisions = release.tool.startsWith('helm') ? release.history.slice(-1) : release.history;
  for (const { kind, metadata } of revisions.flatMap(({ objects }) => objects)) {
    release.store.remove(kind, metadata.name);
  }
  for (const { kind, metadata } of release.values.deletesPvcs
    ? release.store.all('PersistentVolumeClaim')
    : []) {
    release.store.remove(kind, metadata.name);
  }
  release.history.length = 0;
  await waitFor(release, 300, () => release.store.all('StatefulSet').length === 0);
}

async function run(
  release: Release,
  manifest: Manifest,
  base: readonly Json[],
  seconds: { readonly hook: number; readonly wait: number },
  status: Revision['status'] = 'failed',
): Promise<Outcome> {
  const { store, world } = release;
  const { hook, objects, config, values } = manifest;
  const revision: Revision = { ...manifest, status };
  const end = (outcome: Outcome): Outcome => {
    note(release, revision.status === 'pending-rollback' ? revision.status : outcome);
    return outcome;
  };
  release.history.push(revision);
  note(release, release.tool, `${config.setupJob} ${JSON.stringify(values)}`);
  store.remove('Job', hook.metadata.name);
  store.create(hook);
  // A hook that outlasts Helm's timeout keeps running.
  if (!(await waitFor(release, seconds.hook, () => resultOf(release, hook.metadata.name) !== undefined))) {
    return end('hook-timed-out');
  }
  const result = resultOf(release, hook.metadata.name);
  if (result?.type !== 'Complete') {
    if (status === 'pending-rollback' && result?.message !== 'DeadlineExceeded' && annotationOf(release)) {
      fail(release, 'parentRollsBack', `the hook refuses a rollback: ${result?.message}`);
    }
    return end(result?.message === 'DeadlineExceeded' ? 'hook-timed-out' : 'refused');
  }
  const { name = '' } = config.restore ?? {};
  const requested = [annotationOf(release)?.restore?.name, restoresOf(release)?.active?.name];
  if (status === 'pending-rollback' && !requested.includes(name)) {
    release.withdrawn.add(name);
  }
  release.applied.push(revision);
  for (const object of objects) {
    await sleep(release, world.random.between(10, 300));
    store.apply(object, 'helm');
  }
  for (const { kind, metadata } of base) {
    if (!objects.some((each) => each.kind === kind && each.metadata.name === metadata.name)) {
      store.remove(kind, metadata.name);
    }
  }
  const isDone = (): boolean =>
    (isRolledOut(release) || holdOf(release) !== undefined) &&
    resultOf(release, config.setupJob)?.type === 'Complete';
  const hasFailed = (): boolean => resultOf(release, config.setupJob)?.type === 'Failed';
  await waitFor(release, seconds.wait, () => isDone() || hasFailed());
  revision.status = seconds.wait === 0 || isDone() ? 'deployed' : 'failed';
  return end(revision.status === 'deployed' ? 'deployed' : 'timed-out');
}
