/** Faults that the chart once had, as edits of the production source text. A fault with two defenses needs two edits. */
import type { Edit } from '../operator/planted-bugs.ts';
import type { Invariant } from './release.ts';
import type { STORIES } from './stories.ts';

export type ChartBug = {
  readonly name: string;
  readonly edits: readonly Edit[];
  readonly breaks: Invariant;
  readonly story: keyof typeof STORIES;
};

const CHECK = 'chart/check-change.ts';
const SETUP = 'chart/run-setup.ts';
const PREPARE = 'chart/run-prepare.ts';
const RECORDED = 'chart/recorded-state.ts';
const SECRETS = 'chart/write-secrets.ts';
const SYNC = 'agent/chart/sync-root-password.ts';

const EPHEMERAL = 'agent/decide/startup/replace-lost-ephemeral-cluster.ts';

const KEEP_WITHDRAWN: Edit = [PREPARE, 'restores !== observed.restores', 'false'];
const KEEP_JOBS: Edit = [PREPARE, 'const job of jobs', 'const job of []'];
const RUN_SUPERSEDED: Edit = [SETUP, 'observed.annotation?.setupJob !== config.setupJob', 'false'];
const WRITE_SUPERSEDED: Edit = [SETUP, 'readChartAnnotation(set)?.setupJob !== config.setupJob', 'false'];
const TRUST_POD_SPEC: Edit = [RECORDED, '(pod.ready ? pod.version : undefined)', 'pod.version'];
const SKIP_RECORDING: Edit = [PREPARE, '(await recordServedState(context, observed, signal)) &&', ''];

