import { realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';

/**
 * What Node runs now: the bundle, or `src/playground/main.ts` of a checkout. A supervisor is started from it,
 * whatever its working directory is.
 *
 * @throws Error when Node runs no file, as with `node -e`
 */
export function thisProgram(): string {
  const entry = process.argv[1];
  if (entry === undefined) {
    throw new Error('Node runs no file that supervisors and agents could be started from');
  }
  return realpathSync(entry);
}

/**
 * What agents are started from: the product's own program, as it is in the image.
 *
 * @throws as `thisProgram`
 */
export function agentProgram(): string {
  const here = thisProgram();
  return here.endsWith('.ts') ? join(dirname(here), '..', 'main.ts') : join(dirname(here), 'quorate.cjs');
}
