/** Sequences of actions that once broke a release. The seed chooses everything that a story leaves open. */
import type { Story } from './actions.ts';
import { FIRST_RESTORE, TOO_MANY_CPUS, type Values } from './render-values.ts';

/** One member is enough for most stories, and runs fastest. */
function story(actions: Story['actions'], values: Partial<Values> = {}, fields: Partial<Story> = {}): Story {
  return { actions, values: { size: 1, ...values }, ...fields };
}

const HELM = { tool: 'helm' } as const;
const SYNC = { tool: 'sync' } as const;
const THREE = { size: 3 };
const EPHEMERAL = { isEphemeral: true, auth: 'generated' } as const;
const OLD = { version: '3.5.35' };

export const STORIES = {
  withdrawnRestore: story(['blockRestore', 'restore', 'withdraw', 'unblock', 'wait', 'revert'], {}, HELM),
  rollbackToFailedRestore: story(
    [
      'blockRegistry',
      'restoreAndUpgrade',
      'withdrawAndDowngrade',
      'unblockRegistry',
      'settle',
      'rollBackOnce',
      'wait',
    ],
    {},
    HELM,
  ),
  noAuthAfterFailedRestore: story(
    ['restoreDamaged', 'settle', 'disableAuth', 'expectNoAuth'],
    { auth: 'generated' },
    HELM,
  ),
  restoreInOutage: story(
    ['loseQuorum', 'sync', 'restore', 'settle'],
    {},
    { ...HELM, ignores: 'supersededJobWritesNothing' },
  ),
  recovery: story(['loseQuorum', 'recover', 'settle'], THREE),
  usedName: story(['restore', 'settle', 'changeRestore', 'reinstallWithoutPvcs']),
  revertedUpgrade: story(['revertUpgrade'], {}, { tool: 'helm-atomic' }),
  revertedScaleUp: story(['revertScaleUp']),
  revertedAuth: story(['revertAuth']),
  skippedMinor: story(['blockMembers', 'upgrade', 'wait', 'upgrade'], OLD, SYNC),
  downgrade: story(['upgrade', 'settle', 'downgrade']),
  heldVersion: story(['upgrade', 'settle', 'rollBackOnce', 'wait', 'replaceAllPods', 'settle'], {}, HELM),
  heldUnfinishedUpgrade: story(
    ['settle', 'upgradeAndLoseNode', 'rollBackOnce', 'unblock', 'wait', 'replaceAllPods', 'expectServing'],
    { ...THREE, ...OLD },
    HELM,
  ),
  revertedTls: story(['revertTls'], THREE, HELM),
  revertedTlsOfOne: story(['revertTls'], {}, SYNC),
  heldSize: story(['scaleUp', 'settle', 'loseNode', 'rollBackOnce', 'wait'], {}, HELM),
  lostNode: story(['loseNode', 'scaleToOne', 'wait'], THREE),
  passwordInOutage: story(
    ['blockMembers', 'restart', 'wait', 'setPassword', 'wait'],
    { auth: 'generated' },
    SYNC,
  ),
  rotatedSecret: story(['rotateSecret', 'sync', 'moveLeader'], { ...THREE, auth: 'existingSecret' }, SYNC),
  retiredPassword: story(['useSecret', 'wait', 'generatePassword', 'wait'], {
    auth: { rootPassword: 'first' },
  }),
  lateSecrets: story(
    ['rotateSecret', 'expireCertificate', 'wait'],
    { auth: 'existingSecret', hasOwnTls: true },
    { before: [] },
  ),
  expiredCertificate: story(['expireCertificate', 'restart'], { hasOwnTls: true }),
  lateHook: story(
    ['blockBackupStore', 'restore', 'blockRegistry', 'upgrade', 'unblockRegistry', 'wait'],
    {},
    HELM,
  ),
  unrecordedUpgrade: story(['restoreDamaged', 'upgrade', 'wait', 'stop', 'wait', 'downgrade'], {}, HELM),
  unrecordedScaleUp: story(['blockSetup', 'scaleUp', 'wait', 'stop', 'wait', 'scaleToOne'], {}, HELM),
  scaleDownInRestore: story(['blockDownload', 'restore', 'wait', 'scaleToOne', 'withdraw'], THREE, SYNC),
  passwordInRestore: story(['blockMembers', 'restore', 'wait', 'generatePassword', 'wait'], {}, SYNC),
  noAuthInRestore: story(
    ['blockDownload', 'restore', 'wait', 'disableAuth', 'unblock'],
    { auth: 'generated' },
    SYNC,
  ),
  abortedFirstRestore: story(['restore'], { restore: FIRST_RESTORE }, { ...HELM, before: ['blockDownload'] }),
  correctedInstall: story(['restart'], { ...THREE, cpu: TOO_MANY_CPUS }, HELM),
  correctedResume: story(['stop', 'wait', 'resumeOversized', 'restart'], THREE, HELM),
  upgradeBeforeStart: story(
    ['upgrade', 'upgrade', 'unblock'],
    { ...THREE, ...OLD },
    { ...SYNC, before: ['blockSetup'] },
  ),
  ephemeralPod: story(['replaceAllPods', 'restart'], EPHEMERAL),
  ephemeralPods: story(['loseQuorum', 'wait', 'replaceAllPods'], { ...THREE, ...EPHEMERAL }),
  ephemeralPair: story(['settle', 'restart', 'settle', 'expectSameCluster'], { size: 2, ...EPHEMERAL }, HELM),
  ephemeralRestore: story(['restore', 'settle', 'replaceAllPods', 'reinstall'], EPHEMERAL),
  ephemeralRollback: story(
    ['blockDownload', 'restore', 'wait', 'withdraw', 'wait', 'expectSameCluster'],
    { ...THREE, ...EPHEMERAL },
    SYNC,
  ),
  deletedPvcs: story(['settle', 'reinstall'], { deletesPvcs: true, auth: 'generated' }, HELM),
  evenSizes: story(['restart', 'restore', 'settle', 'scaleToFour', 'upgrade', 'scaleToTwo'], { size: 2 }),
} satisfies Record<string, Story>;
