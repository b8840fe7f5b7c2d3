/** Runs third-party controllers as processes on this machine, with the current KUBECONFIG. */

import { spawn } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { basename, join } from 'node:path';
import type { Testbed } from './testbed.ts';

/** Installs the CRDs in `directory`. They are never removed, because that would delete objects in all namespaces. */
export async function installCrds({ kubectl }: Testbed, directory: string): Promise<void> {
  await kubectl.must(['apply', '--server-side', '--filename', directory]);
  await kubectl.must(['wait', '--for=condition=Established', '--filename', directory]);
}

/** Starts a controller, which logs to the directory of the test. Disposal kills it, and fails if it has already exited. */
export function startController(
  { folder, note }: Testbed,
  program: string,
  args: readonly string[],
  environment: Readonly<Record<string, string>> = {},
): AsyncDisposable {
  const name = basename(program);
  const log = openSync(join(folder, `${name}.log`), 'a');
  const child = spawn(program, args, {
    stdio: ['ignore', log, log],
    env: { ...process.env, ...environment },
  });
  closeSync(log);
  const { promise: exited, resolve } = Promise.withResolvers<void>();
  let crash: string | undefined;
  const onExit = (reason: unknown): void => {
    if (!child.killed) {
      crash = `${name} exited unexpectedly (${reason}); see ${name}.log`;
      note(crash);
    }
    resolve();
  };
  child.once('error', onExit).once('exit', (code, signal) => onExit(code ?? signal));
  return {
    [Symbol.asyncDispose]: async () => {
      // After SIGTERM, helm-controller would wait for a running upgrade.
      child.kill('SIGKILL');
      await exited;
      if (crash !== undefined) {
        throw new Error(crash);
      }
    },
  };
}
