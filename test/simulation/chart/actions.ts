/** What users and the environment do to a release. A story is a sequence of these actions. */
import { isDeepStrictEqual } from 'node:util';
import { NEWEST } from '../../../src/model/surviving-member.ts';
import { transferLeadership } from '../etcd-election.ts';
import type { Pod } from '../kube-state.ts';
import { crashNode, killPod } from '../kubelet.ts';
import { CLUSTER, sleep } from '../operator/stage.ts';
import { deletePod, forceDeletePod, replaceVolume } from '../stateful-set.ts';
import { deploy, type Outcome, rollBack, uninstall } from './deploy.ts';
import {
  annotationOf,
  fail,
  holdOf,
  isReady,
  isRolledOut,
  leaderOf,
  note,
  type Obstacle,
  type Release,
  resultOf,
  waitFor,
} from './release.ts';
import type { ReleaseChecker } from './release-checker.ts';
import { FIRST_RESTORE, TOO_MANY_CPUS, type Values } from './render-values.ts';
import { storeCertificate, storePassword } from './user-secrets.ts';

type Action = (release: Release, checker: ReleaseChecker) => unknown;

export type Story = {
  readonly tool?: Release['tool'];
  readonly values?: Partial<Values>;
  /** The actions before the install. Without `provideSecrets`, the user's Secrets come later. */
  readonly before?: readonly (keyof typeof ACTIONS)[];
  readonly actions: readonly (keyof typeof ACTIONS)[];
  /** An invariant that is not checked, so that the consequences of its violation can be tested. */
  readonly ignores?: Release['ignores'];
};

export const VERSIONS = ['3.5.35', '3.6.16', '3.7.2'];

/** Changes the values and deploys them. Users take refused values out again. */
export async function change(
  release: Release,
  fields: Partial<Values>,
  seconds = release.world.random.pick([20, 60, 150]),
): Promise<Outcome> {
  const before = release.values;
  release.values = { ...before, ...fields };
  const outcome = await deploy(release, seconds);
  if (release.tool === 'helm-atomic' ? outcome !== 'deployed' : outcome === 'refused') {
    release.values = before;
  }
  return outcome;
}

export function restoreOf({ world }: Release, fields = {}): Pick<Values, 'restore'> {
  return {
    restore: { ...FIRST_RESTORE, name: `r${world.kube.nextKey++}`, ...fields },
  };
}

function versionAfter({ values }: Release, steps: number): Pick<Values, 'version'> {
  return { version: VERSIONS[VERSIONS.indexOf(values.version) + steps] ?? values.version };
}

export function settle(release: Release, seconds = 90): Promise<boolean> {
  const job = release.applied.at(-1)?.config.setupJob ?? '';
  return waitFor(
    release,
    seconds,
    () => isRolledOut(release) && (resultOf(release, job) !== undefined || release.obstacles.size > 0),
  );
}

/** Applies a change whose new Pods cannot start, and reverts it. */
async function changeAndRevert(
  release: Release,
  checker: ReleaseChecker,
  fields: Partial<Values>,
): Promise<void> {
  const { history, obstacles, world } = release;
  const good = history.at(-1);
  if (
    !(await settle(release)) ||
    good?.status !== 'deployed' ||
    !isDeepStrictEqual(good.values, release.values) ||
    good.values.size !== world.kube.api.replicas
  ) {
    return;
  }
  const starts = checker.starts;
  obstacles.add('members');
  const outcome = await change(release, fields);
  if (release.tool !== 'helm-atomic' && (outcome === 'deployed' || outcome === 'timed-out')) {
    await sleep(release, world.random.between(0, 20_000));
    release.values = good.values;
    await (release.tool === 'helm' && world.random.chance(0.5)
      ? rollBack(release, good, 150)
      : deploy(release, 150));
  }
  if (outcome !== 'refused' && checker.starts === starts) {
    note(release, 'reverted');
    const result = resultOf(release, `${CLUSTER}-prepare`);
    const refusal = result?.type === 'Failed' ? result : holdOf(release);
    if (refusal !== undefined) {
      fail(release, 'revertIsAccepted', `${JSON.stringify(fields)} cannot be reverted: ${refusal.message}`);
    }
  }
  obstacles.delete('members');
}

