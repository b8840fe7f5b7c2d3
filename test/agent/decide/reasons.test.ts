import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../src/agent/decide/decide.ts';
import { decideLeave } from '../../../src/agent/decide/leave/decide-prestop-action.ts';
import { LEAVE_REASONS } from '../../../src/agent/decide/leave/prestop-decision-types.ts';
import { REASONS, type Reason } from '../../../src/model/agent-decision-reasons.ts';
import { ROLLED_BACK_CASES } from './data/detect-rolled-back-volume-cases.ts';
import { OLD_LOG_CASES } from './data/wal-with-v2-entries-cases.ts';
import type { DecisionCase } from './decision-case.ts';
import { FREE_SPACE_CASES } from './disk-space/low-disk-space-protection-cases.ts';
import { SPACE_CASES } from './disk-space/nospace-alarm-cases.ts';
import { leaveCases } from './leave/leave-table.ts';
import { MIGRATION_LEAVE_CASES } from './leave/migration-leave-cases.ts';
import { PEER_URL_CASES } from './membership/correct-peer-url-cases.ts';
import { PROMOTION_CASES } from './membership/promotion-cases.ts';
import { MIGRATION_CASES } from './migration/migration-cases.ts';
import { SOURCE_SAFETY_CASES } from './migration/source-safety-cases.ts';
import { RESTORE_CASES } from './restore/restore-cases.ts';
import { RESTORE_ROLLBACK_CASES } from './restore/restore-rollback-cases.ts';
import { ROLLBACK_PEERS_CASES } from './restore/rollback-peers-cases.ts';
import { CORRUPT_ALARM_CASES } from './running/corrupt-alarm-cases.ts';
import { RUNNING_CASES } from './running/decide-while-etcd-runs-cases.ts';
import { HASH_COMPARISON_CASES } from './running/hash-comparison-cases.ts';
import { HOUSEKEEPING_CASES } from './running/leader-maintenance-tasks-cases.ts';
import { LATE_HEARTBEATS_CASES } from './running/move-leader-on-late-heartbeats-cases.ts';
import { SLOW_DISK_CASES } from './running/move-leader-on-slow-disk-cases.ts';
import { EPHEMERAL_CASES } from './startup/ephemeral-cases.ts';
import { FIRST_START_CASES } from './startup/first-start-as-learner-cases.ts';
import { FORMING_CASES } from './startup/forming-cases.ts';
import { GATE_CASES } from './startup/gate-cases.ts';
import { gateCases } from './startup/gate-table.ts';
import { FAILED_STARTS_CASES } from './startup/handle-failed-etcd-starts-cases.ts';
import { LEARNER_LIMIT_CASES } from './startup/learner-limit-cases.ts';
import { REGISTRATION_CASES } from './startup/register-as-learner-cases.ts';

const CASES: readonly DecisionCase[] = [
  ...gateCases(),
  ...GATE_CASES,
  ...FAILED_STARTS_CASES,
  ...ROLLED_BACK_CASES,
  ...FORMING_CASES,
  ...EPHEMERAL_CASES,
  ...REGISTRATION_CASES,
  ...LEARNER_LIMIT_CASES,
  ...FIRST_START_CASES,
  ...PROMOTION_CASES,
  ...RUNNING_CASES,
  ...HOUSEKEEPING_CASES,
  ...HASH_COMPARISON_CASES,
  ...CORRUPT_ALARM_CASES,
  ...LATE_HEARTBEATS_CASES,
  ...SLOW_DISK_CASES,
  ...SPACE_CASES,
  ...FREE_SPACE_CASES,
  ...PEER_URL_CASES,
  ...OLD_LOG_CASES,
  ...RESTORE_ROLLBACK_CASES,
  ...ROLLBACK_PEERS_CASES,
  ...RESTORE_CASES,
  ...MIGRATION_CASES,
  ...SOURCE_SAFETY_CASES,
];

/**
 * `decide` never returns these reasons. The loop reports them if an action keeps failing (test/agent/control-loop.test.ts).
 */
const FAILURE_REASONS: readonly Reason[] = ['FormationUnwritable'];

describe('the lists of reasons', () => {
  it('every decision reason is reached by a test case', () => {
    const reached = new Set([...CASES.map(({ view }) => decide(view).reason), ...FAILURE_REASONS]);
    assert.deepEqual(
      REASONS.filter((reason) => !reached.has(reason)),
      [],
    );
  });

  it('every reason to leave or stay is reached', () => {
    const leaveCasesReached = [...leaveCases(), ...MIGRATION_LEAVE_CASES].map(
      ({ view }) => decideLeave(view).reason,
    );
    const reached = new Set(leaveCasesReached);
    assert.deepEqual(
      LEAVE_REASONS.filter((reason) => !reached.has(reason)),
      [],
    );
  });

  it('no reason appears twice in a list', () => {
    assert.equal(new Set(REASONS).size, REASONS.length);
    assert.equal(new Set(LEAVE_REASONS).size, LEAVE_REASONS.length);
  });
});
