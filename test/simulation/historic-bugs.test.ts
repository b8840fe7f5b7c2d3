/**
 * The simulator catches every historic bug that is injected into the agents, and the production agents pass the same
 * worlds.
 */
import assert from 'node:assert/strict';
import { after, describe, test } from 'node:test';
import { type HistoricBug, planFor } from './historic-bug.ts';
import { HISTORIC_BUGS } from './historic-bugs.ts';
import { INVARIANTS } from './invariant.ts';
import { planOf } from './plan.ts';
import { type Outcome, runPlan } from './run-plan.ts';
import { shrinkPlan } from './shrink.ts';
import { SIMULATORS, Simulator } from './simulator.ts';

/** The rarest bug needs a Pod to disappear within a few tenths of a second, which happens in one world in a hundred. */
const SEEDS_MAX = 2_000;

type Catch = { readonly seed: number; readonly broken: NonNullable<Outcome['broken']> };

async function catchBug(bug: HistoricBug, simulator: Simulator): Promise<Catch | undefined> {
  for (let seed = 1; seed <= SEEDS_MAX; seed++) {
    const { broken } = await simulator.run(planFor(bug, seed), bug);
    if (broken !== undefined) {
      return { seed, broken };
    }
  }
  return undefined;
}

describe('an agent that', { concurrency: SIMULATORS }, () => {
  const idle: Simulator[] = [];
  after(() => Promise.all(idle.map((simulator) => simulator[Symbol.asyncDispose]())));
  for (const bug of HISTORIC_BUGS) {
    test(`${bug.name} is caught`, async (t) => {
      const simulator = idle.pop() ?? new Simulator();
      t.after(() => idle.push(simulator));
      const caught = await catchBug(bug, simulator);
      assert.ok(caught !== undefined, `not caught in ${SEEDS_MAX} worlds`);
      const { seed, broken } = caught;
      assert.ok(bug.breaks.includes(broken.invariant), `seed ${seed}: ${broken.message}`);
      t.diagnostic(`seed ${seed}: ${broken.message.split('\n')[0]}`);
      for (let passed = 1; passed <= seed; passed++) {
        const { broken: falsePositive } = await simulator.run(planFor(bug, passed));
        assert.equal(falsePositive?.message, undefined, `seed ${passed}`);
      }
    });
  }
});

test('every invariant is the first to be violated by some bug', () => {
  const broken = new Set(HISTORIC_BUGS.flatMap((bug) => bug.breaks));
  assert.deepEqual([...broken].toSorted(), Object.keys(INVARIANTS).toSorted());
});

test('a failing schedule is shrunk to the faults that matter', async () => {
  const bug = HISTORIC_BUGS.find(({ name }) => name.startsWith('leaves when the StatefulSet is deleted'));
  assert.ok(bug !== undefined);
  await using simulator = new Simulator();
  const caught = await catchBug(bug, simulator);
  assert.ok(caught !== undefined);
  const shrunk = await shrinkPlan(planFor(bug, caught.seed), caught.broken.invariant, (plan) =>
    simulator.run(plan, bug),
  );
  assert.deepEqual(
    shrunk.faults.map((fault) => fault.kind),
    ['delete-set'],
  );
});

test('the same seed always produces the same trace', async () => {
  const lines: string[][] = [[], []];
  for (const trace of lines) {
    await runPlan(planOf(7), undefined, (line) => trace.push(line));
  }
  assert.ok((lines[0]?.length ?? 0) > 50);
  assert.deepEqual(lines[0], lines[1]);
});
