/** Measures the usage of a cluster in a temporary Pod, or of a local snapshot file. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { createInterface } from 'node:readline';
import { text } from 'node:stream/consumers';
import * as v from 'valibot';
import { POD } from '../../adapters/kube/resource-type.ts';
import { measureUsage } from '../../jobs/usage/measure-usage.ts';
import type { UsageJobConfig } from '../../jobs/usage/run-usage.ts';
import {
  USAGE_CONFIG_VARIABLE,
  type UsageOptions,
  type UsageReport,
  usageMessageSchema,
} from '../../jobs/usage/usage-report.ts';
import { AGENT_CONTAINER } from '../../resources/agent-container.ts';
import { membersOf } from '../../resources/backup/backup-job.ts';
import { JOB_NODE_FLAGS, jsonVariable } from '../../resources/backup/job-pod.ts';
import { BACKUP_PROGRAM, IMAGE_NODE } from '../../resources/container-paths.ts';
import { errorText } from '../../runtime/error-text.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { type CommandContext, checkedApi, requirePermission } from '../checked-api.ts';
import type { InspectedCluster } from '../inspect/observed-cluster-state.ts';
import { kubectlFlags, kubectlMissingError, POD_EXEC } from '../kubectl.ts';
import { PluginError } from '../plugin-error.ts';
import { chooseRunningMember, openTemporaryPod } from './temporary-pod.ts';

type OnProgress = (text: string) => void;

export function readUsageOfFile(
  file: string,
  options: UsageOptions,
  onProgress: OnProgress,
  signal: AbortSignal,
): Promise<UsageReport> {
  return measureUsage(file, options, onProgress, signal).catch((error: unknown) => {
    throw new PluginError(
      'FILE_UNUSABLE',
      `cannot read ${file}: ${errorText(error)}. Specify a file from \`etcdctl snapshot save\` that is neither compressed nor encrypted.`,
    );
  });
}

export async function readUsageOfCluster(
  context: CommandContext,
  inspected: InspectedCluster,
  options: UsageOptions,
  onProgress: OnProgress,
): Promise<UsageReport> {
  const { namespace } = context;
  const { name: cluster } = inspected.cluster.metadata;
  const member = chooseRunningMember(inspected);
  await requirePermission(context, 'create', POD_EXEC);

  // The agent of a running member shows how the members are reached, whatever the spec or the values say now.
  const { spec } = (await checkedApi(context).find(POD, { namespace, name: member.name })) ?? {};
  const agent = [...(spec?.initContainers ?? []), ...(spec?.containers ?? [])].find(
    ({ name }) => name === AGENT_CONTAINER,
  );
  const settingOf = (variable: string): string =>
    agent?.env?.find(({ name }) => name === variable)?.value ?? '';
  const members = {
    ...membersOf({ name: cluster, tls: member.tls }, { clusterDomain: settingOf('QUORATE_CLUSTER_DOMAIN') }),
    service: settingOf('QUORATE_SERVICE'),
    clientPort: Number(settingOf('QUORATE_CLIENT_PORT')),
  };
  const config: UsageJobConfig = { cluster, namespace, members, ...options };

  onProgress('Starting a temporary Pod');
  await using pod = await openTemporaryPod(context, inspected, member, {
    task: 'usage',
    image: agent?.image,
    command: [IMAGE_NODE, '--eval', 'setInterval(() => {}, 1e9)'],
    env: [jsonVariable(USAGE_CONFIG_VARIABLE, config)],
  });
  return await runTask(context, pod.exec, onProgress);
}

const logLineSchema = v.object({ msg: v.string() });

async function runTask(
  context: CommandContext,
  exec: readonly string[],
  onProgress: OnProgress,
): Promise<UsageReport> {
  const args = [...kubectlFlags(context), ...exec, IMAGE_NODE, ...JOB_NODE_FLAGS, BACKUP_PROGRAM, 'usage'];
  const child = spawn('kubectl', args, { signal: context.signal, stdio: ['ignore', 'pipe', 'pipe'] });

  let report: UsageReport | undefined;
  let logged: string | undefined;
  createInterface({ input: child.stdout }).on('line', (line) => {
    const message = parseJson(line);
    if (v.is(logLineSchema, message)) {
      logged = message.msg;
    } else if (v.is(usageMessageSchema, message) && 'report' in message) {
      report = message.report;
    } else if (v.is(usageMessageSchema, message) && 'progress' in message) {
      onProgress(message.progress);
    }
  });
  const [stderr] = await Promise.all([
    text(child.stderr),
    once(child, 'close').catch((error: unknown) => {
      throw context.signal.aborted ? error : kubectlMissingError();
    }),
  ]);

  if (report !== undefined) {
    return report;
  }
  // An image without this task takes it for a backup, and fails to parse a config that it did not get.
  const why = /parseBackupJobConfig|end of JSON input/.test(logged ?? '')
    ? 'the image of the agents is older than this plugin. Upgrade quorate, or save a snapshot and use --file'
    : (logged ?? stderr.trim().replaceAll(/\s+/g, ' '));
  throw new PluginError('ETCDCTL_FAILED', `failed to read a snapshot: ${why}.`);
}
