import { Command } from 'commander';
import { DEFAULT_ETCD_VERSION } from '../../model/etcd-version.ts';
import { SIZE_MAX, wholeNumber } from '../../runtime/cli/option-values.ts';
import { STEP_HELP } from '../demo/parse-steps.ts';
import type { DemoArguments } from './run-demo-command.ts';

const DEFAULT_SIZE = 3;
const SEED_MAX = 2 ** 32 - 1;

/** Defines `quorate demo`, which runs a scripted sequence of steps against a real cluster on this machine. */
export function demoCommand(): Command {
  return new Command('demo')
    .description('scale and disrupt a real etcd cluster on this machine, and verify that no write is lost')
    .option('--size <n>', 'initial number of members', wholeNumber(1, SIZE_MAX), DEFAULT_SIZE)
    .option('--etcd <version>', 'etcd version to run; installed if missing', DEFAULT_ETCD_VERSION)
    .option('--steps <list>', 'comma-separated list of demo steps to run (see below)')
    .option('--json <file>', 'write the results as JSON to this file, or to stdout if "-"')
    .option(
      '--seed <k>',
      'random seed; the same seed picks the same IP addresses, and the same followers to disrupt',
      wholeNumber(0, SEED_MAX),
    )
    .option('--network <prefix>', 'use IPv6 addresses with this /64 prefix, such as fd71:7:7:7')
    .option('--keep', 'keep the state directory, so that `quorate up --state` can restart the cluster', false)
    .option('--plain', 'print one line per event instead of the live dashboard', false)
    .option('--no-settle', 'start each demo step immediately, even if etcd still rejects membership changes')
    .addHelpText('after', help)
    .action(async (options: DemoArguments, command: Command) => {
      const { runDemoCommand } = await import('./run-demo-command.ts');
      process.exitCode = await runDemoCommand(options, command);
    });
}

function help(): string {
  return `
Starts a temporary cluster and runs a sequence of steps against it while a client writes continuously. At the
end, it verifies that no acknowledged write was lost and that all members have the same data. You do not need
Kubernetes.

Steps:
${STEP_HELP.map((line) => `  ${line}`).join('\n')}

A step is complete when all desired members are serving and the cluster has acknowledged a new write. Before
the next step, the demo waits until etcd's peer connections are 5 s old, because etcd rejects membership changes
until then.

Examples:
  quorate demo
  quorate demo --size 5 --etcd 3.5.35
  quorate demo --steps form,scale:5,kill:leader,wipe:2,scale:3 --json results.json
  quorate demo --steps form,backup,delete,restore

Exit status: 0 if all checks passed, 1 if the demo failed, 2 for a usage error, 130 if interrupted by Ctrl-C.`;
}
