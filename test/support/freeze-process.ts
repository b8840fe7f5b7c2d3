import { readdirSync, readFileSync } from 'node:fs';

/** The kernel stops a thread only when it is next scheduled, which can take a while on a busy machine. */
const STOP_MS_MAX = 5_000;
const POLL_MS = 1;
/** The thread states stopped, zombie and dead. */
const STOPPED_STATES = ['T', 'Z', 'X'];

/** Sends SIGSTOP, and returns when all threads have stopped. Until then, the process can still respond. */
export function freezeProcess(pid: number): void {
  process.kill(pid, 'SIGSTOP');
  awaitFrozen(pid);
}

/** Waits until all threads have stopped, for callers that have already sent SIGSTOP. */
export function awaitFrozen(pid: number): void {
  const deadline = performance.now() + STOP_MS_MAX;
  while (!threadStatesOf(pid).every((state) => STOPPED_STATES.includes(state))) {
    if (performance.now() > deadline) {
      throw new Error(`process ${pid} still runs ${STOP_MS_MAX} ms after SIGSTOP`);
    }
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, POLL_MS);
  }
}

function threadStatesOf(pid: number): readonly string[] {
  try {
    return readdirSync(`/proc/${pid}/task`).map((thread) => {
      // The format is `PID (NAME) STATE …`, and the name can contain any character.
      const stat = readFileSync(`/proc/${pid}/task/${thread}/stat`, 'utf8');
      return stat.charAt(stat.lastIndexOf(')') + 2);
    });
  } catch {
    // A thread has exited in the meantime. If the entire process has exited, this call throws.
    process.kill(pid, 0);
    return ['R'];
  }
}
