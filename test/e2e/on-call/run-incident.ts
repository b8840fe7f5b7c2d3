/** Causes an incident in one cluster, and resolves it as an on-call engineer would. */
import assert from 'node:assert/strict';
import { ALERTS } from '../../../scripts/monitoring/alerts.ts';
import { put } from '../support/backup-steps.ts';
import { seconds } from '../support/seconds.ts';
import type { Terminal } from '../support/terminal.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';
import type { Testbed, TestNamespace } from '../support/testbed.ts';
import type { Incident } from './incidents.ts';
import type { Prometheus } from './prometheus.ts';

/**
 * The time allowed in addition to the `for` duration of an alert. The operator detects a problem within a minute,
 * Prometheus scrapes and evaluates every 30 s, and a busy machine adds delays.
 */
export const NOTICED_MS_MAX = 4 * 60_000;
/** The time for the members to start one at a time, and for Prometheus to scrape them again. */
const RESOLVED_MS_MAX = 8 * 60_000;
const MINUTE_MS = 60_000;

/** Returns the `for` duration of an alert, in milliseconds. */
export function alertDelayMsOf(name: string): number {
  const alert = ALERTS.find((each) => each.name === name);
  const [, number = '', unit] = /^(\d+)(m|h)$/.exec(alert?.for ?? '') ?? [];
  assert.notEqual(number, '', `the "for" duration of ${name}`);
  return Number(number) * (unit === 'h' ? 60 * MINUTE_MS : MINUTE_MS);
}

/** Creates the cluster and causes the incident. */
export async function causeIncident(
  testbed: Testbed,
  space: TestNamespace,
  incident: Incident,
): Promise<TestCluster> {
  await incident.prepare?.(space);
  const cluster = await applyCluster(testbed, { space, spec: incident.spec });
  if (incident.neverStarts !== true) {
    await cluster.untilSettled(incident.settled);
  }
  await incident.begin?.(cluster);
  return cluster;
}

/** Waits for the alert, runs the command that `kubectl etcd why` suggests, and waits until the cluster is healthy. */
export async function resolveIncident(
  cluster: TestCluster,
  incident: Incident,
  { prometheus, terminal }: { readonly prometheus: Prometheus; readonly terminal: Terminal },
): Promise<void> {
  const { testbed, space, name } = cluster;
  const { what, alert, cause, answer, shown, fix, settled } = incident;
  const startedMs = performance.now();
  const since = (ms: number): string => seconds(performance.now() - ms);
  const report = (line: string): void => testbed.note(`${what}: ${line}`);
  const labels = { alertname: alert, namespace: space.namespace, cluster: name };
  await prometheus.untilFiring(labels, alertDelayMsOf(alert) + NOTICED_MS_MAX);
  report(
    `${alert} fired after ${since(startedMs)}; its "for" duration is ${alertDelayMsOf(alert) / 1_000} s`,
  );

  const { line, diagnosis } = await terminal.why(space.namespace, name);
  report(line);
  assert.equal(diagnosis, incident.diagnosis, line);
  assert.match(line, cause);
  const typedMs = performance.now();
  const output = await terminal.type(commandIn(line), answer);
  assert.ok(shown === undefined || shown.test(output), output);
  await fix?.(cluster);
  await cluster.untilSettled(settled, RESOLVED_MS_MAX);
  await put(cluster, 'on-call', 'served');
  report(`writes resumed ${since(typedMs)} after the command`);
  await prometheus.untilResolved(labels, RESOLVED_MS_MAX);
  report(`the alert was resolved ${since(typedMs)} after the command`);
}

/** Returns the command that the first line of `kubectl etcd why` suggests. */
export function commandIn(line: string): string {
  return line.split(' Next: ')[1] ?? assert.fail(`there is no command in: ${line}`);
}
