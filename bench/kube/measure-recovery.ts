import { join } from 'node:path';
import { readStoredState } from '../../src/model/restore/config-map-state.ts';
import { objectNamesOf } from '../../src/resources/object-names.ts';
import { createKubectl } from '../../test/e2e/support/kubectl.ts';
import type { KubeEnvironment } from './environment.ts';
import { createHealthyCluster } from './measure-forming.ts';

/** The states of a recovery in which clients cannot write yet, or only just. */
export const RECOVERY_STATES = ['Fencing', 'Preparing', 'Seeding', 'Joining'] as const;

export type RecoveryResult = {
  /** From the start of `kubectl etcd recover` until a write is acknowledged. */
  readonly writableMs: number;
  /** The part of that time that each state took. */
  readonly stateMs: Readonly<Record<string, number>>;
};

const PLUGIN = join(import.meta.dirname, '..', '..', 'dist', 'bin', 'kubectl-etcd.cjs');

/** Deletes two of three volumes, and recovers the cluster from the surviving member. */
export async function measureRecovery(environment: KubeEnvironment): Promise<RecoveryResult> {
  const { view, kubectl, prober, signal } = environment;
  const cluster = environment.cluster('quorate');
  const { name } = cluster;
  const endpoint = await createHealthyCluster(environment, cluster);
  const lost = [1, 2].flatMap((ordinal) => [`pvc/data-${name}-${ordinal}`, `pod/${name}-${ordinal}`]);
  await kubectl.must(['delete', '--wait=false', ...lost]);
  await view.until(`${name} has lost its quorum and data`, () =>
    view
      .cluster(name)
      ?.status?.conditions?.some(({ type, status }) => type === 'DataLost' && status === 'True'),
  );
  const startedMs = Date.now();
  const command = [PLUGIN, '--namespace', view.namespace, 'recover', name, '--yes', '--no-wait'];
  await createKubectl(process.execPath, undefined, signal).must(command);
  const writtenMs = await prober.waitUntilWritable(endpoint);
  await environment.waitUntilRunning(name, 3);
  const times = [
    ...RECOVERY_STATES.map((state) => Math.min(writtenMs, enteredMs(environment, name, state))),
    writtenMs,
  ];
  await cluster.remove();
  const durations = RECOVERY_STATES.map((state, at) => [state, (times[at + 1] ?? 0) - (times[at] ?? 0)]);
  return { writableMs: writtenMs - startedMs, stateMs: Object.fromEntries(durations) };
}

function enteredMs({ view }: KubeEnvironment, cluster: string, state: string): number {
  const change = view.history.find(({ name, object }) => {
    const stored = name === objectNamesOf(cluster).formation ? readStoredState(object.data ?? {}) : undefined;
    return stored !== undefined && !('invalid' in stored) && stored.restores?.active?.state === state;
  });
  if (change === undefined) {
    throw new Error(`the recovery of ${cluster} never recorded the state ${state}`);
  }
  return change.atMs;
}
