/**
 * The state machine of restores and recoveries. It is pure: the facts go in, and one action comes out.
 *
 *                 (pending) ──────────────────────────────▶ Failed: nothing was changed
 *        Survivor │       │ New, Replace                       ▲
 *                 ▼       ▼                                    │ a check fails, the request is
 *           Fencing ──▶ Preparing ──▶ BackingUp ───────────────┘ cancelled, or time runs out
 *                         │    │          │
 *         New, on old     ▼    ▼          │
 *         volumes    Blocked ──▶ Seeding ◀┘
 *                                 │    └──────────▶ RollingBack ──▶ Failed: the old data is back
 *            ═══ commit point ════╪═══  the seed seals the formation record, and only then starts etcd
 *                                 ▼
 *                              Joining ──▶ Completed, or Failed if no member serves the restored cluster ID
 *
 * One restore runs at a time for each cluster. docs/contributing/agent-spec.md has the invariants.
 */
import { assertNever } from '../assert-never.ts';
import { admit } from './accept-or-reject-request.ts';
import { planJoining, planRollingBack, planSeeding } from './cutover-to-restored-data.ts';
import { migrateFormat1 } from './migrate-legacy-restore-state.ts';
import { planPreparing } from './plan-data-preparation.ts';
import { planFencing } from './plan-member-fencing.ts';
import type { RestoreAction, RestoreFacts, Running } from './state-machine-types.ts';
import { finish } from './state-transitions.ts';

export function planRestores(facts: RestoreFacts): RestoreAction {
  const record = facts.stored.restores;
  if (record === undefined) {
    return { kind: 'write', change: { restores: migrateFormat1(facts) } };
  }
  for (const request of facts.requests) {
    const admission = admit(request, record, facts);
    if (admission.kind === 'decided') {
      return { kind: 'write', change: { restores: admission.record } };
    }
  }
  const { active } = record;
  if (active === undefined) {
    return { kind: 'wait' };
  }
  const request = facts.requests.find(({ uid }) => uid === active.uid);
  const running = { ...facts, record, active, request };
  return checkFormation(running) ?? advance(running);
}

function advance(running: Running): RestoreAction {
  const { state } = running.active;
  switch (state) {
    case 'Fencing':
      return planFencing(running);
    case 'Preparing':
    case 'BackingUp':
      return planPreparing(running);
    case 'Blocked':
    case 'Seeding':
      return planSeeding(running);
    case 'Joining':
      return planJoining(running);
    case 'RollingBack':
      return planRollingBack(running);
    default:
      return assertNever(state);
  }
}

/** Ends a restore if the formation record has changed in a way that the restore did not cause. */
function checkFormation(running: Running): RestoreAction | undefined {
  const { active, stored, cluster } = running;
  const { formation } = stored;
  const clusterId = formation.phase === 'Formed' ? formation.clusterId : undefined;
  const isExpected =
    active.cutover === undefined
      ? clusterId === active.from?.clusterId
      : active.state === 'RollingBack' || formation.generation === active.cutover.generation;
  return isExpected
    ? undefined
    : finish(running, 'Failed', {
        reason: 'OtherData',
        message: `The restore was abandoned, because ${cluster.name} received other data while the restore was running (the data now has generation ${formation.generation}).`,
      });
}
