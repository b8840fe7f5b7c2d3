/** Stops the faults, and checks that the release recovers with no more help than its messages ask for. */
import { isDeepStrictEqual } from 'node:util';
import { quorumOf } from '../../../src/model/member.ts';
import { truthOf } from '../etcd-state.ts';
import { CLUSTER } from '../operator/stage.ts';
import { ordinalOf } from '../world.ts';
import { ACTIONS, change, reinstallWithout, restoreOf, settle, VERSIONS } from './actions.ts';
import { rollBack } from './deploy.ts';
import {
  annotationOf,
  authStoreOf,
  BACKUP_PASSWORD,
  entryOf,
  fail,
  holdOf,
  isRolledOut,
  leaderOf,
  note,
  type Release,
  restoresOf,
  resultOf,
  waitFor,
} from './release.ts';
import type { ReleaseChecker } from './release-checker.ts';
import { TOO_MANY_CPUS } from './render-values.ts';

const HOOK = `${CLUSTER}-prepare`;

export async function checkConvergence(release: Release, checker: ReleaseChecker): Promise<void> {
  note(release, 'healed');
  release.faultRate = 0;
  ACTIONS.unblock(release);
  ACTIONS.provideSecrets(release);
  await waitFor(release, 300, () => resultOf(release, HOOK) !== undefined);
  const isRunning = (): boolean => {
    const name = annotationOf(release)?.restore?.name;
    return (
      name !== undefined && release.world.kube.api.replicas > 0 && restoresOf(release)?.active?.name === name
    );
  };
  // A restore does not stop members that could not start again, and asks to correct the last edit.
  if (release.values.cpu >= TOO_MANY_CPUS && !(await waitFor(release, 300, () => !isRunning()))) {
    await change(release, { cpu: release.values.cpu % TOO_MANY_CPUS }, 300);
  }
  // Each state of a restore that can be stuck has a time limit.
  if (!(await waitFor(release, 65 * 60, () => !isRunning()))) {
    fail(
      release,
      'currentRestoreRuns',
      `the restore stays in the state ${restoresOf(release)?.active?.state}`,
    );
  }
  await settle(release, 60);
  await repeatFailedDeployment(release, checker);
  // While a member serves, the setup Job does not replace a Pod that cannot be scheduled.
  release.hasLargeNodes = leaderOf(release) !== undefined;
  await waitFor(release, 120, () => isRolledOut(release) && setupResultOf(release) !== undefined);
  const hasFailed = hasFailedRestore(release);
  const isLost = release.mayLoseQuorum || (hasFailed && release.world.kube.api.record?.phase !== 'Formed');
  if (leaderOf(release) === undefined && isLost) {
    note(release, 'rescue');
    await change(release, restoreOf(release), 300);
  } else if (hasFailed) {
    await change(release, { restore: null }, 300);
  }
  if (release.seen.has('asked to start over')) {
    await reinstallWithout(release, ['PersistentVolumeClaim', 'ConfigMap']);
  }
  await checkMembers(release);
  const { actual = BACKUP_PASSWORD, published } = passwordsOf(release);
  // A known limit: authentication was turned off after an agent had set a password, and before it could publish it.
  if (annotationOf(release)?.security === 'none' && actual !== published && actual !== BACKUP_PASSWORD) {
    await change(release, { auth: 'generated' }, 300);
    await settle(release, 300);
    await change(release, { auth: 'none' }, 300);
    await settle(release, 300);
  }
  ACTIONS.rotateSecret(release);
  if (!(await waitFor(release, 60, () => new Set(Object.values(passwordsOf(release))).size === 1))) {
    fail(
      release,
      'passwordFollowsSecret',
      'etcd or the connection Secret does not have the desired password',
    );
  }
  await waitFor(release, 60, () => setupResultOf(release) !== undefined);
  if (setupResultOf(release)?.type !== 'Complete') {
    fail(
      release,
      'releaseConverges',
      `the setup Job has the result ${JSON.stringify(setupResultOf(release))}`,
    );
  }
}

function hasFailedRestore(release: Release): boolean {
  return /^The restore \S+ failed/.test(setupResultOf(release)?.message ?? '');
}

function setupResultOf(release: Release): ReturnType<typeof resultOf> {
  return resultOf(release, annotationOf(release)?.setupJob ?? '');
}

/** Also starts a stopped cluster, and returns to the newer version if all members ran it before a rollback reached them. */
async function repeatFailedDeployment(release: Release, { dataMinor }: ReleaseChecker): Promise<void> {
  const { world, history, applied } = release;
  const live = applied.at(-1);
  const served = applied.findLast(({ config }) => config.setupJob === holdOf(release)?.served.setupJob);
  release.values = (served ?? live)?.values ?? release.values;
  if (live !== undefined && history.at(-1)?.status === 'pending-rollback') {
    await rollBack(release, live, 300);
  }
  const { values } = release;
  const { replicas, record } = world.kube.api;
  const version = VERSIONS.find((each) => each.startsWith(`3.${dataMinor}.`) && each > values.version);
  // The setup Job asks for a Pod for each PVC before it creates the cluster.
  const needsAllPvcs =
    replicas === 0 || (record === null && release.store.all('PersistentVolumeClaim').length > replicas);
  const size =
    needsAllPvcs || (release.mayLoseQuorum && replicas !== values.size) ? 5 : Math.max(values.size, replicas);
  release.values = { ...values, size, version: version ?? values.version, cpu: values.cpu % TOO_MANY_CPUS };
  const isAbandoned = history.at(-1) !== applied.at(-1) && resultOf(release, HOOK)?.type === 'Complete';
  if (
    isAbandoned ||
    served !== undefined ||
    annotationOf(release) === undefined ||
    replicas !== size ||
    !isDeepStrictEqual(values, release.values)
  ) {
    // After a held rollback, no setup Job shows that the restore of these values has failed.
    const isFailed = restoresOf(release)?.history.some(
      ({ name, outcome }) => name === values.restore?.name && outcome === 'Failed',
    );
    await change(release, hasFailedRestore(release) || isFailed ? { restore: null } : {}, 300);
  }
}

async function checkMembers(release: Release): Promise<void> {
  const { world } = release;
  if (await waitFor(release, 300, () => isRolledOut(release) && leaderOf(release) !== undefined)) {
    return;
  }
  const { record, replicas } = world.kube.api;
  const { members = [], voterIds = [] } =
    record?.phase === 'Formed' ? truthOf(world, record.clusterId).membership : {};
  const left = members.filter(
    ({ id, peerUrls }) => voterIds.includes(id) && (ordinalOf(peerUrls[0] ?? '') ?? 0) < replicas,
  );
  const isCut = !release.mayLoseQuorum && voterIds.length > 0 && left.length < quorumOf(voterIds.length);
  const seen = `${left.length} of ${voterIds.length} voters have a Pod, and not all serve`;
  fail(release, isCut ? 'scaleDownKeepsQuorum' : 'releaseConverges', seen);
}

function passwordsOf(release: Release): Record<'desired' | 'actual' | 'published', string | undefined> {
  const { store } = release;
  const source = annotationOf(release)?.desiredPassword;
  const desired = source ? entryOf(store.get('Secret', source.name), source.key) : undefined;
  const leader = leaderOf(release);
  const auth = leader && authStoreOf(release, leader.dir.clusterId);
  const actual = auth?.enabled ? auth.users.get('root')?.password : undefined;
  return { desired, actual, published: entryOf(store.get('Secret', `${CLUSTER}-connection`), 'password') };
}
