/** Runs etcdctl against a cluster. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { POD } from '../../adapters/kube/resource-type.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import type { InspectedCluster, InspectedPod } from '../inspect/observed-cluster-state.ts';
import { kubectlFlags, kubectlMissingError, POD_EXEC, runKubectl } from '../kubectl.ts';
import { CtlError } from '../plugin-error.ts';
import { requirePermission } from '../require-permission.ts';
import { etcdctlArguments, requiresAuthentication } from './etcdctl-arguments.ts';

export type Etcdctl = {
  /** Runs etcdctl on this terminal and returns its exit code. `input` selects its stdin. */
  run(args: readonly string[], input: 'inherit' | 'ignore', signal: AbortSignal): Promise<number>;
  /**
   * Runs etcdctl and returns its output. `endpoints` defaults to all serving members.
   *
   * @throws CtlError if etcdctl fails
   */
  capture(args: readonly string[], signal: AbortSignal, endpoints?: readonly string[]): Promise<string>;
};

/** Longer than the defragmentation of the largest database. */
const COMMAND_MS_MAX = 15 * 60_000;

/** @throws CtlError if no member is running, or the user lacks the permission to run etcdctl */
export async function openEtcdctl(
  access: Access,
  inspected: InspectedCluster,
  signal: AbortSignal,
): Promise<Etcdctl> {
  const pod = choosePod(inspected);
  await requirePermission(access, 'create', requiresAuthentication(inspected) ? POD : POD_EXEC, signal);
  const all = servingUrls(inspected);
  return {
    run: async (args, input, callSignal) => {
      const command = [...kubectlFlags(access), ...etcdctlArguments(inspected, pod, all, args)];
      const child = spawn('kubectl', command, { stdio: [input, 'inherit', 'inherit'], signal: callSignal });
      const [code] = await once(child, 'exit').catch((error: unknown) => {
        throw callSignal.aborted ? error : kubectlMissingError();
      });
      return typeof code === 'number' ? code : 1;
    },
    capture: async (args, callSignal, endpoints = all) => {
      const command = etcdctlArguments(inspected, pod, endpoints, args);
      const result = await runKubectl(access, command, COMMAND_MS_MAX, callSignal);
      if (result.kind === 'not-started') {
        throw kubectlMissingError();
      }
      if (result.kind === 'timed-out' || result.code !== 0) {
        const output = result.output.trim().replaceAll(/\s+/g, ' ');
        throw new CtlError('ETCDCTL_FAILED', `etcdctl ${args.join(' ')} in ${pod.name} failed: ${output}.`);
      }
      return result.output;
    },
  };
}

function choosePod({ cluster, pods = [] }: InspectedCluster): InspectedPod {
  const running = pods.filter(({ etcdRuns, deleting }) => etcdRuns && !deleting);
  const pod = running.find(({ ready }) => ready) ?? running[0];
  if (pod === undefined) {
    const { name } = cluster.metadata;
    throw new CtlError(
      'MEMBER_MISSING',
      `cannot run etcdctl, because no member of ${name} is running. Run \`kubectl etcd why ${name}\` for details.`,
    );
  }
  return pod;
}

/** Returns the advertised client URLs, which are reachable within the cluster network. */
function servingUrls({ cluster, pods = [] }: InspectedCluster): readonly string[] {
  const rows = (cluster.status?.members ?? []).filter(({ clientURL = '' }) => clientURL !== '');
  const ready = rows.filter(({ name }) => pods.some((pod) => pod.name === name && pod.ready));
  return (ready.length > 0 ? ready : rows).map(({ clientURL = '' }) => clientURL);
}
