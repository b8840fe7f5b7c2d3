/** People declare recoveries, perhaps two at once, while nodes come and go and the operator may end after any step. */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { NEWEST } from '../../../src/operator/members/survivors.ts';
import type { ObservedRestore, RestorePlan } from '../../../src/operator/restores/observed-restore.ts';
import { planRestore } from '../../../src/operator/restores/plan-restore.ts';
import fc from '../../support/fast-check.ts';
import { RecoveredCluster } from './recovered-cluster.ts';

const ORDINALS = [0, 1, 2, 3, 4] as const;
/** What is declared; undefined: a backup. */
const SOURCES = [NEWEST, NEWEST, undefined] as const;
/** More turns than anything takes that ends. */
const TURNS_MAX = 60;
const LOOK_MS = 2_000;

type OfRestore = { readonly kind: 'operator' | 'job' | 'delete'; readonly restore: number };

type Event =
  | { readonly kind: 'node'; readonly ordinal: number; readonly isUp: boolean }
  | { readonly kind: 'agent'; readonly ordinal: number }
  | OfRestore
  | { readonly kind: 'declare'; readonly source: number }
  | { readonly kind: 'write' }
  | { readonly kind: 'hour' };

const ordinal = fc.constantFrom(...ORDINALS);
const restore = fc.constantFrom(0, 1);
const EVENT: fc.Arbitrary<Event> = fc.oneof(
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('node' as const), ordinal, isUp: fc.boolean() }) },
  { weight: 8, arbitrary: fc.record({ kind: fc.constant('agent' as const), ordinal }) },
  { weight: 12, arbitrary: fc.record({ kind: fc.constant('operator' as const), restore }) },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant('job' as const), restore }) },
  { weight: 1, arbitrary: fc.record({ kind: fc.constant('delete' as const), restore }) },
  {
    weight: 1,
    arbitrary: fc.record({ kind: fc.constant('declare' as const), source: fc.constantFrom(0, 1, 2) }),
  },
  { weight: 2, arbitrary: fc.constant({ kind: 'write' as const }) },
  { weight: 1, arbitrary: fc.constant({ kind: 'hour' as const }) },
);

/** Members whose logs end here and there, three of which are lost. */
const HISTORY = fc.record({
  indexes: fc.array(fc.integer({ min: 1, max: 9 }), { minLength: 5, maxLength: 5 }),
  lost: fc.uniqueArray(ordinal, { minLength: 3, maxLength: 4 }),
  events: fc.array(EVENT, { maxLength: 120, size: 'max' }),
});

function happen(cluster: RecoveredCluster, event: Event): void {
  switch (event.kind) {
    case 'node':
      cluster.setNode(event.ordinal, event.isUp);
      return;
    case 'agent':
      cluster.turnAgent(event.ordinal);
      return;
    case 'write':
      cluster.write();
      return;
    case 'hour':
      cluster.pass(3_600_000);
      return;
    case 'declare':
      cluster.declare(SOURCES[event.source]);
      return;
    default:
      happenTo(cluster, event);
  }
}

function happenTo(cluster: RecoveredCluster, { kind, restore }: OfRestore): void {
  const declared = cluster.restores[restore];
  if (declared === undefined) {
    return;
  }
  switch (kind) {
    case 'operator':
      cluster.turnOperator(declared);
      return;
    case 'job':
      cluster.turnJob(declared);
      return;
    case 'delete':
      declared.isDeleted = true;
  }
}

type History = typeof HISTORY extends fc.Arbitrary<infer T> ? T : never;

function played({ indexes, lost, events }: History, plan = planRestore): RecoveredCluster {
  const cluster = new RecoveredCluster(indexes, plan);
  for (const each of lost) {
    cluster.setNode(each, false);
  }
  cluster.declare(SOURCES[0]);
  for (const event of events) {
    happen(cluster, event);
  }
  return cluster;
}

/** Whatever happens: a recovery takes the newest data of all members that are left, and none begins where a quorum is left. */
function losesNothing(plan = planRestore): fc.IPropertyWithHooks<[History]> {
  return fc.property(HISTORY, (history) =>
    played(history, plan).replacements.every(
      ({ survivor, takenIndex, newestIndex, isNeedless }) =>
        survivor === undefined || (takenIndex >= newestIndex && !isNeedless),
    ),
  );
}

/** Once the nodes are back, each recovery ends with a word, the cluster serves, and nobody waits. */
function ends(plan = planRestore): fc.IPropertyWithHooks<[History]> {
  return fc.property(HISTORY, (history) => {
    const cluster = played(history, plan);
    for (let turn = 0; turn < TURNS_MAX; turn++) {
      turnAll(cluster);
    }
    assert.ok(cluster.isServing, 'the cluster serves');
    assert.ok(!cluster.isAskedToWait, 'nobody waits');
    for (const { status, isHeld, isDeleted } of cluster.restores) {
      const isOver = isDeleted || ['Completed', 'Failed'].includes(status.phase ?? '');
      assert.ok(isOver && !isHeld, status.phase);
    }
  });
}

function turnAll(cluster: RecoveredCluster): void {
  cluster.pass(LOOK_MS);
  for (const each of ORDINALS) {
    cluster.setNode(each, true);
    cluster.turnAgent(each);
  }
  for (const declared of cluster.restores) {
    cluster.turnJob(declared);
    cluster.turnOperator(declared);
  }
}

type Plan = typeof planRestore;

const ALL = ORDINALS.map((each) => `demo-${each}`);
const MISTAKES: readonly (readonly [string, typeof losesNothing, Plan])[] = [
  ['overlooks a member that came back late', losesNothing, overlookLate],
  ['takes a quorum that is left for lost', losesNothing, overlookQuorum],
  ['never lets members go on', ends, (observed) => withoutEnd(planRestore(observed))],
];

/** "Whom we have compared once, we have compared." */
function overlookLate({ cluster, ...observed }: ObservedRestore): RestorePlan {
  const hold = cluster?.hold && { ...cluster.hold, members: ALL };
  const isMade = observed.status.data !== undefined;
  return planRestore({ ...observed, cluster: cluster && isMade ? { ...cluster, hold } : cluster });
}

/** "Somebody has asked for it." */
function overlookQuorum({ cluster, ...observed }: ObservedRestore): RestorePlan {
  const lost = { hasQuorum: false, readyPods: [], quorum: ALL.length + 1 };
  return planRestore({ ...observed, cluster: cluster && { ...cluster, ...lost } });
}

function withoutEnd(plan: RestorePlan): RestorePlan {
  return plan.kind === 'write-record' && plan.hold === 'none' ? { kind: 'let-go' } : plan;
}

describe('recoveries from a lost quorum', () => {
  it('take the newest data of all members that are left, and never where a quorum is left', () => {
    fc.assert(losesNothing(), { numRuns: 3_000 });
  });

  it('end, each with a word, and the cluster serves and nobody waits once the nodes are back', () => {
    fc.assert(ends(), { numRuns: 1_000 });
  });

  for (const [mistake, property, plan] of MISTAKES) {
    it(`would be seen to fail if the operator ${mistake}`, () => {
      assert.ok(fc.check(property(plan), { numRuns: 3_000, endOnFailure: true, seed: 1 }).failed);
    });
  }
});
