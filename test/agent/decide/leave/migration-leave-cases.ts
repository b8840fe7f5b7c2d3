import type { LeaveView } from '../../../../src/agent/decide/leave/prestop-decision-types.ts';
import { unknown } from '../../../../src/model/known-or-unknown-value.ts';
import type { MigrationState } from '../../../../src/model/migration/migration-record.ts';
import { newMigrationRecord } from '../../../../src/model/migration/migration-record.ts';
import { aLeaveView } from '../../../support/leave-view-fixture.ts';
import { aMember, anIntent, aQuorum, id, NOW_MS } from '../../../support/member-view-fixture.ts';
import { SOURCE } from '../migration/migration-cases.ts';
import type { ExpectedVerdict, LeaveCase } from './leave-table.ts';

const ownPod = { uid: 'pod-1', deleting: true };
const SITUATIONS: Readonly<Record<string, readonly [Partial<LeaveView>, ExpectedVerdict, ExpectedVerdict]>> =
  {
    'a restart': [{}, 'stay StillWanted', 'stay StillWanted'],
    'a scale to zero': [
      { intent: anIntent({ replicas: 0, ownPod }) },
      'leave LeavingSource',
      'stay Hibernation',
    ],
    'a deleted StatefulSet': [
      { intent: anIntent({ statefulSetDeleting: true, ownPod }) },
      'leave LeavingSource',
      'stay SetDeleted',
    ],
    'a deleted Role': [
      { intent: unknown('forbidden'), isNamespaceDeleting: 'denied', calledAtMs: NOW_MS - 5_000 },
      'leave LeavingSource',
      'leave LeavingSource',
    ],
    'an outage of the API server': [
      { intent: unknown('timed out'), calledAtMs: NOW_MS - 5_000 },
      'leave LeavingSource',
      'look-again IntentUnknown',
    ],
    'a deleted namespace': [{ isNamespaceDeleting: true }, 'leave LeavingSource', 'leave LeavingSource'],
  };

function aCase(
  situation: string,
  state: MigrationState,
  fields: Partial<LeaveView>,
  expected: ExpectedVerdict,
): LeaveCase {
  const view = aLeaveView({
    migration: { ...newMigrationRecord([], 1, ''), state },
    intent: anIntent({ replicas: 3, ownPod }),
    voters: aQuorum([...SOURCE, aMember(0), aMember(1), aMember(2)]),
    raftIndexes: new Map([[id('b0'), 1n]]),
    ...fields,
  });
  return { behaviour: `${situation} in the migration state ${state}`, view, expected };
}

export const MIGRATION_LEAVE_CASES: readonly LeaveCase[] = Object.entries(SITUATIONS).flatMap(
  ([situation, [fields, paused, retiring]]) => [
    aCase(situation, 'Paused', fields, paused),
    aCase(situation, 'Retiring', fields, retiring),
  ],
);
