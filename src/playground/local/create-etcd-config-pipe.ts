import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';

/** mkfifo(1) takes a few milliseconds. A machine that cannot run it within this time cannot run etcd either. */
const MKFIFO_TIMEOUT_MS = 10_000;

/**
 * Creates the gate, the named pipe that etcd reads as its configuration file, unless it exists. The gate must exist
 * before etcd first starts, or etcd exits immediately. This runs mkfifo(1) because Node has no mkfifo(3).
 * @throws if the pipe cannot be created
 */
export function makeGate(path: string): void {
  if (!existsSync(path)) {
    execFileSync('mkfifo', ['-m', '600', path], { timeout: MKFIFO_TIMEOUT_MS, stdio: 'pipe' });
  }
}
