/**
 * Measures backups, restores and the archive on real etcd and a real S3 server, beside etcd's own tools driven by hand.
 *
 *     node bench/data/run-data-bench.ts [--megabytes 1000] [--runs 3] [--seconds 15] [--etcd 3.6.16]
 */
import { rmSync } from 'node:fs';
import { availableParallelism, loadavg } from 'node:os';
import { dirname, join } from 'node:path';
import { parseArgs } from 'node:util';
import Table from 'cli-table3';
import { DEFAULT_ETCD_VERSION, parseEtcdVersion } from '../../src/model/etcd-version.ts';
import { installedEtcd } from '../../test/support/installed-etcd.ts';
import { spreadOf } from '../local/spread.ts';
import { setStage } from './data-stage.ts';
import { measureArchive } from './measure-archive.ts';
import { backUp, run, saveAndUpload, writesDuring } from './measure-backup.ts';
import { restoreAndServe, restoreByHand } from './measure-restore.ts';
import { bundleSubject, type Measured } from './run-subject.ts';

const { values } = parseArgs({
  options: {
    megabytes: { type: 'string', default: '1000' },
    runs: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '15' },
    etcd: { type: 'string', default: DEFAULT_ETCD_VERSION },
  },
});
const stop = new AbortController();
for (const name of ['SIGTERM', 'SIGINT'] as const) {
  process.once(name, () => process.exit(1));
}
const runs = Number(values.runs);
const etcd = await installedEtcd(values.etcd, stop.signal);
const parsed = parseEtcdVersion(values.etcd);
if (parsed === undefined) {
  throw new Error(`"${values.etcd}" is no version of etcd`);
}
const installed = { etcd, version: values.etcd, parsed };
const tell = (line: string): void => void process.stderr.write(`${line}\n`);

tell(`three members get ${values.megabytes} MB …`);
const loadBefore = loadavg()[0] ?? 0;
const stage = await setStage(values.etcd, Number(values.megabytes), stop.signal);
try {
  const program = await bundleSubject(stage.folder);
  const plain: Measured[] = [];
  const packed: Measured[] = [];
  const byHand: Measured[] = [];
  const restored: Measured[] = [];
  const restoredByHand: number[] = [];
  const etcdctl = join(dirname(etcd), 'etcdctl');
  const saved = join(stage.folder, 'reference.db');
  await run(etcdctl, ['--endpoints', stage.clientUrls[0] ?? '', 'snapshot', 'save', saved], stop.signal);
  for (let turn = 1; turn <= runs; turn++) {
    tell(`run ${turn} of ${runs}: backups …`);
    packed.push(await backUp(stage, program, true));
    byHand.push(await saveAndUpload(stage, program, etcdctl, stop.signal));
    plain.push(await backUp(stage, program, false));
    tell(`run ${turn} of ${runs}: restores …`);
    restored.push(await restoreAndServe(stage, program, installed));
    restoredByHand.push(await restoreByHand(stage, saved, installed, stop.signal));
  }
  rmSync(saved);
  tell('writes during a backup …');
  const writes = await writesDuring(stage, () => backUp(stage, program, false));
  tell('an archive …');
  const archive = await measureArchive(stage, program, installed, Number(values.seconds));

  const median = (numbers: readonly number[]): number => spreadOf(numbers)?.median ?? Number.NaN;
  const seconds = (measured: readonly Measured[]): number => median(measured.map(({ ms }) => ms)) / 1_000;
  const peak = Math.max(...[...plain, ...packed].map(({ peakMB }) => peakMB));
  const ninth = (numbers: readonly number[]): number =>
    numbers.toSorted((a, b) => a - b)[Math.floor(numbers.length * 0.9)] ?? Number.NaN;
  const paces = (pick: 'with' | 'without', what: 'perSecond' | 'etcdUsPerWrite'): number =>
    median(archive[pick].map((pace) => pace[what]));
  const table = new Table({
    head: ['', 'quorate', 'by hand, or without', 'ratio', 'goal'],
    style: { head: [], border: [], compact: true },
  });
  const row = (name: string, own: number, other: number, goal: string, ratio = own / other): void =>
    void table.push([name, own.toFixed(1), other.toFixed(1), ratio.toFixed(2), goal]);
  const backupRatio = seconds(byHand) / seconds(plain);
  row('backup, read back, s (ratio of speeds)', seconds(plain), seconds(byHand), '≥ 0.8', backupRatio);
  row(
    '… compressed and encrypted, s',
    seconds(packed),
    seconds(byHand),
    '',
    seconds(byHand) / seconds(packed),
  );
  table.push(['memory of a backup at most, MB', peak.toFixed(0), '', '', '≤ 128']);
  row('a write during a backup, median ms', median(writes.during), median(writes.before), '≤ 1.1');
  row('… of ten the slowest, ms', ninth(writes.during), ninth(writes.before), '');
  row(
    'from the store to a member that serves, s',
    seconds(restored),
    median(restoredByHand) / 1_000,
    '≤ 1.3',
  );
  row(
    'writes a second, 1,000 asked for, archived',
    paces('with', 'perSecond'),
    paces('without', 'perSecond'),
    '≥ 0.95',
  );
  row(
    '… processor of etcd for each, µs',
    paces('with', 'etcdUsPerWrite'),
    paces('without', 'etcdUsPerWrite'),
    '',
  );
  table.push(['memory of the archive at most, MB', archive.peakMB.toFixed(0), '', '', '']);
  row('revisions replayed a second, or by calls', archive.replayed, archive.byCalls, '');
  process.stdout.write(
    `etcd ${values.etcd}, ${values.megabytes} MB, ${availableParallelism()} processors, load ${loadBefore.toFixed(1)} at the start and ${(loadavg()[0] ?? 0).toFixed(1)} at the end; medians of ${runs}\n${table}\n`,
  );
} finally {
  await stage.end();
}
