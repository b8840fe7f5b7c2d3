/** Ensures that a state directory has only one supervisor. The file `supervisor.json` identifies its process. */
import { linkSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import * as v from 'valibot';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { identityOf, isAlive, type ProcessIdentity } from './process-identity.ts';

const lockSchema = v.object({ pid: v.number(), startTicks: v.number() });

/** Returns the supervisor that `lockFile` identifies, or undefined if no supervisor is running. */
export function runningSupervisor(lockFile: string): ProcessIdentity | undefined {
  const text = readOrEmpty(lockFile);
  const parsed = v.safeParse(v.pipe(v.string(), v.parseJson(), lockSchema), text);
  return parsed.success && isAlive(parsed.output) ? parsed.output : undefined;
}

/**
 * Makes this process the supervisor of `folder`, and returns its identity. It takes over a lock that is unreadable or
 * whose process has exited.
 * @throws LocalClusterError `CLUSTER_RUNNING`
 */
export function takeSupervisorLock(lockFile: string, folder: string): ProcessIdentity {
  const self = identityOf(process.pid);
  if (self === undefined) {
    throw new LocalClusterError(
      'STATE_UNREADABLE',
      'cannot find this process in /proc; a local cluster requires Linux with /proc mounted',
    );
  }
  const text = `${JSON.stringify(self)}\n`;
  if (createAtomically(lockFile, text)) {
    return self;
  }
  const other = runningSupervisor(lockFile);
  if (other === undefined) {
    rmSync(lockFile, { force: true });
    if (createAtomically(lockFile, text)) {
      return self;
    }
  }
  const pid = (other ?? runningSupervisor(lockFile))?.pid ?? 'unknown';
  throw new LocalClusterError(
    'CLUSTER_RUNNING',
    `a cluster is already running in ${folder} (process ${pid}); run \`quorate down\` first, or use another state directory`,
  );
}

export function releaseSupervisorLock(lockFile: string): void {
  rmSync(lockFile, { force: true });
}

/** Creates the file and its content atomically. Returns false if the file already exists. */
function createAtomically(path: string, text: string): boolean {
  const temporary = `${path}.${process.pid}`;
  try {
    writeFileSync(temporary, text, { mode: 0o600 });
    linkSync(temporary, path);
    return true;
  } catch (error) {
    if (errorCode(error) === 'EEXIST') {
      return false;
    }
    throw new LocalClusterError('STATE_UNWRITABLE', `cannot write ${path} (${errorText(error)})`, error);
  } finally {
    rmSync(temporary, { force: true });
  }
}

function readOrEmpty(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}
