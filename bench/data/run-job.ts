import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { build } from 'esbuild';
import { parsedProtosPlugin } from '../../scripts/slim/parsed-protos-plugin.ts';
import { JOB_NODE_FLAGS } from '../../src/resources/backup/job-pod.ts';
import { ARCHIVE_STARTED, type JobConfig } from './job-program.ts';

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

/**
 * Starts an archive job. `stop` waits until all changes that the job has seen are stored, and returns its peak memory
 * in MB.
 */
export async function startArchive(
  program: string,
  config: Extract<JobConfig, { work: 'archive' }>,
  signal: AbortSignal,
): Promise<Disposable & { readonly stop: () => Promise<number> }> {
  const child = start(program, config, signal);
  const ended = once(child, 'close');
  // An abort rejects this promise before `stop` awaits it.
  ended.catch(() => undefined);
  const [first] = await once(child.stdout, 'data');
  if (String(first) !== ARCHIVE_STARTED) {
    throw new Error(`the archive job failed to start: unexpected output: ${first}`);
  }
  const rest = text(child.stdout);
  return {
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
    stop: async () => {
      child.kill('SIGTERM');
      await ended;
      return kibibytesToMB((await rest).replaceAll(ARCHIVE_STARTED, ''));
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
