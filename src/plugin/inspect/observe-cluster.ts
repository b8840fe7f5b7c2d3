/** Reads one cluster and all related objects once. */

import * as v from 'valibot';
import { EVENT } from '../../adapters/controller-runtime/events/build-event-object.ts';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type {
  KubeEvent,
  KubeObject,
  LiveObject,
  StorageClass,
} from '../../adapters/kube/kubernetes-models.ts';
import { readPodLog } from '../../adapters/kube/pod-log.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { ETCD_BACKUP, ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { isRehearsal } from '../../api/validation/restore-rules.ts';
import { withNodeFacts } from '../../cluster/members/member-nodes.ts';
import { AGENT_CONTAINER } from '../../resources/agent-container.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { CLAIM, NETWORK_POLICY, NODE, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { claimNameOf, everyPodNameOf } from '../../resources/object-names.ts';
import { readNode } from '../../resources/read/node-placement.ts';
import type { ObservedClaim } from '../../resources/read/observed-cluster.ts';
import { readBackup } from '../../resources/read/parse-backup-resource.ts';
import { readClaim, readStatefulSet } from '../../resources/read/parse-kubernetes-objects.ts';
import { readRestore } from '../../resources/read/parse-restore-resource.ts';
import { readEvent } from '../../resources/read/read-event.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { CommandContext } from '../checked-api.ts';
import { listAll, tryList, tryReadLog } from '../checked-api.ts';
import { findClusterByName } from './find-clusters.ts';
import { findOperators } from './find-operators.ts';
import type {
  EtcdLogWarning,
  Examination,
  InspectedCluster,
  InspectedStorageClass,
  Observation,
  TimelineEntry,
} from './observed-cluster-state.ts';
import { partsOf } from './parse-cluster-and-pods.ts';
import { probeMembers } from './query-agents.ts';

/** An agent logs little except changes of its decision. */
const AGENT_LOG_LINES = 200;

/** @throws PluginError if `find` finds no cluster with this name */
export async function observeCluster(
  context: CommandContext,
  name: string,
  find = findClusterByName,
): Promise<Observation> {
  const { signal } = context;
  const inspected = await find(context, name);
  const { release } = inspected;
  const unseen =
    release?.agentsUnread === undefined ? [] : [`the status of the agents: ${release.agentsUnread}`];

  const list = async <T extends KubeObject>(
    type: ResourceType<T>,
    labelSelector?: string,
  ): Promise<readonly LiveObject<T>[]> => {
    const listed = await listAll(context.api, type, { namespace: context.namespace, labelSelector }, signal);
    if (listed.kind !== 'done') {
      unseen.push(`${type.plural}: ${failureText(listed)}`);
      return [];
    }
    return listed.value;
  };

  const [set, claims, events, backups, restores, operators] = await Promise.all([
    context.api.read(STATEFUL_SET, { namespace: context.namespace, name }, signal),
    list(CLAIM, `${CLUSTER_LABEL}=${name}`),
    list(EVENT),
    release ? [] : list(ETCD_BACKUP),
    release ? [] : list(ETCD_RESTORE),
    release ? [] : findOperators(context.api, signal),
  ]);

  const own = {
    backups: backups.map(readBackup).filter(({ spec }) => spec.clusterName === name),
    restores: restores.map(readRestore).filter(({ spec }) => spec.clusterName === name && !isRehearsal(spec)),
  };
  const [decisions, probes] = await Promise.all([
    decisionsOf(context, inspected, unseen),
    release ? {} : probeMembers(context, inspected.pods ?? []),
  ]);
  const subjects = subjectsOf(name, [...own.backups, ...own.restores, ...(release?.jobs ?? [])]);

  return {
    ...inspected,
    ...own,
    ...(await observeNodes(
      context,
      inspected,
      claims.flatMap((claim) => readClaim(claim, partsOf(name)) ?? []),
    )),
    memberLabels: set.kind === 'done' ? set.value.spec?.template.metadata?.labels : undefined,
    atMs: Date.now(),
    replicas: set.kind === 'done' ? readStatefulSet(set.value)?.replicas : undefined,
    recentEvents: [...decisions, ...events.flatMap((event) => timelineEntryOf(event, subjects))].toSorted(
      (a, b) => a.atMs - b.atMs,
    ),
    operators,
    probes,
    unseen,
  };
}

/** A large Kubernetes cluster has many Nodes, so they are read only if a member is not ready, or shares its node. */
async function observeNodes(
  context: CommandContext,
  { pods }: InspectedCluster,
  claims: readonly ObservedClaim[],
): Promise<Pick<Observation, 'pods' | 'claims' | 'nodes'>> {
  const isShared = new Set(pods?.map(({ nodeName }) => nodeName)).size < (pods?.length ?? 0);
  const nodes = isShared || pods?.some(({ ready }) => !ready) ? await listNodes(context) : undefined;
  return {
    claims,
    nodes,
    pods: pods && (await withNodeFacts(context.api, { pods, claims }, nodes, context.signal)),
  };
}

