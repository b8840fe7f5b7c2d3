/** The parts that the definitions of the commands share. */

import { Command } from 'commander';

/** Returns a command whose first argument is the name of an EtcdCluster. */
export function clusterCommand(name: string, description: string): Command {
  return new Command(name).description(description).argument('<name>', 'name of the EtcdCluster');
}

export const CLUSTER_OR_RELEASE = 'name of the EtcdCluster, or of the StatefulSet of an etcd chart release';

/** Returns a command that also works for a release of the etcd chart. */
export function clusterOrReleaseCommand(name: string, description: string): Command {
  return new Command(name).description(description).argument('<name>', CLUSTER_OR_RELEASE);
}

/**
 * Returns an action that loads its implementation only when it runs, so that the program starts quickly. The
 * implementation gets the arguments, the options and the command, and returns the exit code.
 */
export function lazily<A extends unknown[]>(
  load: () => Promise<(...args: A) => Promise<number>>,
): (...args: A) => Promise<void> {
  return async (...args) => {
    const run = await load();
    process.exitCode = await run(...args);
  };
}
