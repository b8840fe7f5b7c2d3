import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { build } from 'esbuild';
import { parsedProtosPlugin } from '../../scripts/slim/parsed-protos-plugin.ts';
import { JOB_NODE_FLAGS } from '../../src/resources/backup/job-pod.ts';
import type { JobConfig } from './job-program.ts';

const root = join(import.meta.dirname, '..', '..');

export type JobUsage = { readonly ms: number; readonly peakMB: number };

/** Bundles the job program with the settings of `scripts/bundle.ts`, because bundle size affects the results. */
export async function bundleJobProgram(folder: string): Promise<string> {
  const outfile = join(folder, 'job-program.cjs');
  await build({
    absWorkingDir: root,
    stdin: {
      contents: "import { run } from './job-program.ts'; run(JSON.parse(process.argv[2]));",
      resolveDir: import.meta.dirname,
      loader: 'ts',
    },
    outfile,
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'cjs',
    minify: true,
    logLevel: 'error',
    alias: { '@grpc/proto-loader': join(root, 'scripts', 'slim', 'proto-loader.cjs') },
    define: { 'import.meta.url': 'ownUrl' },
    banner: { js: "const ownUrl = require('node:url').pathToFileURL(__filename).href;" },
    plugins: [parsedProtosPlugin],
  });
  return outfile;
}

/** Runs one job, and returns the time from process start to exit and the peak memory. */
export async function runJob(program: string, config: JobConfig, signal: AbortSignal): Promise<JobUsage> {
  const startedMs = performance.now();
  const child = start(program, config, signal);
  const [output, [code]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  if (code !== 0) {
    throw new Error(`the ${config.work} job exited with code ${code}`);
  }
  return { ms: performance.now() - startedMs, peakMB: kibibytesToMB(output) };
}

export type RunningArchive = Disposable & {
  /** The revision at which the archive started, and the last revision of each segment, with the time of the report. */
  readonly reports: readonly { readonly revision: number; readonly atMs: number }[];
  readonly untilStored: (revision: number) => Promise<void>;
  /** Waits until all changes that the job has seen are stored, and returns its peak memory in MB. */
  readonly stop: () => Promise<number>;
};

/** Starts an archive job, and resolves when it follows the cluster. Disposing of the result kills the job. */
export async function startArchive(
  program: string,
  config: Extract<JobConfig, { work: 'archive' }>,
  signal: AbortSignal,
): Promise<RunningArchive> {
  const child = start(program, config, signal);
  const ended = once(child, 'close');
  // An abort rejects this promise before `stop` awaits it.
  ended.catch(() => undefined);
  const reports: RunningArchive['reports'][number][] = [];
  let lastLine = '';
  const lines = createInterface(child.stdout).on('line', (line) => {
    lastLine = line;
    if (line.startsWith('stored ')) {
      reports.push({ revision: Number(line.split(' ')[1]), atMs: performance.now() });
    }
  });
  const exited = ended.then(() => Promise.reject(new Error('the archive job has exited')));
  exited.catch(() => undefined);
  const untilStored = async (revision: number): Promise<void> => {
    while ((reports.at(-1)?.revision ?? -1) < revision) {
      await Promise.race([once(lines, 'line'), exited]);
    }
  };
  await untilStored(0);
  return {
    reports,
    untilStored,
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
    stop: async () => {
      child.kill('SIGTERM');
      await ended;
      return kibibytesToMB(lastLine);
    },
  };
}

function start(
  program: string,
  config: JobConfig,
  signal: AbortSignal,
): ChildProcessByStdio<null, Readable, null> {
  return spawn(process.execPath, [...JOB_NODE_FLAGS, program, JSON.stringify(config)], {
    stdio: ['ignore', 'pipe', 'inherit'],
    signal,
    killSignal: 'SIGKILL',
  });
}

function kibibytesToMB(kibibytes: string): number {
  return (Number(kibibytes) * 1_024) / 1_000_000;
}