async function listNodes(context: CommandContext): Promise<Observation['nodes']> {
  return (await tryList(context, NODE, {}))?.map(readNode);
}

async function decisionsOf(
  { transport, namespace, signal }: CommandContext,
  { pods = [] }: InspectedCluster,
  unseen: string[],
): Promise<readonly TimelineEntry[]> {
  const logs = await Promise.all(
    pods.map(async ({ name: pod }) => {
      const query = { namespace, pod, container: AGENT_CONTAINER, lines: AGENT_LOG_LINES };
      const log = await readPodLog(transport, query, signal);
      if (log.kind === 'done') {
        return readDecisions(pod, log.value);
      }
      // Report only a missing permission. An agent that has not started has no log, which is not an error.
      if (log.kind === 'refused' && log.status === 403) {
        unseen.push(`the agent log of ${pod}: ${failureText(log)}`);
      }
      return [];
    }),
  );
  return logs.flat();
}

/** Returns the names of all objects whose Events concern this cluster. */
function subjectsOf(name: string, others: readonly { readonly name: string }[]): ReadonlySet<string> {
  const pods = everyPodNameOf(name);
  const claims = pods.map((_, ordinal) => claimNameOf(name, ordinal));
  return new Set([name, ...pods, ...claims, ...others.map((each) => each.name)]);
}

function timelineEntryOf(event: KubeEvent, subjects: ReadonlySet<string>): readonly TimelineEntry[] {
  const { about, ...entry } = readEvent(event);
  return subjects.has(about.name) ? [{ ...entry, subject: about.name }] : [];
}

/** pino's numeric level for warnings. */
const WARNING = 40;

const agentLineSchema = v.object({
  time: v.string(),
  level: v.number(),
  reason: v.optional(v.string()),
  decision: v.optional(v.string()),
  msg: v.string(),
});

/** Returns the decisions and warnings in an agent's log. An agent logs a decision only when the decision changes. */
export function readDecisions(pod: string, log: string): readonly TimelineEntry[] {
  return log.split('\n').flatMap((line) => {
    const parsed = v.safeParse(agentLineSchema, parseJson(line));
    if (!parsed.success || (parsed.output.decision === undefined && parsed.output.level < WARNING)) {
      return [];
    }
    const { time, level, reason, msg: message } = parsed.output;
    return {
      atMs: Date.parse(time),
      by: 'agent',
      subject: pod,
      reason: reason ?? 'Warning',
      message,
      isWarning: level >= WARNING,
    };
  });
}

const STORAGE_CLASS: ResourceType<StorageClass> = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  plural: 'storageclasses',
};

/** A busy etcd logs a few lines per second. */
const ETCD_LOG_LINES = 500;

/** @throws PluginError in the same cases as `observeCluster` */
export async function examineCluster(context: CommandContext, name: string): Promise<Examination> {
  const [observation, classes, policies] = await Promise.all([
    observeCluster(context, name),
    tryList(context, STORAGE_CLASS, {}),
    tryList(context, NETWORK_POLICY, { namespace: context.namespace }),
  ]);
  const logs = await Promise.all(
    (observation.pods ?? []).map(async ({ name: pod }) => ({
      pod,
      log: await tryReadLog(context, pod, ETCD_CONTAINER, ETCD_LOG_LINES),
    })),
  );
  return {
    ...observation,
    nodes: observation.nodes ?? (await listNodes(context)),
    complaints: logs.flatMap(({ pod, log }) => readEtcdLogWarnings(pod, log)),
    unreadLogs: logs.filter(({ log }) => log === '').map(({ pod }) => pod),
    storageClasses: classes?.map(readClass),
    policies,
  };
}

const etcdLineSchema = v.object({
  level: v.picklist(['warn', 'error', 'fatal']),
  ts: v.string(),
  msg: v.string(),
  error: v.optional(v.string(), ''),
});

/** Returns the warnings and errors in an etcd log. Other fields of a line are dropped, because some contain keys. */
export function readEtcdLogWarnings(member: string, log: string): readonly EtcdLogWarning[] {
  return log.split('\n').flatMap((line) => {
    const parsed = v.safeParse(etcdLineSchema, parseJson(line));
    return parsed.success
      ? { member, atMs: Date.parse(parsed.output.ts), message: parsed.output.msg, error: parsed.output.error }
      : [];
  });
}

const DEFAULT_CLASS = 'storageclass.kubernetes.io/is-default-class';

function readClass({ metadata, allowVolumeExpansion }: StorageClass): InspectedStorageClass {
  return {
    name: metadata.name,
    isDefault: metadata.annotations?.[DEFAULT_CLASS] === 'true',
    canGrow: allowVolumeExpansion === true,
  };
}
