import { Command } from 'commander';
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import { SIZE_MAX, wholeNumber } from '../../runtime/cli/option-values.ts';
import { outputOption } from '../../runtime/terminal/output-option.ts';
import type { UpArguments } from './run-up.ts';
import { stateOption } from './state-folder.ts';

const HELP = `
Starts the cluster in the state directory, or creates a new cluster there. You do not need Kubernetes: a supervisor
process runs the members, a DNS server and a fake Kubernetes API server. The cluster listens only on loopback
addresses, and runs in the background until you run \`quorate down\`.

Examples:
  quorate up
  quorate up --size 5 --etcd 3.7.3 --state /tmp/five

To use IPv6, first route all addresses of a network to this machine:
  sudo ip -6 route add local fd71:7:7:7::/64 dev lo
  sudo sysctl net.ipv6.ip_nonlocal_bind=1
  quorate up --network fd71:7:7:7

Exit status: 0 if all members are serving, 1 if they are not, 2 for a usage error.`;

/** Defines `quorate up`, which starts a persistent local cluster. */
export function upCommand(): Command {
  return new Command('up')
    .description('start a real etcd cluster on this machine to experiment with')
    .option(
      '--size <n>',
      "number of members (default: 3, or an existing cluster's previous size)",
      wholeNumber(0, SIZE_MAX),
    )
    .option('--etcd <version>', `etcd version for a new cluster (default: ${DEFAULT_ETCD_VERSION})`)
    .option(
      '--network <prefix>',
      'use IPv6 addresses with this /64 prefix for a new cluster, such as fd71:7:7:7',
    )
    .option('--foreground', 'run in the foreground and print events until you press Ctrl-C', false)
    .addOption(stateOption())
    .addOption(outputOption())
    .addHelpText('after', HELP)
    .action(async (options: UpArguments, command: Command) => {
      const { runUp } = await import('./run-up.ts');
      process.exitCode = await runUp(options, command);
    });
}
