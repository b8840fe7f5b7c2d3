/** What the agents' reasons mean for people. Waits that end by themselves are in none of these lists. */
import type { Reason } from '../../model/reason.ts';

/** The agent waits until a human does something. */
const NEEDS_A_HUMAN: ReadonlySet<string> = new Set<Reason>([
  'VolumeUnreadable',
  'VolumeFull',
  'RestoreLacksRoom',
  'VolumeUnwritable',
  'DataUnreadable',
  'DataTooOld',
  'DataCopied',
  'GateUnusable',
  'PortTaken',
  'EtcdTooOld',
  'OutOfMemory',
  'EtcdFails',
  'FormationBlocked',
  'FormationUnwritable',
  'ForeignCluster',
  'SpaceExhausted',
  'HashMismatch',
  'DataCorrupt',
]);

/** The agent gives something up: it sets data aside, or removes a member that did not leave by itself. */
const GIVES_UP: ReadonlySet<string> = new Set<Reason>([
  'SeedVolumeLost',
  'RemovedData',
  'ForeignData',
  'DataDiscarded',
  'DataUnusable',
  'DataRolledBack',
  'LostIdentity',
  'OrphanedMember',
  'LearnerNeverStarted',
  'LearnerSilent',
  'QuarantineFull',
]);

/** The member serves, and may not for ever, or not well, unless a human acts. */
const WARNS: ReadonlySet<string> = new Set<Reason>(['SpaceLow', 'DiskSlow', 'HeartbeatsLate']);

/** Members hold different data. A member that restarts now could be refused by the others. */
const DATA_DIFFERS: ReadonlySet<string> = new Set<Reason>(['HashMismatch', 'DataCorrupt']);

const MISSES_QUORUM: ReadonlySet<string> = new Set<Reason>(['QuorumLost', 'PeersUnreachable', 'NoLeader']);

/** The data lies in quarantine, where a restore that was given up had put it. */
const GETS_DATA_BACK: ReadonlySet<string> = new Set<Reason>(['DataTakenBack', 'RestoredDataServes']);

export function needsHuman(reason: string): boolean {
  return NEEDS_A_HUMAN.has(reason);
}

export function givesUp(reason: string): boolean {
  return GIVES_UP.has(reason);
}

export function saysDataDiffers(reason: string): boolean {
  return DATA_DIFFERS.has(reason);
}

export function warns(reason: string): boolean {
  return WARNS.has(reason);
}

/** Whether an agent reports that no quorum answers it. */
export function missesQuorum(reason: string): boolean {
  return MISSES_QUORUM.has(reason);
}

export function getsDataBack(reason: string): boolean {
  return GETS_DATA_BACK.has(reason);
}
