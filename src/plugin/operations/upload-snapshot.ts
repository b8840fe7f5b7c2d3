/** Uploads a local snapshot to the Pod of a restore, through `kubectl exec`. */

import { spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { createReadStream } from 'node:fs';
import { stat } from 'node:fs/promises';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { POD } from '../../adapters/kube/resource-type.ts';
import { ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import type { RestoreUpload } from '../../api/types/etcd-restore.ts';
import { JOB_NODE_FLAGS } from '../../resources/backup/job-pod.ts';
import { BACKUP_PROGRAM, IMAGE_NODE } from '../../resources/container-paths.ts';
import { isFinished, readRestore } from '../../resources/read/parse-restore-resource.ts';
import { restoreJobNameOf } from '../../resources/restore/restore-job.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import { createProgressLine } from '../../runtime/terminal/progress-line.ts';
import type { CommandContext } from '../checked-api.ts';
import { tryList } from '../checked-api.ts';
import { kubectlFlags, kubectlMissingError } from '../kubectl.ts';
import { PluginError } from '../plugin-error.ts';
import { followObject } from './follow-progress.ts';

/** A restore Job has as many attempts. */
const ATTEMPTS_MAX = 7;
const POLL_MS = 1_000;
/** Progress is shown in steps of this many percent, so that a log gets few lines. */
const PERCENT_STEP = 5;

/** @throws PluginError FILE_UNUSABLE */
export async function identifyFile(path: string, signal: AbortSignal): Promise<RestoreUpload> {
  const hash = createHash('sha256');
  try {
    const stats = await stat(path);
    if (!stats.isFile() || stats.size === 0) {
      throw new Error('it must be a regular file that is not empty');
    }
    await pipeline(createReadStream(path), hash, { signal });
    return { sha256: hash.digest('hex'), bytes: stats.size };
  } catch (error) {
    throw new PluginError('FILE_UNUSABLE', `cannot read ${path}: ${errorText(error)}.`);
  }
}

/**
 * Uploads the file to each Pod of the restore's Job, because an evicted Pod loses the file. Resolves once the restore no
 * longer needs the file.
 */
export async function uploadSnapshot(context: CommandContext, name: string, path: string): Promise<void> {
  const line = createProgressLine(process.stderr);
  const uploaded = new Set<string>();
  const failures: string[] = [];

  try {
    while (failures.length < ATTEMPTS_MAX) {
      const restore = await followObject(context, { type: ETCD_RESTORE, name, read: readRestore });
      if (isFinished(restore) || restore.status.state === 'Joining') {
        return;
      }

      const pod = await findRunningPod(context, name);
      if (pod === undefined || uploaded.has(pod)) {
        const { phase = 'Pending', conditions: [ready] = [] } = restore.status;
        line.show(`${phase}: ${ready?.message ?? 'waiting for the operator'}`);
      } else {
        const failure = await send(context, pod, path, line.show);
        if (failure === undefined) {
          uploaded.add(pod);
        } else {
          failures.push(failure);
        }
      }
      await pause(POLL_MS, context.signal);
    }
  } finally {
    line.end();
  }

  throw new PluginError(
    'UPLOAD_FAILED',
    `the upload failed ${ATTEMPTS_MAX} times: ${failures.at(-1)}. Nothing was restored. Delete EtcdRestore ${name}, and try again.`,
  );
}

async function findRunningPod(context: CommandContext, restore: string): Promise<string | undefined> {
  const scope = { namespace: context.namespace, labelSelector: `job-name=${restoreJobNameOf(restore)}` };
  const pods = (await tryList(context, POD, scope)) ?? [];
  return pods.find((pod) => pod.status?.phase === 'Running' && pod.metadata.deletionTimestamp === undefined)
    ?.metadata.name;
}

/** Returns why the upload failed, or undefined if the Pod has verified the file. */
async function send(
  context: CommandContext,
  pod: string,
  path: string,
  show: (text: string) => void,
): Promise<string | undefined> {
  const { size } = await stat(path);
  const program = [IMAGE_NODE, ...JOB_NODE_FLAGS, BACKUP_PROGRAM, 'receive'];
  const args = [...kubectlFlags(context), 'exec', '-i', pod, '-c', 'restore', '--', ...program];
  const child = spawn('kubectl', args, { signal: context.signal });

  async function* withProgress(): AsyncGenerator<Buffer> {
    let sent = 0;
    for await (const chunk of createReadStream(path) as AsyncIterable<Buffer>) {
      yield chunk;
      sent += chunk.length;
      show(
        `Uploading ${path}: ${Math.floor((sent / size) * (100 / PERCENT_STEP)) * PERCENT_STEP}% of ${Math.ceil(size / 2 ** 20)} MiB`,
      );
    }
  }

  const [[code], ...output] = await Promise.all([
    once(child, 'close').catch((error: unknown) => {
      throw context.signal.aborted ? error : kubectlMissingError();
    }),
    text(child.stdout),
    text(child.stderr),
    // If kubectl exits early, its output says why.
    pipeline(withProgress(), child.stdin).then(
      () => '',
      () => '',
    ),
  ]);
  return code === 0 ? undefined : output.join(' ').trim().replaceAll(/\s+/g, ' ');
}
