/** Reads one cluster and all related objects once. */

import { EVENT } from '../../adapters/controller-runtime/events/build-event-object.ts';
import { failureText } from '../../adapters/kube/api-call-outcome.ts';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { readPodLog } from '../../adapters/kube/pod-log.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { ETCD_BACKUP, ETCD_RESTORE } from '../../api/custom-resource-kinds.ts';
import { isRehearsal } from '../../api/validation/restore-rules.ts';
import { AGENT_CONTAINER } from '../../resources/agent-container.ts';
import { CLAIM, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { claimNameOf, everyPodNameOf } from '../../resources/object-names.ts';
import { readBackup } from '../../resources/read/parse-backup-resource.ts';
import { readClaim, readStatefulSet } from '../../resources/read/parse-kubernetes-objects.ts';
import { readRestore } from '../../resources/read/parse-restore-resource.ts';
import { readEvent } from '../../resources/read/read-event.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import { findClusterByName } from './find-clusters.ts';
import { findOperators } from './find-operators.ts';
import { listAll } from './list-all.ts';
import type { InspectedCluster, Observation, TimelineEntry } from './observed-cluster-state.ts';
import { readDecisions } from './parse-agent-log-decisions.ts';
import { probeMembers } from './probe-members.ts';
import { partsOf } from './read-pods.ts';

/** An agent logs little except changes of its decision. */
const LOG_LINES = 200;

/** @throws CtlError if `find` finds no cluster with this name */
export async function observeCluster(
  access: Access,
  name: string,
  signal: AbortSignal,
  find = findClusterByName,
): Promise<Observation> {
  const inspected = await find(access, name, signal);
  const { release } = inspected;
  const unseen =
    release?.agentsUnread === undefined ? [] : [`the status of the agents: ${release.agentsUnread}`];
  const list = async (type: ResourceType, labelSelector?: string): Promise<readonly LiveObject[]> => {
    const listed = await listAll(access.api, type, { namespace: access.namespace, labelSelector }, signal);
    if (listed.kind !== 'done') {
      unseen.push(`${type.plural}: ${failureText(listed)}`);
      return [];
    }
    return listed.value;
  };
  const [set, claims, events, backups, restores, operators] = await Promise.all([
    access.api.read(STATEFUL_SET, { namespace: access.namespace, name }, signal),
    list(CLAIM, `${CLUSTER_LABEL}=${name}`),
    list(EVENT),
    release ? [] : list(ETCD_BACKUP),
    release ? [] : list(ETCD_RESTORE),
    release ? [] : findOperators(access.api, signal),
  ]);
  const own = {
    backups: backups.map(readBackup).filter(({ spec }) => spec.clusterName === name),
    restores: restores.map(readRestore).filter(({ spec }) => spec.clusterName === name && !isRehearsal(spec)),
  };
  const [decisions, probes] = await Promise.all([
    decisionsOf(access, inspected, unseen, signal),
    release ? {} : probeMembers(access, inspected.pods ?? [], signal),
  ]);

  const subjects = subjectsOf(name, [...own.backups, ...own.restores, ...(release?.jobs ?? [])]);
  return {
    ...inspected,
    ...own,
    atMs: Date.now(),
    replicas: set.kind === 'done' ? readStatefulSet(set.value)?.replicas : undefined,
    claims: claims.flatMap((claim) => readClaim(claim, partsOf(name)) ?? []),
    recentEvents: [...decisions, ...events.flatMap((event) => timelineEntryOf(event, subjects))].toSorted(
      (a, b) => a.atMs - b.atMs,
    ),
    operators,
    probes,
    unseen,
  };
}

async function decisionsOf(
  { transport, namespace }: Access,
  { pods = [] }: InspectedCluster,
  unseen: string[],
  signal: AbortSignal,
): Promise<readonly TimelineEntry[]> {
  const logs = await Promise.all(
    pods.map(async ({ name: pod }) => {
      const query = { namespace, pod, container: AGENT_CONTAINER, lines: LOG_LINES };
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

function timelineEntryOf(event: LiveObject, subjects: ReadonlySet<string>): readonly TimelineEntry[] {
  const parsed = readEvent(event);
  if (parsed === undefined || !subjects.has(parsed.about.name)) {
    return [];
  }
  const { atMs, by, reason, message, isWarning, about } = parsed;
  return [{ atMs, by, reason, message, isWarning, subject: about.name }];
}