export const CHART_BUGS: readonly ChartBug[] = [
  {
    name: 'the Job of a failed revision acts on its own values',
    edits: [KEEP_JOBS, RUN_SUPERSEDED, WRITE_SUPERSEDED],
    breaks: 'supersededJobWritesNothing',
    story: 'withdrawnRestore',
  },
  {
    name: 'a withdrawn restore is not recorded',
    edits: [KEEP_WITHDRAWN],
    breaks: 'withdrawnRestoreNeverRuns',
    story: 'withdrawnRestore',
  },
  {
    name: 'a rollback starts the restore of a revision that was never applied',
    edits: [[PREPARE, 'isRollback && config.restore', 'false && config.restore']],
    breaks: 'withdrawnRestoreNeverRuns',
    story: 'rollbackToFailedRestore',
  },
  {
    name: 'a failed restore ends the Job before it has disabled authentication',
    edits: [[SETUP, 'why === undefined || !(error instanceof ChartError)', 'true']],
    breaks: 'passwordFollowsSecret',
    story: 'noAuthAfterFailedRestore',
  },
  {
    name: 'the Job of a failed revision cancels a restore that it does not know',
    edits: [KEEP_JOBS, RUN_SUPERSEDED, WRITE_SUPERSEDED, [SETUP, '[JOB_KEY]: config.setupJob,', '']],
    breaks: 'currentRestoreRuns',
    story: 'restoreInOutage',
  },
  {
    name: 'the version of a Pod that never ran forbids a rollback',
    edits: [TRUST_POD_SPEC],
    breaks: 'revertIsAccepted',
    story: 'revertedUpgrade',
  },
  {
    name: 'the version of a Pod that never ran allows the next upgrade',
    edits: [TRUST_POD_SPEC],
    breaks: 'versionFitsData',
    story: 'skippedMinor',
  },
  {
    name: 'the hook refuses a rollback that etcd cannot follow',
    edits: [[PREPARE, 'error instanceof ChartError &&', 'false &&']],
    breaks: 'parentRollsBack',
    story: 'heldVersion',
  },
  {
    name: 'versions are not compared',
    edits: [[CHECK, 'checkVersion(config, release) ??', '']],
    breaks: 'versionFitsData',
    story: 'downgrade',
  },
  {
    name: 'Pods that never joined count as voters',
    edits: [
      [
        CHECK,
        'const { replicas, blocked } = planScaleDown(release, current, size);',
        "const [replicas, blocked] = [current, size < quorumOf(current) ? { message: '' } : undefined];",
      ],
      [CHECK, '(joinedSizeOf(release) ?? current) <= size', 'false'],
    ],
    breaks: 'revertIsAccepted',
    story: 'revertedScaleUp',
  },
  {
    name: 'a password that was never enabled cannot be disabled',
    edits: [
      [CHECK, '(release.recorded ?? release.annotation)', 'release.annotation'],
      [CHECK, '!(hasTls(config) || hasTls({ security: before }))', "before === 'none'"],
    ],
    breaks: 'revertIsAccepted',
    story: 'revertedAuth',
  },
  {
    name: 'a scale-down ignores a departing member on a lost node',
    edits: [[CHECK, 'checkScaleDown(config, release) ??', '']],
    breaks: 'scaleDownKeepsQuorum',
    story: 'lostNode',
  },
  {
    name: 'a Job publishes the desired password',
    edits: [[SECRETS, '(isNew ? desired.password : undefined) ?? published', 'desired.password']],
    breaks: 'publishedPasswordWorks',
    story: 'passwordInOutage',
  },
  {
    name: 'an agent publishes a password before it sets it',
    edits: [[SYNC, 'await this.#syncEtcd(', 'await publish(); await this.#syncEtcd(']],
    breaks: 'publishedPasswordWorks',
    story: 'rotatedSecret',
  },
  {
    name: 'the password is set once for each setup Job',
    edits: [
      [
        SYNC,
        '(password ?? publishedPasswordOf(connection, desired)) !== undefined',
        'connection?.metadata.annotations?.[AUTH_SYNCED_ANNOTATION] !== synced',
      ],
    ],
    breaks: 'publishedPasswordWorks',
    story: 'rotatedSecret',
  },
  {
    name: "an earlier password stays in the release's own Secret",
    edits: [[SYNC, '[...stale.map(([key]) => key), ...own]', 'own']],
    breaks: 'retiredPasswordStaysRetired',
    story: 'retiredPassword',
  },
  {
    name: 'the parameters of a used restore name are not compared',
    edits: [['chart/restore-requests.ts', '[path, time, history, survivor]', '[]']],
    breaks: 'usedNameIsRefused',
    story: 'usedName',
  },
  {
    name: 'a used restore name makes up for lost PVCs',
    edits: [[CHECK, 'used === restore.name', 'false']],
    breaks: 'usedNameIsRefused',
    story: 'usedName',
  },
  {
    name: 'the hook needs the Secrets that come with the release',
    edits: [[PREPARE, 'logger.info(`The setup Job will wait', 'throw new ChartError(`']],
    breaks: 'lateSecretsWork',
    story: 'lateSecrets',
  },
  {
    name: 'the first members get a certificate that was not checked',
    edits: [['chart/write-certificates.ts', "checked.kind === 'usable'", 'true']],
    breaks: 'certificateIsUsable',
    story: 'lateSecrets',
  },
  {
    name: 'the hook accepts a restart with an expired certificate',
    edits: [['adapters/pki/validate-user-certificates.ts', 'why === undefined', 'true']],
    breaks: 'certificateIsUsable',
    story: 'expiredCertificate',
  },
  {
    name: 'a hook that outlasts Helm deletes the Job of a running restore',
    edits: [[PREPARE, '|| restores.active !== undefined', '']],
    breaks: 'currentRestoreRuns',
    story: 'lateHook',
  },
  {
    name: 'only the setup Job records the version that has run',
    edits: [SKIP_RECORDING],
    breaks: 'versionFitsData',
    story: 'unrecordedUpgrade',
  },
  {
    name: 'only the setup Job records the members that have joined',
    edits: [SKIP_RECORDING],
    breaks: 'scaleDownKeepsQuorum',
    story: 'unrecordedScaleUp',
  },
  {
    name: 'members can leave during the cutover of a restore',
    edits: [[CHECK, 'isOutagePlanned(active)', 'false']],
    breaks: 'scaleDownKeepsQuorum',
    story: 'scaleDownInRestore',
  },
  {
    name: 'a cluster in the cutover of a restore counts as new',
    edits: [[CHECK, 'restores.active?.from === undefined', 'true']],
    breaks: 'publishedPasswordWorks',
    story: 'passwordInRestore',
  },
  {
    name: 'authentication can be disabled during the cutover of a restore',
    edits: [[CHECK, 'checkDisabling(config, release) ??', '']],
    breaks: 'passwordFollowsSecret',
    story: 'noAuthInRestore',
  },
  {
    name: 'the Job waits for a cluster that can no longer form',
    edits: [['chart/restore-driver.ts', 'source !== undefined &&', 'false &&']],
    breaks: 'releaseConverges',
    story: 'abortedFirstRestore',
  },
  {
    name: 'only Kubernetes replaces Pods that cannot start',
    edits: [[SETUP, 'await replaceStuckPods(deps, observed, signal)', 'undefined']],
    breaks: 'releaseConverges',
    story: 'correctedInstall',
  },
  {
    name: 'an ephemeral cluster starts empty although a Pod has the data',
    edits: [
      [EPHEMERAL, 'holders.length > 0 || ', ''],
      [EPHEMERAL, "voters.kind === 'silent'", "voters.kind !== 'linearizable'"],
    ],
    breaks: 'survivingDataIsKept',
    story: 'ephemeralPods',
  },
  {
    name: 'the Pod of an empty cluster does not wait for the password',
    edits: [[SYNC, '?.desiredPassword === null', '?.desiredPassword !== null']],
    breaks: 'emptyClusterNeedsPassword',
    story: 'ephemeralPod',
  },
  {
    name: 'one of two ephemeral voters stays a member when its Pod is deleted',
    edits: [['agent/decide/leave/decide-prestop-action.ts', 'self.isEphemeral === true', 'false']],
    breaks: 'survivingDataIsKept',
    story: 'ephemeralPair',
  },
  {
    name: 'a restore deletes ephemeral Pods',
    edits: [['chart/restore-driver.ts', "howToStop(member, facts) === 'delete-pod'", 'true']],
    breaks: 'survivingDataIsKept',
    story: 'ephemeralRollback',
  },
];