export async function reinstallWithout(release: Release, kinds: readonly string[]): Promise<void> {
  await uninstall(release);
  release.mayLoseQuorum = true;
  for (const { kind, metadata } of kinds.flatMap((each) => release.store.all(each))) {
    release.store.remove(kind, metadata.name);
  }
  await sleep(release, 3_000);
  await change(release, {}, 150);
}

function loseVolume(release: Release, { ordinal }: Pick<Pod, 'ordinal'>): void {
  const { world } = release;
  const pod = world.kube.pods.find((each) => each.ordinal === ordinal);
  if (pod !== undefined) {
    release.mayLoseQuorum = true;
    forceDeletePod(world, ordinal, 0);
    killPod(world, pod);
    replaceVolume(world, ordinal);
  }
}

/** The node of member 1 is lost until `unblock`. A member that is lost while others leave can take the quorum along. */
async function loseNode(release: Release): Promise<void> {
  const { world } = release;
  release.mayLoseQuorum ||= !(await settle(release));
  if (strandMember(release)) {
    await sleep(release, world.random.between(1_000, 60_000));
  }
}

function strandMember({ world, downSinceMs }: Release): boolean {
  const pod = world.kube.pods.find(({ ordinal, stage }) => ordinal === 1 && stage === 'running');
  if (pod !== undefined) {
    world.kube.stranded.add(pod);
    downSinceMs.set(pod, world.nowMs);
    crashNode(world, pod, 0);
  }
  return pod !== undefined;
}

/** Deletes all Pods. No Job runs afterward. */
async function replaceAllPods(release: Release): Promise<void> {
  const { world, store } = release;
  const passwordOf = (): string | undefined => {
    const auth = [...release.authStores].find(([id]) => id === Object(world.kube.api.record).clusterId)?.[1];
    return auth?.enabled ? auth.users.get('root')?.password : undefined;
  };
  const isSettled = (await settle(release)) && release.obstacles.size === 0;
  const hadPassword = passwordOf() !== undefined && annotationOf(release)?.desiredPassword;
  for (const { metadata } of store.all('Pod')) {
    store.remove('Pod', metadata.name);
  }
  if (
    (await waitFor(release, 150, () => store.all('Pod').some(isReady))) &&
    isSettled &&
    hadPassword &&
    passwordOf() === undefined
  ) {
    fail(release, 'emptyClusterNeedsPassword', 'a Pod is ready before etcd requires the password');
  }
}

const block =
  (obstacle: Obstacle): Action =>
  (release) =>
    release.obstacles.add(obstacle);

