import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../src/agent/decide/decide.ts';
import { decideLeave } from '../../../src/agent/decide/leave/decide-leave.ts';
import { LEAVE_REASONS } from '../../../src/agent/decide/leave/leave-verdict.ts';
import { REASONS, type Reason } from '../../../src/model/reason.ts';
import { OLD_LOG_CASES } from './data/old-log-cases.ts';
import { ROLLED_BACK_CASES } from './data/rolled-back-cases.ts';
import type { DecisionCase } from './decision-case.ts';
import { leaveCases } from './leave/leave-table.ts';
import { PEER_URL_CASES } from './membership/peer-url-cases.ts';
import { PROMOTION_CASES } from './membership/promotion-cases.ts';
import { RESTORE_CASES } from './restore/restore-cases.ts';
import { RETURN_CASES } from './restore/return-cases.ts';
import { CORRUPT_ALARM_CASES } from './running/corrupt-alarm-cases.ts';
import { HOUSEKEEPING_CASES } from './running/housekeeping-cases.ts';
import { LATE_HEARTBEATS_CASES } from './running/late-heartbeats-cases.ts';
import { RUNNING_CASES } from './running/running-cases.ts';
import { SLOW_DISK_CASES } from './running/slow-disk-cases.ts';
import { ROOM_CASES } from './space/room-cases.ts';
import { SPACE_CASES } from './space/space-cases.ts';
import { FIRST_START_CASES } from './startup/first-start-cases.ts';
import { FORMING_CASES } from './startup/forming-cases.ts';
import { GATE_CASES } from './startup/gate-cases.ts';
import { gateCases } from './startup/gate-table.ts';
import { REGISTRATION_CASES } from './startup/registration-cases.ts';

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
