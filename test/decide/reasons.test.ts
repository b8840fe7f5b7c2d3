import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../src/decide/decide.ts';
import { decideLeave } from '../../src/decide/decide-leave.ts';
import { LEAVE_REASONS } from '../../src/decide/leave-verdict.ts';
import { REASONS, type Reason } from '../../src/model/reason.ts';
import { CORRUPT_ALARM_CASES } from './corrupt-alarm-cases.ts';
import type { DecisionCase } from './decision-case.ts';
import { FIRST_START_CASES } from './first-start-cases.ts';
import { FORMING_CASES } from './forming-cases.ts';
import { GATE_CASES } from './gate-cases.ts';
import { gateCases } from './gate-table.ts';
import { HOUSEKEEPING_CASES } from './housekeeping-cases.ts';
import { LATE_HEARTBEATS_CASES } from './late-heartbeats-cases.ts';
import { leaveCases } from './leave-table.ts';
import { OLD_LOG_CASES } from './old-log-cases.ts';
import { PEER_URL_CASES } from './peer-url-cases.ts';
import { PROMOTION_CASES } from './promotion-cases.ts';
import { REGISTRATION_CASES } from './registration-cases.ts';
import { RESTORE_CASES } from './restore-cases.ts';
import { RETURN_CASES } from './return-cases.ts';
import { ROLLED_BACK_CASES } from './rolled-back-cases.ts';
import { ROOM_CASES } from './room-cases.ts';
import { RUNNING_CASES } from './running-cases.ts';
import { SLOW_DISK_CASES } from './slow-disk-cases.ts';
import { SPACE_CASES } from './space-cases.ts';

const CASES: readonly DecisionCase[] = [
  ...gateCases(),
  ...GATE_CASES,
  ...ROLLED_BACK_CASES,
  ...FORMING_CASES,
  ...REGISTRATION_CASES,
  ...FIRST_START_CASES,
  ...PROMOTION_CASES,
  ...RUNNING_CASES,
  ...HOUSEKEEPING_CASES,
  ...CORRUPT_ALARM_CASES,
  ...LATE_HEARTBEATS_CASES,
  ...SLOW_DISK_CASES,
  ...SPACE_CASES,
  ...ROOM_CASES,
  ...PEER_URL_CASES,
  ...OLD_LOG_CASES,
  ...RETURN_CASES,
  ...RESTORE_CASES,
];

/** Nobody decides these: the loop tells them of what was decided and keeps failing (test/agent/cycle.test.ts). */
const OF_FAILURES: readonly Reason[] = ['VolumeUnwritable', 'FormationUnwritable'];

describe('the closed lists', () => {
  it('every reason of the closed list is reached', () => {
    const reached = new Set([...CASES.map(({ view }) => decide(view).reason), ...OF_FAILURES]);
    assert.deepEqual(
      REASONS.filter((reason) => !reached.has(reason)),
      [],
    );
  });

  it('every reason to leave or stay is reached', () => {
    const leaveCasesReached = leaveCases().map(({ view }) => decideLeave(view).reason);
    const reached = new Set(leaveCasesReached);
    assert.deepEqual(
      LEAVE_REASONS.filter((reason) => !reached.has(reason)),
      [],
    );
  });

  it('no reason stands in a list twice', () => {
    assert.equal(new Set(REASONS).size, REASONS.length);
    assert.equal(new Set(LEAVE_REASONS).size, LEAVE_REASONS.length);
  });
});
