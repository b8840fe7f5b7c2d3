/** Limits the calls that an agent makes from its start until it is settled. The counts do not depend on the machine. */
import assert from 'node:assert/strict';
import { it } from 'node:test';
import { planOf } from './plan.ts';
import { PRODUCTION_CODE, runPlan } from './run-plan.ts';
import type { AdapterWrapper } from './world.ts';

type Cost = { api: number; etcd: number; isSettled: boolean };

const SEEDS = Array.from({ length: 20 }, (_, index) => index + 1);

function counting<T extends object>(adapter: T, count: () => void): T {
  const entries = Object.entries(adapter).map(([name, call]) => [
    name,
    (...args: unknown[]) => {
      count();
      return call(...args);
    },
  ]);
  return Object.fromEntries(entries);
}

/** Returns the cost of each agent while a cluster forms without faults. */
async function costsOfForming(seed: number, size: number): Promise<readonly Cost[]> {
  const costs: Cost[] = [];
  const wrapAdapters: AdapterWrapper = (ports) => {
    const cost = { api: 0, etcd: 0, isSettled: false };
    costs.push(cost);
    const counter = (name: 'api' | 'etcd') => () => {
      cost[name] += cost.isSettled ? 0 : 1;
    };
    return {
      ...ports,
      api: counting(ports.api, counter('api')),
      members: counting(ports.members, counter('etcd')),
      maintenance: counting(ports.maintenance, counter('etcd')),
      onDecision: (_view, { stage }) => {
        cost.isSettled ||= stage === 'serving';
      },
    };
  };
  const plan = planOf(seed, { kinds: [], replicas: [size], lastReplicas: [size], minor: 6, writeWeight: 1 });
  const { ending } = await runPlan(plan, { ...PRODUCTION_CODE, wrapAdapters });
  assert.equal(ending, 'converged');
  return costs;
}

for (const { size, limits } of [
  { size: 1, limits: { api: 25, etcd: 15 } },
  { size: 3, limits: { api: 33, etcd: 40 } },
]) {
  it(`an agent in a new cluster of ${size} needs on average at most ${limits.api} API calls and ${limits.etcd} etcd calls`, async () => {
    const costs: Cost[] = [];
    for (const seed of SEEDS) {
      costs.push(...(await costsOfForming(seed, size)));
    }
    const mean = (name: 'api' | 'etcd'): number =>
      costs.reduce((sum, cost) => sum + cost[name], 0) / costs.length;
    const found = `${mean('api')} API calls and ${mean('etcd')} etcd calls`;
    assert.ok(
      mean('api') > 0 && mean('api') <= limits.api && mean('etcd') > 0 && mean('etcd') <= limits.etcd,
      found,
    );
  });
}
