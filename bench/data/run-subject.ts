import { type ChildProcessByStdio, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { build } from 'esbuild';
import { parsedProtos } from '../../scripts/slim/parsed-protos.ts';
import { JOB_NODE_FLAGS } from '../../src/resources/backup/job-pod.ts';
import { FOLLOWS, type Order } from './subject.ts';

const root = join(import.meta.dirname, '..', '..');

export type Measured = { readonly ms: number; readonly peakMB: number };

/** As `scripts/bundle.ts` bundles the product, whose sizes count here. */
export async function bundleSubject(folder: string): Promise<string> {
  const outfile = join(folder, 'subject.cjs');
  await build({
    absWorkingDir: root,
    stdin: {
      contents: "import { run } from './subject.ts'; run(JSON.parse(process.argv[2]));",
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
    plugins: [parsedProtos],
  });
  return outfile;
}

/** How long `order` takes from the start of its process to its end, and how much memory that had at most. */
export async function runSubject(program: string, order: Order, signal: AbortSignal): Promise<Measured> {
  const beganAtMs = performance.now();
  const child = start(program, order, signal);
  const [said, [code]] = await Promise.all([text(child.stdout), once(child, 'close')]);
  if (code !== 0) {
    throw new Error(`${order.work} ended with ${code}`);
  }
  return { ms: performance.now() - beganAtMs, peakMB: megabytesIn(said) };
}

/** An archive that follows its cluster; `stop` resolves once all it has seen is stored, with its memory at most, in MB. */
export async function startArchive(
  program: string,
  order: Extract<Order, { work: 'archive' }>,
  signal: AbortSignal,
): Promise<Disposable & { readonly stop: () => Promise<number> }> {
  const child = start(program, order, signal);
  const ended = once(child, 'close');
  // An abort rejects this promise before `stop` awaits it.
  ended.catch(() => undefined);
  const [first] = await once(child.stdout, 'data');
  if (String(first) !== FOLLOWS) {
    throw new Error(`the archive says ${first}`);
  }
  const rest = text(child.stdout);
  return {
    [Symbol.dispose]: () => void child.kill('SIGKILL'),
    stop: async () => {
      child.kill('SIGTERM');
      await ended;
      return megabytesIn((await rest).replaceAll(FOLLOWS, ''));
    },
  };
}

function start(
  program: string,
  order: Order,
  signal: AbortSignal,
): ChildProcessByStdio<null, Readable, null> {
  return spawn(process.execPath, [...JOB_NODE_FLAGS, program, JSON.stringify(order)], {
    stdio: ['ignore', 'pipe', 'inherit'],
    signal,
    killSignal: 'SIGKILL',
  });
}

function megabytesIn(kibibytes: string): number {
  return (Number(kibibytes) * 1_024) / 1_000_000;
}
