import { Command } from 'commander';
import { etcdOption, jsonOption, onlyOption, runsOption } from '../harness/options.ts';
import { BENCH_GROUPS } from './bench-group.ts';

/** Enough runs to catch the worst write gaps, and few enough to finish in 15 minutes. */
const DEFAULT_RUNS = 10;

/** Returns `quorate bench`, which compares quorate with bare etcd. The benchmark code is loaded only when it runs. */
export function benchCommand(): Command {
  return new Command('bench')
    .description('benchmark quorate against manually managed etcd (for contributors)')
    .addOption(runsOption(DEFAULT_RUNS))
    .addOption(onlyOption(BENCH_GROUPS))
    .addOption(etcdOption())
    .addOption(jsonOption())
    .addHelpText('after', HELP)
    .action(async (_, command: Command) => {
      const { runLocalBench } = await import('./run-local-bench.ts');
      process.exitCode = await runLocalBench(command);
    });
}

const HELP = `
Measures quorate and bare etcd (etcd without quorate) in turn on this machine, and prints the minimum, median
and maximum of each measurement next to its target. The etcd version is installed if it is missing.
Keep the machine idle during the benchmark, because other load makes the results worse.

Groups:
  form          time to form a new three-member cluster
  scale         time to scale 1→3, 3→5, 5→3 and 3→1, and the write gaps that a client sees
  roll          time of a rolling restart, and the write gaps that a client sees
  lost-disk     time to replace a follower or the leader of three members after its disk is lost
  sick-leader   time until a leader with slow or stalled syncs is replaced; needs strace
  agent-start   time from the start of an agent process to its first decision
  settled       memory, CPU and Kubernetes API calls of the agents in an idle cluster

Exit status: 0 if everything was measured, even if targets were missed; 1 if a measurement failed; 2 for invalid
usage.`;
