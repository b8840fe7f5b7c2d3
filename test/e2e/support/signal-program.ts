/**
 * Runs in a privileged Pod in the node's PID namespace. Sends a signal to the main process of a container, which it
 * finds by the container ID in the cgroup. The program can import only Node.js modules.
 */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';

const container = process.env['CONTAINER_ID'] ?? '';
const signal = process.env['SIGNAL'] ?? 'SIGKILL';

const pids = readdirSync('/proc').filter((name) => /^[0-9]+$/.test(name) && isFirstOfContainer(name));
const [pid] = pids;
if (container === '' || pid === undefined || pids.length > 1) {
  finish(`found ${pids.length} main processes of container "${container}"`, 1);
} else {
  process.kill(Number(pid), signal);
  finish(JSON.stringify({ pid: Number(pid), at: new Date().toISOString() }), 0);
}

/** Returns whether the process is in the container's cgroup and has PID 1 in its innermost PID namespace. */
function isFirstOfContainer(pid: string): boolean {
  const cgroup = read(`/proc/${pid}/cgroup`);
  const ids = /^NSpid:\s+(.*)$/m.exec(read(`/proc/${pid}/status`))?.[1]?.split(/\s+/) ?? [];
  return cgroup.includes(container) && ids.at(-1) === '1';
}

/** Returns an empty string if the file cannot be read, because a process can exit at any time. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

/** Writes the termination message, which the kubelet copies into the Pod status. */
function finish(message: string, code: number): void {
  writeFileSync('/dev/termination-log', message);
  process.exitCode = code;
}
