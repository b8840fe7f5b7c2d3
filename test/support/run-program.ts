/** Runs quorate in a separate process, as a user does. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';

/** The entry point with all commands. It runs from source, so it needs no build and counts toward coverage. */
export const SOURCES = join(import.meta.dirname, '../../scripts/playground-main.ts');

/** The same commands, bundled by `make bundle`. The bundle starts faster, which matters for tests that start agents. */
export const BUNDLE = join(import.meta.dirname, '../../dist/bin/playground.cjs');

/** The product without the playground, from source. */
export const PRODUCT_SOURCES = join(import.meta.dirname, '../../src/main.ts');

/** The program that agents run: the product's bundle, as in the image. */
export const AGENT_ENTRY =
  process.env['QUORATE_AGENT_ENTRY'] ?? join(import.meta.dirname, '../../dist/bin/quorate.cjs');

export type Outcome = {
  /** Null if a signal terminated the process. */
  readonly code: number | null;
  readonly stdout: string;
  readonly stderr: string;
};

export type Started = { readonly child: ChildProcess; readonly outcome: Promise<Outcome> };

/** Starts `program` with `args`. The variables in `env` are added to the environment of this process. */
export function startProgram(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Started {
  const child = spawn(process.execPath, [program, ...args], {
    env: { ...process.env, NO_COLOR: '1', ...env },
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  const outcome = Promise.all([text(child.stdout), text(child.stderr), once(child, 'close')]).then(
    ([stdout, stderr, [code]]) => ({ code: typeof code === 'number' ? code : null, stdout, stderr }),
  );
  return { child, outcome };
}

/** Runs `program` until it exits. */
export function runProgram(
  program: string,
  args: readonly string[],
  env: Readonly<Record<string, string>> = {},
): Promise<Outcome> {
  return startProgram(program, args, env).outcome;
}
