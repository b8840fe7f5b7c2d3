/** Runs `quorate bench` after its command line is parsed. */
import { tmpdir } from 'node:os';
import type { Command } from 'commander';
import { type EtcdVersion, formatEtcdVersion, maxLearnersOf } from '../../src/model/etcd-version.ts';
import { agentProgram } from '../../src/playground/commands/program-paths.ts';
import { ensureEtcd } from '../../src/playground/commands/run-etcd-install.ts';
import { isInstallProblem } from '../../src/playground/install/etcd-binaries.ts';
import { runGroups } from '../harness/groups.ts';
import { type BenchContext, runBenchmark, trackMachineLoad } from '../harness/runner.ts';
import { round } from '../harness/statistics.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { BENCH_GROUPS, type BenchGroup } from './bench-group.ts';
import { type BenchReport, renderBench } from './bench-report.ts';
import { defineGroups } from './groups.ts';
import type { JoinTimeline } from './join-timeline.ts';
import { measureForming } from './measure-forming.ts';
import { SETTLE_MS } from './step-runner.ts';
import { cleanUpKilledBenchmarks, createWorkDirectory } from './work-directory.ts';

type Options = { readonly runs: number; readonly only?: readonly BenchGroup[]; readonly etcd: EtcdVersion };

/** Returns the exit status. */
export function runLocalBench(command: Command): Promise<number> {
  const options = command.opts<Options>();
  return runBenchmark(command, async (context) => {
    const report = await measure(await setUp(options.etcd, context), options, context);
    return { json: report, render: (paint) => renderBench(report, paint), problems: report.problems };
  });
}

async function setUp(
  version: EtcdVersion,
  { signal, log, cleanup }: BenchContext,
): Promise<LocalBenchConfig> {
  const etcd = await ensureEtcd(version, process.stderr, signal);
  if (isInstallProblem(etcd)) {
    throw new Error(`${etcd.code}: ${etcd.message}`);
  }
  await cleanUpKilledBenchmarks(tmpdir(), signal);
  const folder = createWorkDirectory(tmpdir());
  cleanup.defer(folder.remove);
  return {
    folder: folder.path,
    supervisorMark: folder.supervisorMark,
    etcdVersion: formatEtcdVersion(version),
    maxLearners: maxLearnersOf(version),
    etcdPath: etcd.etcd,
    agentEntry: [agentProgram()],
    environment: process.env,
    log,
  };
}

async function measure(
  config: LocalBenchConfig,
  { runs, only = BENCH_GROUPS }: Options,
  { signal, log }: BenchContext,
): Promise<BenchReport> {
  const startedAt = new Date().toISOString();
  const startedMs = performance.now();
  const readMachine = trackMachineLoad();
  // Loads the programs of both sides into the caches of the operating system and of Node.
  log('warming up with one run of each side, which is not counted');
  await measureForming(config, { signal, runs: 1, log: () => undefined, reportFailure: () => undefined });
  const joinTimelines: (readonly JoinTimeline[])[] = [];
  const definitions = defineGroups(config, (joins) => void joinTimelines.push(joins));
  const { groups, problems } = await runGroups({ signal, log, runs }, only, (name, group) =>
    definitions[name](group),
  );
  return {
    etcdVersion: config.etcdVersion,
    nodeVersion: process.versions.node,
    startedAt,
    seconds: round((performance.now() - startedMs) / 1000, 1),
    runs,
    settleSeconds: SETTLE_MS / 1000,
    machine: readMachine(),
    groups: groups.map(({ group, title, notes, figures }) => ({ group, title, notes, figures })),
    joinTimelines,
    problems,
  };
}
