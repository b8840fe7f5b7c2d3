/**
 * The entry point of `make bench-operator`. The operator runs from the bundle in a separate process, with the Node
 * flags of `manifests/install.yaml`.
 */
import { join, resolve } from 'node:path';
import { Command } from 'commander';
import { wholeNumber } from '../../src/runtime/cli/option-values.ts';
import { exitOnUsageErrors } from '../../src/runtime/cli/usage-errors.ts';
import { jsonOption, parsePositiveNumber } from '../harness/options.ts';
import { runBenchmark, trackMachineLoad } from '../harness/runner.ts';
import { compareGrowth } from './compare-growth.ts';
import { readDeployedNodeOptions } from './deployed-node-options.ts';
import { measureScale, type ScaleFigures } from './measure-scale.ts';
import { renderScale } from './scale-table.ts';

/** Longer than an agent's long poll, so that every agent confirms its report once. */
const QUIET_SECONDS_DEFAULT = 40;
const PROGRAM = join(import.meta.dirname, '..', '..', 'dist', 'bin', 'quorate.cjs');
const SNAPSHOT_SIGNAL = 'SIGUSR2';

const parseCounts = (text: string): readonly number[] =>
  text.split(',').map((count) => wholeNumber(1, 1_000_000)(count.trim()));

const command = new Command('bench-operator')
  .description(
    'Measures one operator with many clusters, using a real kube-apiserver and fake Pods and agents.',
  )
  .option('--clusters <list>', 'numbers of clusters to measure (comma-separated)', parseCounts, [5, 50])
  .option(
    '--quiet-seconds <n>',
    'duration of the idle measurement',
    parsePositiveNumber,
    QUIET_SECONDS_DEFAULT,
  )
  .option(
    '--node-flags <flags>',
    "space-separated Node flags that replace those of the operator's Deployment",
  )
  .option('--program <file>', 'bundle to run', PROGRAM)
  .option('--baseline <file>', 'bundle of another commit to measure in the same run')
  .option('--varied', 'give every fourth cluster TLS, and every second cluster a backup schedule')
  .option(
    '--profile <directory>',
    'write a CPU profile and a heap snapshot to an existing directory; this distorts the memory results',
  )
  .addOption(jsonOption());
const {
  clusters: counts,
  quietSeconds,
  nodeFlags,
  program,
  baseline,
  varied = false,
  profile,
} = exitOnUsageErrors(command).parse().opts<{
  clusters: number[];
  quietSeconds: number;
  nodeFlags?: string;
  program: string;
  baseline?: string;
  varied?: boolean;
  profile?: string;
}>();

const status = await runBenchmark(command, async ({ signal, log }) => {
  const { environment, flags: deployedFlags } = readDeployedNodeOptions(Math.max(...counts));
  const flags = nodeFlags?.split(' ').filter((flag) => flag !== '') ?? deployedFlags;
  const readMachine = trackMachineLoad();
  const measured: ScaleFigures[] = [];
  for (const clusters of counts) {
    const options = {
      clusters,
      isVaried: varied,
      program: resolve(program),
      flags: [...flags, ...(profile === undefined ? [] : profilingFlags(resolve(profile)))],
      environment,
      quietSeconds,
      log: (line: string) => log(`${clusters}: ${line}`),
      onAllReady: (pid: number) => {
        if (profile !== undefined) {
          process.kill(pid, SNAPSHOT_SIGNAL);
        }
      },
    };
    measured.push(await measureScale(options, signal));
    if (baseline !== undefined) {
      measured.push({
        ...(await measureScale({ ...options, program: resolve(baseline) }, signal)),
        isBaseline: true,
      });
    }
  }
  const machine = readMachine();
  return {
    json: {
      nodeVersion: process.versions.node,
      flags,
      environment,
      machine,
      measured,
      growth: compareGrowth(measured),
    },
    render: (paint) => renderScale(measured, machine, paint),
    problems: [],
  };
});
process.exit(status);

function profilingFlags(directory: string): readonly string[] {
  return [
    '--cpu-prof',
    `--cpu-prof-dir=${directory}`,
    `--heapsnapshot-signal=${SNAPSHOT_SIGNAL}`,
    `--diagnostic-dir=${directory}`,
  ];
}
