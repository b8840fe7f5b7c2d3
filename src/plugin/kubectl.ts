/** Runs kubectl, which the plugin needs to run commands in Pods. */

import { type CommandResult, runCommand } from '../runtime/run-external-command.ts';
import type { CommandContext } from './checked-api.ts';
import { PluginError } from './plugin-error.ts';

export const POD_EXEC = { apiVersion: 'v1', plural: 'pods/exec' };

/** Returns flags that point kubectl to the same server and namespace, even if its default namespace has changed. */
export function kubectlFlags({ connectOptions, namespace }: CommandContext): readonly string[] {
  return [
    ...(connectOptions.kubeconfig === undefined ? [] : [`--kubeconfig=${connectOptions.kubeconfig}`]),
    ...(connectOptions.context === undefined ? [] : [`--context=${connectOptions.context}`]),
    `--namespace=${namespace}`,
  ];
}

/** Runs kubectl against the server and the namespace of `access`, and collects its output. */
export function runKubectl(
  context: CommandContext,
  args: readonly string[],
  timeoutMs: number,
): Promise<CommandResult> {
  const all = [...kubectlFlags(context), ...args];
  return runCommand({ file: 'kubectl', args: all, environment: process.env, timeoutMs }, context.signal);
}

export function kubectlMissingError(): PluginError {
  return new PluginError(
    'KUBECTL_MISSING',
    'kubectl is required to run commands in Pods, but was not found on the PATH. Install kubectl.',
  );
}
