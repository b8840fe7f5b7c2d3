/**
 * The task behind `kubectl etcd usage`, which runs it with `kubectl exec` in a temporary Pod. The values never leave that
 * Pod, and the key names reach no log.
 */

import { mkdtempDisposable, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import * as v from 'valibot';
import { membersSchema } from '../../resources/backup/backup-job-config.ts';
import { WORK_PATH } from '../../resources/restore/restore-job-config.ts';
import { observeStream } from '../../runtime/byte-stream.ts';
import type { Logger } from '../../runtime/logger.ts';
import { findMember, NoMemberError } from '../backup/query-snapshot-candidates.ts';
import { type ClusterAccess, connectToEtcdCluster } from '../job-runtime/connect-to-etcd-cluster.ts';
import type { JobEnvironment } from '../job-runtime/status-writer.ts';
import { measureUsage, percentReporter } from './measure-usage.ts';
import { USAGE_CONFIG_VARIABLE, type UsageOptions, type UsageReport } from './usage-report.ts';

const configSchema = v.object({
  cluster: v.string(),
  namespace: v.string(),
  members: membersSchema,
  depth: v.number(),
  separator: v.number(),
});

export type UsageJobConfig = v.InferOutput<typeof configSchema>;

export async function runUsage(
  environment: JobEnvironment,
  _logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = v.parse(configSchema, JSON.parse(environment[USAGE_CONFIG_VARIABLE] ?? ''));
  const { cluster: name, namespace, members } = config;
  const send = (message: object): Promise<unknown> =>
    new Promise((resolve) => process.stdout.write(`${JSON.stringify(message)}\n`, resolve));

  using cluster = await connectToEtcdCluster({ cluster: { name }, backup: { namespace }, members });
  const onProgress = (progress: string): void => void send({ progress });
  // In the etcd chart, the work volume can outlive this Pod.
  await using folder = await mkdtempDisposable(join(WORK_PATH, 'usage-'));
  const report = await measureCluster(cluster, join(folder.path, 'snapshot.db'), config, onProgress, signal);
  await send({ report });
}

/** Saves the snapshot of a follower as `file`, and measures it. Both work while the alarm NOSPACE is raised. */
export async function measureCluster(
  cluster: Pick<ClusterAccess, 'members' | 'maintenance' | 'snapshots' | 'clientUrls'>,
  file: string,
  options: UsageOptions,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<UsageReport> {
  const { member, clientUrl, status } = await findMember(cluster, cluster.clientUrls, signal);
  const snapshot = await cluster.snapshots.snapshot(clientUrl, signal);
  if (snapshot.kind === 'unknown') {
    throw new NoMemberError(`failed to get a snapshot from ${member.name}: ${snapshot.why}`);
  }

  const onReceived = percentReporter(`Reading a snapshot of ${member.name}`, status.dbSizeBytes, onProgress);
  const bytes = observeStream(snapshot.value.bytes, ({ length }) => onReceived(length));
  await writeFile(file, bytes, { signal, mode: 0o600 });
  return { member: member.name, ...(await measureUsage(file, options, onProgress, signal)) };
}
