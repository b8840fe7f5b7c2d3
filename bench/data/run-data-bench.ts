/** The entry point of `make bench-data`. */

import { Command } from 'commander';
import { type EtcdVersion, formatEtcdVersion } from '../../src/model/etcd-version.ts';
import { wholeNumber } from '../../src/runtime/cli/option-values.ts';
import { exitOnUsageErrors } from '../../src/runtime/cli/usage-errors.ts';
import { runGroups } from '../harness/groups.ts';
import { etcdOption, onlyOption, parsePositiveNumber, runsOption } from '../harness/options.ts';
import { renderReport } from '../harness/report.ts';
import { runBenchmark, trackMachineLoad } from '../harness/runner.ts';
import { setUpEnvironment } from './environment.ts';
import type { Amounts } from './groups.ts';
import { DATA_GROUPS } from './groups.ts';

const GROUPS = Object.keys(DATA_GROUPS) as readonly (keyof typeof DATA_GROUPS)[];

const command = new Command('bench-data')
  .description(
    "Compares backups, restores and the archive with etcd's own tools, using real etcd and S3 servers.",
  )
  .option('--megabytes <n>', 'amount of data in the cluster', parsePositiveNumber, 1_000)
  .addOption(runsOption(3))
  .option('--seconds <n>', 'duration of each write rate measurement', parsePositiveNumber, 15)
  .option('--segments <n>', 'number of change segments to restore', wholeNumber(10, 1_000_000), 10_000)
  .option('--days <n>', 'age of the store, with 17,280 segments a day', wholeNumber(1, 1_000), 365)
  .addOption(onlyOption(GROUPS))
  .addOption(etcdOption());
const {
  megabytes,
  runs,
  etcd,
  only = GROUPS,
  ...amounts
} = exitOnUsageErrors(command)
  .parse()
  .opts<Amounts & { megabytes: number; runs: number; etcd: EtcdVersion; only?: typeof GROUPS }>();

const status = await runBenchmark(command, async (context) => {
  const readMachine = trackMachineLoad();
  context.log(`writing ${megabytes} MB to a three-member cluster`);
  const environment = await setUpEnvironment(etcd, megabytes, context);
  const { groups, problems } = await runGroups({ ...context, runs }, only, (name, group) =>
    DATA_GROUPS[name](environment, group, amounts),
  );
  const report = { machine: readMachine(), runs, groups, problems };
  const layout = { subject: `etcd ${formatEtcdVersion(etcd)}, ${megabytes} MB`, baselineName: 'baseline' };
  return { render: (paint) => renderReport(report, layout, paint), problems };
});
process.exit(status);
