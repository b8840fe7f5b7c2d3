/** Runs etcd's own client against a cluster. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { runCommand } from '../../runtime/run-command.ts';
import type { Access } from '../access.ts';
import { CtlError } from '../ctl-error.ts';
import type { SeenCluster, SeenPod } from '../inspect/observation.ts';
import { requireRight } from '../require-right.ts';
import { asksForPasswords, etcdctlArguments } from './etcdctl-arguments.ts';

export type Etcdctl = {
  /** On this terminal; gives the exit code. `input`: what it reads. */
  show(args: readonly string[], input: 'inherit' | 'ignore', signal: AbortSignal): Promise<number>;
  /** Gives what it says. `endpoints`: all that serve unless given. @throws CtlError where it fails */
  ask(args: readonly string[], signal: AbortSignal, endpoints?: readonly string[]): Promise<string>;
};

/** The largest database is defragmented in less. */
const ASKED_MS_MAX = 15 * 60_000;

/** @throws CtlError where no member runs, or whoever asks may not do it */
export async function openEtcdctl(access: Access, seen: SeenCluster, signal: AbortSignal): Promise<Etcdctl> {
  const pod = podToAsk(seen);
  const resource = asksForPasswords(seen) ? 'pods' : 'pods/exec';
  await requireRight(access, { verb: 'create', group: '', resource }, signal);
  const all = servingUrls(seen);
  const place = kubectlFlags(access);
  const argumentsOf = (args: readonly string[], endpoints = all): readonly string[] => [
    ...place,
    ...etcdctlArguments(seen, pod, endpoints, args),
  ];
  return {
    show: async (args, input, asked) => {
      const child = spawn('kubectl', argumentsOf(args), {
        stdio: [input, 'inherit', 'inherit'],
        signal: asked,
      });
      const [code] = await once(child, 'exit').catch((error: unknown) => {
        throw asked.aborted ? error : withoutKubectl();
      });
      return typeof code === 'number' ? code : 1;
    },
    ask: async (args, asked, endpoints) => {
      const command = {
        file: 'kubectl',
        args: argumentsOf(args, endpoints),
        environment: process.env,
        timeoutMs: ASKED_MS_MAX,
      };
      const result = await runCommand(command, asked);
      if (result.kind === 'not-started') {
        throw withoutKubectl();
      }
      if (result.kind === 'timed-out' || result.code !== 0) {
        const words = result.output.trim().replaceAll(/\s+/g, ' ');
        throw new CtlError('ETCDCTL_FAILED', `etcdctl ${args.join(' ')} in ${pod.name} failed: ${words}.`);
      }
      return result.output;
    },
  };
}

/** The same server and namespace for kubectl, whatever its own context is by now. */
function kubectlFlags({ given, namespace }: Access): readonly string[] {
  return [
    ...(given.kubeconfig === undefined ? [] : [`--kubeconfig=${given.kubeconfig}`]),
    ...(given.context === undefined ? [] : [`--context=${given.context}`]),
    `--namespace=${namespace}`,
  ];
}

function podToAsk({ cluster, pods = [] }: SeenCluster): SeenPod {
  const running = pods.filter(({ etcdRuns, deleting }) => etcdRuns && !deleting);
  const pod = running.find(({ ready }) => ready) ?? running[0];
  if (pod === undefined) {
    const { name } = cluster.metadata;
    throw new CtlError(
      'MEMBER_MISSING',
      `no member of ${name} runs that could be asked: \`kubectl etcd why ${name}\`.`,
    );
  }
  return pod;
}

/** As members advertise themselves, which holds within the cluster network. */
function servingUrls({ cluster, pods = [] }: SeenCluster): readonly string[] {
  const rows = (cluster.status?.members ?? []).filter(({ clientURL = '' }) => clientURL !== '');
  const ready = rows.filter(({ name }) => pods.some((pod) => pod.name === name && pod.ready));
  return (ready.length > 0 ? ready : rows).map(({ clientURL = '' }) => clientURL);
}

function withoutKubectl(): CtlError {
  return new CtlError('KUBECTL_MISSING', 'kubectl is not on the PATH, and reaches into Pods: install it.');
}
