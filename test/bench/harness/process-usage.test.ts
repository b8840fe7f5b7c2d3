import assert from 'node:assert/strict';
import { test } from 'node:test';
import { parseCpuMs, parseKibibytes, readProcessUsage } from '../../../bench/harness/process-usage.ts';

test('adds user and system time, even if the command name contains spaces and parentheses', () => {
  const rest = '1 1 1 0 -1 4194304 100 0 0 0 25 7 0 0 20 0 1 0 500 1000 10';
  assert.equal(parseCpuMs(`42 (a (b) c) S ${rest}`), 320);
});

test('reads a value in KiB, and ignores names that only share a prefix', () => {
  const status = 'VmRSSOther:\t 1 kB\nVmRSS:\t   80124 kB\n';
  assert.equal(parseKibibytes(status, 'VmRSS'), 80_124);
  assert.ok(Number.isNaN(parseKibibytes(status, 'Pss')));
});

test('reads the CPU time and memory of a running process', () => {
  const usage = readProcessUsage(process.pid);
  assert.ok(usage.cpuMs > 0);
  assert.ok(usage.residentBytes > 1_000_000);
});

test('throws for a process that does not exist', () => {
  // Linux never assigns this PID, because PID_MAX_LIMIT is 2^22.
  assert.throws(() => readProcessUsage(2 ** 22 + 1), /ENOENT/);
});
