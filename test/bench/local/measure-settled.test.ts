import assert from 'node:assert/strict';
import { test } from 'node:test';
import { type AgentReading, costBetween } from '../../../bench/local/measure-settled.ts';

function createReading(change: Partial<AgentReading> = {}): AgentReading {
  return {
    pid: 7,
    atMs: 0,
    usage: { cpuMs: 400, residentBytes: 79_000_000, proportionalBytes: 30_000_000 },
    reportedBytes: 78_000_000,
    apiCalls: 5,
    ...change,
  };
}

test("computes an agent's usage from two readings", () => {
  const after = createReading({
    atMs: 60_000,
    apiCalls: 6,
    usage: { cpuMs: 700, residentBytes: 80_000_000, proportionalBytes: null },
  });
  assert.deepEqual(costBetween(createReading(), after, true), {
    isLeader: true,
    residentMb: 80,
    reportedMb: 78,
    proportionalMb: null,
    cpuPercent: 0.5,
    apiCalls: 1,
  });
});

test('throws if the agent restarted between the readings', () => {
  assert.throws(() => costBetween(createReading({ pid: 6 }), createReading(), false), /PID 7\b/);
  assert.throws(() => costBetween(undefined, createReading(), false), /PID 7\b/);
});
