/** One cluster gets into trouble, and out of it as somebody on call would bring it. */
import assert from 'node:assert/strict';
import { ALERTS } from '../../../scripts/monitoring/alerts.ts';
import { put } from '../support/a-backup.ts';
import { applyCluster, type TestCluster } from '../support/a-cluster.ts';
import type { Ground, Space } from '../support/ground.ts';
import { seconds } from '../support/seconds.ts';
import type { Terminal } from '../support/terminal.ts';
import type { Prometheus } from './prometheus.ts';
import type { Trouble } from './troubles.ts';

/**
 * For what comes before and after the time that an alert waits by itself: the operator notices within a minute, figures
 * are collected and rules evaluated every half a minute, and a busy machine does all that late.
 */
export const NOTICED_MS_MAX = 4 * 60_000;
/** Members start one after another, and figures are collected again. */
const OVER_MS_MAX = 8 * 60_000;
const MINUTE_MS = 60_000;

/** How long an alert's expression has to hold, in milliseconds. */
export function waitOf(name: string): number {
  const alert = ALERTS.find((each) => each.name === name);
  const [, number = '', unit] = /^(\d+)(m|h)$/.exec(alert?.for ?? '') ?? [];
  assert.notEqual(number, '', `the time of ${name}`);
  return Number(number) * (unit === 'h' ? 60 * MINUTE_MS : MINUTE_MS);
}

/** Makes the cluster, and its trouble. */
export async function getInto(ground: Ground, space: Space, trouble: Trouble): Promise<TestCluster> {
  await trouble.prepare?.(space);
  const cluster = await applyCluster(ground, { space, spec: trouble.spec });
  if (trouble.isStillborn !== true) {
    await cluster.untilSettled(trouble.settled);
  }
  await trouble.begin?.(cluster);
  return cluster;
}

/** Waits for the alert, does what `kubectl etcd why` says, and waits until all is well. */
export async function getOut(
  cluster: TestCluster,
  trouble: Trouble,
  { prometheus, terminal }: { readonly prometheus: Prometheus; readonly terminal: Terminal },
): Promise<void> {
  const { ground, space, name } = cluster;
  const { what, alert, cause, answer, shown, mend, settled } = trouble;
  const startedMs = performance.now();
  const since = (ms: number): string => seconds(performance.now() - ms);
  const tell = (line: string): void => ground.note(`${what}: ${line}`);
  const labels = { alertname: alert, namespace: space.namespace, cluster: name };
  await prometheus.untilFiring(labels, waitOf(alert) + NOTICED_MS_MAX);
  tell(`${alert} fired after ${since(startedMs)}; by itself it waits for ${waitOf(alert) / 1_000} s`);

  const line = await terminal.why(space.namespace, name);
  tell(line);
  assert.match(line, cause);
  const typedMs = performance.now();
  const output = await terminal.type(commandIn(line), answer);
  assert.ok(shown === undefined || shown.test(output), output);
  await mend?.(cluster);
  await cluster.untilSettled(settled, OVER_MS_MAX);
  await put(cluster, 'on-call', 'served');
  tell(`written to again ${since(typedMs)} after the command`);
  await prometheus.untilOver(labels, OVER_MS_MAX);
  tell(`the alert ended ${since(typedMs)} after the command`);
}

/** What the first line of `why` has to be typed. */
export function commandIn(line: string): string {
  return line.split(' Next: ')[1] ?? assert.fail(`there is no command in: ${line}`);
}
