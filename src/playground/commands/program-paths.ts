import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * Returns the absolute path of the running script: the bundle, or `scripts/playground-main.ts` in a checkout. The
 * supervisor is started from this path, in any working directory.
 * @throws Error if Node is not running a file, as with `node -e`
 */
export function thisProgram(): string {
  const entry = process.argv[1];
  if (entry === undefined) {
    throw new Error('cannot start the supervisor or agents, because Node is not running a script file');
  }
  return realpathSync(entry);
}

/**
 * Returns the script that runs the agents, which is the same program as in the container image.
 * @throws the same error as `thisProgram`
 */
export function agentProgram(): string {
  const here = thisProgram();
  return here.endsWith('.ts')
    ? join(dirname(here), '..', 'src', 'main.ts')
    : join(dirname(here), 'quorate.cjs');
}
