/** Known bugs of restores, each as an edit of the production source text. The simulator must catch all of them. */
import type { MigrationInvariant } from '../migration/migration-checker.ts';
import type { Focus } from './create-run.ts';
import type { Invariant } from './invariant-checker.ts';

/** The file below `src/`, the text to replace, and its replacement. */
export type Edit = readonly [file: string, text: string, replacement: string];

export type PlantedBug = {
  readonly name: string;
  readonly edit: Edit;
  readonly breaks: Invariant | MigrationInvariant;
  readonly focus?: Focus;
};

const RUNNING = { start: 'running', isEphemeral: false } as const;

export const PLANTED_BUGS: readonly PlantedBug[] = [
  {
    name: 'a Pod with ephemeral data is deleted to stop its etcd',
    edit: ['model/restore/members-to-stop.ts', 'cluster.isEphemeral || member.canStopEtcd', 'false'],
    breaks: 'lastCopyKept',
    focus: { start: 'running', isEphemeral: true, actions: [] },
  },
  {
    name: 'a rollout replaces the only Pod of an ephemeral cluster',
    edit: [
      'operator/cluster/plan/plan-rollout.ts',
      'voterCountOf(observed) < FAULT_TOLERANT_VOTERS_MIN',
      'false',
    ],
    breaks: 'lastCopyKept',
    focus: { start: 'running', isEphemeral: true, actions: ['scale', 'upgrade'] },
  },
  {
    name: 'any formed cluster counts as the restored one',
    edit: ['model/restore/cutover-to-restored-data.ts', 'each.clusterId === clusterId', 'true'],
    breaks: 'completedMeansServed',
    focus: { start: 'adopt', isEphemeral: false, actions: [] },
  },
  {
    name: 'a rollback waits for a quorum that the cluster did not have before',
    edit: ['model/restore/cutover-to-restored-data.ts', '!isDone && !isOverdue(running)', '!isServing'],
    breaks: 'everyRestoreEnds',
    focus: { ...RUNNING, first: 'loseQuorumAndRecover', actions: ['cancel'] },
  },
  {
    name: 'the report of a Job counts after its Pod was evicted',
    edit: ['operator/restore/restore-jobs.ts', 'pods.some((pod) => isServing(pod, data))', 'true'],
    breaks: 'checksComeFirst',
    focus: { ...RUNNING, hasSchedule: true, actions: ['evictJob'] },
  },
  {
    name: 'the members stop before the seed has downloaded the data',
    edit: ['model/restore/restore-state-machine.ts', 'delivering !== undefined', 'false'],
    breaks: 'dataArrivesFirst',
    focus: { ...RUNNING, first: 'replace', actions: [] },
  },
  {
    name: 'the next Pod of a Job may restore a newer backup',
    edit: ['model/restore-progress-record.ts', 'a.revision === b.revision', 'true'],
    breaks: 'selectionIsKept',
    focus: { ...RUNNING, hasSchedule: true, actions: ['evictJob'] },
  },
  {
    name: 'a restore that fails after the cutover is not rolled back',
    edit: ['model/restore/abort.ts', 'cutover === undefined', 'true'],
    breaks: 'everyRestoreEnds',
    focus: { ...RUNNING, actions: ['blockDownload', 'cancel'] },
  },
  {
    name: 'the revision is raised relative to the backup',
    edit: ['model/restore-revision-bump.ts', 'Math.max(revision, floor)', 'revision'],
    breaks: 'revisionNeverDecreases',
    focus: { ...RUNNING, actions: [] },
  },
  {
    name: 'only its status shows that a restore has run',
    edit: ['model/restore/accept-or-reject-request.ts', 'earlier !== undefined &&', 'false &&'],
    breaks: 'runsAtMostOnce',
    focus: { ...RUNNING, actions: ['recreateRestore'] },
  },
  {
    name: 'a recovery from a backup replaces a healthy cluster',
    edit: [
      'model/restore/preflight-checks.ts',
      '!request.requiresQuorumLoss',
      'request.survivor === undefined',
    ],
    breaks: 'checksComeFirst',
    focus: { ...RUNNING, hasSchedule: true, first: 'recover', actions: ['recover'] },
  },
  {
    name: 'the authentication state of the replaced data is believed',
    edit: ['cluster/desired-auth-state.ts', 'return isRestored &&', 'return false &&'],
    breaks: 'authIsReadAgain',
    focus: { ...RUNNING, hasTls: true, first: 'replace', actions: [] },
  },
  {
    name: 'the seed starts etcd before it commits',
    edit: ['agent/decide/startup/start-with-existing-data.ts', 'commitRestoredData(view, wal) ??', ''],
    breaks: 'noWriteBeforeCommit',
    focus: { ...RUNNING, actions: ['replace'] },
  },
  {
    name: 'a copied volume is started as it is',
    edit: ['agent/decide/startup/start-with-existing-data.ts', 'waitAsCopy(view) ??', ''],
    breaks: 'copyStaysIsolated',
    focus: { ...RUNNING, actions: ['copyNamespace'] },
  },
  {
    name: 'the finalizer is removed by server-side apply',
    edit: [
      'operator/cluster/reconcile/teardown.ts',
      'writer.removeFinalizer(',
      '((type, _object, _finalizer, scope) => writer.apply(type, { metadata: { name, namespace, uid } }, scope))(',
    ],
    breaks: 'everyObjectCanBeDeleted',
    focus: { ...RUNNING, actions: ['copyNamespace'] },
  },
  {
    name: 'members that restart for a restore are reported as a lost quorum',
    edit: ['operator/cluster/status/conditions/quorum-loss.ts', 'restore !== undefined', 'false'],
    breaks: 'statusIsTrue',
    focus: { ...RUNNING, first: 'replace', actions: [] },
  },
  {
    name: 'a majority of the adopted volumes starts a rebuild',
    edit: [
      'operator/cluster/plan/plan-adoption.ts',
      '  const unread = [',
      '  if (volumes.length > 1) return volumes.map((each) => ({ ...each, data: { ...each.data, members: volumes.map(({ data }) => data.memberId) } }));\n  const unread = [',
    ],
    breaks: 'newerLogKept',
    focus: { isEphemeral: false, adoption: { volumes: 'forced', isChart: true } },
  },
  {
    name: 'an adoption resumes without the volume of a Pending Pod',
    edit: ['operator/cluster/plan/plan-adoption.ts', 'unread.length > 0', 'false'],
    breaks: 'staleDataStaysStopped',
    focus: { isEphemeral: false, adoption: { volumes: 'forced' } },
  },
  {
    name: 'adopted volumes start although another volume was chosen',
    edit: ['agent/decide/startup/start-with-existing-data.ts', 'waitForRebuild(view) ??', ''],
    breaks: 'staleDataStaysStopped',
    focus: { isEphemeral: false, adoption: { volumes: 'forced' } },
  },
  {
    name: 'the adopted volumes of removed members start',
    edit: ['agent/decide/data/adopted-data.ts', '!isFormerMember(view, memberId)', 'true'],
    breaks: 'staleDataStaysStopped',
    focus: { isEphemeral: false, adoption: { volumes: 'shrunk' } },
  },
  {
    name: 'the peer URLs of a volume with a marker are not checked',
    edit: ['agent/decide/data/detect-copied-volume.ts', 'listed.service !== service', 'false'],
    breaks: 'staleDataStaysStopped',
    focus: { isEphemeral: false, adoption: { volumes: 'late', isChart: true } },
  },
  {
    name: 'a new cluster continues with the formation record that the etcd chart left',
    edit: ['operator/cluster/observe/observe-cluster.ts', '!part.isOfChart', 'true'],
    breaks: 'adoptionEnds',
    focus: { isEphemeral: false, adoption: { volumes: 'late', isChart: true } },
  },
];
