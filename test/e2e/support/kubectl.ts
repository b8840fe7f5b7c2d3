import { spawn } from 'node:child_process';
import { text } from 'node:stream/consumers';
import { signalWithTimeout } from '../../../src/runtime/abort-signals.ts';

type KubectlOutcome = { readonly code: number; readonly stdout: string; readonly stderr: string };

type KubectlOptions = {
  /** For `-f -`. */
  readonly input?: string;
  readonly timeoutMs?: number;
};

/** Tests change the cluster with the real kubectl, as users and scripts do. */
export type Kubectl = {
  /** Runs kubectl and returns its outcome, whatever the exit code. */
  readonly run: (args: readonly string[], options?: KubectlOptions) => Promise<KubectlOutcome>;
  /** Runs kubectl and returns its output. @throws Error with the error output if kubectl fails */
  readonly must: (args: readonly string[], options?: KubectlOptions) => Promise<string>;
};

/** Much longer than any command takes, except commands that wait. */
const KUBECTL_MS_MAX = 60_000;

/** Returns a kubectl that uses the current KUBECONFIG and `namespace`, if given. `signal` aborts all its commands. */
export function createKubectl(program: string, namespace: string | undefined, signal: AbortSignal): Kubectl {
  const namespaceFlags = namespace === undefined ? [] : ['--namespace', namespace];
  const run: Kubectl['run'] = async (args, { input = '', timeoutMs = KUBECTL_MS_MAX } = {}) => {
    const child = spawn(program, [...namespaceFlags, ...args], {
      signal: signalWithTimeout(signal, timeoutMs),
    });
    const ended = Promise.withResolvers<number>();
    child.once('error', ended.reject);
    child.once('close', (code) => ended.resolve(code ?? 1));
    child.stdin.on('error', () => undefined);
    child.stdin.end(input);
    const [code, stdout, stderr] = await Promise.all([ended.promise, text(child.stdout), text(child.stderr)]);
    return { code, stdout, stderr };
  };
  return {
    run,
    must: async (args, options) => {
      const { code, stdout, stderr } = await run(args, options);
      if (code !== 0) {
        throw new Error(`kubectl ${args.join(' ')} exited with code ${code}: ${stderr.trim()}`);
      }
      return stdout;
    },
  };
}