export const ACTIONS = {
  sync: (release) => change(release, {}),
  restart: (release) => change(release, { cpu: (release.values.cpu % TOO_MANY_CPUS) + 1 }),
  oversize: (release) => change(release, { cpu: TOO_MANY_CPUS }),
  resumeOversized: (release) => change(release, { size: 3, cpu: TOO_MANY_CPUS }),
  scaleUp: (release) => change(release, { size: release.values.size === 1 ? 3 : 5 }),
  scaleToOne: (release) => change(release, { size: 1 }, 150),
  scaleToTwo: (release) => change(release, { size: 2 }, 150),
  scaleToFour: (release) => change(release, { size: 4 }, 150),
  stop: (release) => change(release, { size: 0 }),
  upgrade: (release) => change(release, versionAfter(release, 1)),
  downgrade: (release) => change(release, versionAfter(release, -1)),
  disableAuth: (release) => change(release, { auth: 'none' }),
  generatePassword: (release) => change(release, { auth: 'generated' }),
  useSecret: (release) => change(release, { auth: 'existingSecret' }),
  setPassword: (release) =>
    change(release, { auth: { rootPassword: `value-${release.world.kube.nextKey++}` } }),
  restore: (release) => change(release, restoreOf(release)),
  restoreDamaged: (release) => change(release, restoreOf(release, { path: 'damaged' })),
  recover: (release) => change(release, restoreOf(release, { survivor: NEWEST })),
  withdraw: (release) => change(release, { restore: null }),
  changeRestore: (release) => {
    const { restore } = release.values;
    return (
      restore && change(release, { restore: { ...restore, path: `${restore.path}other/`, survivor: '' } })
    );
  },
  /** Goes back to the values before the last applied ones. */
  revert: (release) => {
    const target = release.applied.at(-2);
    if (target === undefined || !release.history.includes(target) || release.tool.startsWith('sync')) {
      return change(release, target?.values ?? {});
    }
    release.values = target.values;
    return rollBack(release, target, 150);
  },
  /** `helm rollback` without a revision, which also selects a failed one. */
  rollBackOnce: (release) => {
    const target = release.history.at(-2);
    release.values = target?.values ?? release.values;
    return target && rollBack(release, target, 150);
  },
  restoreAndUpgrade: (release) => change(release, { ...restoreOf(release), ...versionAfter(release, 1) }, 20),
  withdrawAndDowngrade: (release) => change(release, { restore: null, ...versionAfter(release, -1) }, 60),
  expectNoAuth: async (release) => {
    if (
      !(await waitFor(release, 150, () => [...release.authStores.values()].every(({ enabled }) => !enabled)))
    ) {
      fail(release, 'passwordFollowsSecret', 'authentication stays enabled');
    }
  },
  expectSameCluster: (release) => {
    if (release.seen.has('started empty') || leaderOf(release) === undefined) {
      fail(release, 'survivingDataIsKept', 'the first cluster no longer serves');
    }
  },
  revertUpgrade: (release, checker) => changeAndRevert(release, checker, versionAfter(release, 1)),
  revertScaleUp: (release, checker) =>
    changeAndRevert(release, checker, { size: 5, cpu: release.world.random.pick([1, 9]) }),
  revertAuth: (release, checker) =>
    changeAndRevert(release, checker, { auth: release.values.auth === 'none' ? 'generated' : 'none' }),
  revertTls: (release, checker) => changeAndRevert(release, checker, { hasOwnTls: true, size: 1 }),
  /** Loses a node just before the end of an upgrade, so that Kubernetes never sees all Pods ready on the new version. */
  upgradeAndLoseNode: async (release) => {
    const { store, world } = release;
    const { version } = versionAfter(release, 1);
    const upgrade = change(release, { version }, 150);
    const versionOfLast = () =>
      store.get('Pod', `${CLUSTER}-0`)?.metadata.labels['app.kubernetes.io/version'];
    await waitFor(release, 200, () => versionOfLast() === version);
    release.mayLoseQuorum = true;
    strandMember(release);
    store.edit('Pod', `${CLUSTER}-1`, ({ status }) =>
      Object.assign(status?.conditions?.[0] ?? {}, { status: 'False' }),
    );
    await upgrade;
    await sleep(release, world.random.between(60_000, 90_000));
  },
  expectServing: async (release) => {
    if (!(await waitFor(release, 150, () => release.store.all('Pod').every(isReady)))) {
      fail(release, 'releaseConverges', 'a Pod does not return');
    }
  },
  reinstall: (release) => uninstall(release).then(() => change(release, {})),
  reinstallWithoutPvcs: (release) => reinstallWithout(release, ['PersistentVolumeClaim']),
  kubectlScale: (release) => {
    const replicas = release.world.random.pick([0, 1, 2, 5]);
    release.mayLoseQuorum = true;
    release.store.edit('StatefulSet', CLUSTER, ({ spec }) => Object.assign(spec, { replicas }));
  },
  rotateSecret: storePassword,
  provideSecrets: (release) => {
    storePassword(release);
    storeCertificate(release, 'valid');
  },
  expireCertificate: (release) => storeCertificate(release, 'expired'),
  blockMembers: block('members'),
  blockSetup: block('setup'),
  blockRestore: block('restore'),
  blockRegistry: block('registry'),
  blockBackupStore: block('store'),
  unblockRegistry: (release) => release.obstacles.delete('registry'),
  blockDownload: (release) =>
    Object.assign(release, { faults: { ...release.faults, isDownloadBlocked: true } }),
  unblock: (release) => {
    release.faults = { ...release.faults, isDownloadBlocked: false };
    for (const each of [release.obstacles, release.world.kube.stranded, release.downSinceMs]) {
      each.clear();
    }
  },
  loseNode,
  replaceAllPods,
  loseVolume: (release) => loseVolume(release, { ordinal: release.world.random.below(3) }),
  loseQuorum: (release) => [0, 2].map((ordinal) => loseVolume(release, { ordinal })),
  evictMember: ({ world }) => deletePod(world, world.random.below(3)),
  moveLeader: (release) => {
    const leader = leaderOf(release);
    return (
      leader &&
      transferLeadership(release.world, leader, release.world.random.pick(leader.dir.membership.voterIds))
    );
  },
  settle: (release) => settle(release),
  wait: (release) => sleep(release, 40_000),
} satisfies Record<string, Action>;
