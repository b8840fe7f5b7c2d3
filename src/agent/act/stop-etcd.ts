/** Stops the etcd of this Pod through the process namespace that the Pod's containers share. */
import { readdir, readFile, stat } from 'node:fs/promises';

/**
 * Kills the process that reads its configuration from `gate`. The kubelet then restarts the container, and etcd waits
 * at the gate. etcd loses no data on SIGKILL, whereas SIGTERM makes it wait for peers that are also stopping.
 * @throws Error if the process is not visible or the agent is not permitted to signal it
 */
export async function stopEtcd(gate: string): Promise<void> {
  const own = await stat(gate);
  for (const pid of (await readdir('/proc')).filter((name) => /^\d+$/.test(name))) {
    const args = await readFile(`/proc/${pid}/cmdline`, 'utf8').catch(() => '');
    if (!args.split('\0').includes(`--config-file=${gate}`)) {
      continue;
    }
    // With hostPID, other Pods use the same path for a different pipe.
    const theirs = await stat(`/proc/${pid}/root${gate}`).catch(() => undefined);
    if (theirs?.dev === own.dev && theirs.ino === own.ino) {
      process.kill(Number(pid), 'SIGKILL');
      return;
    }
  }
  throw new Error(
    'the etcd process is not visible to the agent, so the agent cannot stop etcd; the containers must share a process namespace and run as the same user',
  );
}
