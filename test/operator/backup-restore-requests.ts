/** Records the API requests that the backup and restore controllers make. */

import { once } from 'node:events';
import { setImmediate } from 'node:timers/promises';
import type { ApiRequest, ApiResponse, ApiTransport } from '../../src/adapters/kube/api-transport.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { RESTORE_ANNOTATION, RESTORE_FINALIZER } from '../../src/api/annotations.ts';
import { formatRestoreRecord, RESTORES_KEY } from '../../src/model/restore-progress-record.ts';
import { clusterToBackUp } from '../../src/operator/backup/cluster-to-back-up.ts';
import { createBackupController } from '../../src/operator/backup/controller.ts';
import { ensureSafetyBackup } from '../../src/operator/backup/ensure-safety-backup.ts';
import { observeCluster } from '../../src/operator/cluster/observe/observe-cluster.ts';
import { UncachedWrites } from '../../src/operator/cluster/observe/track-uncached-writes.ts';
import { createRestoreController } from '../../src/operator/restore/controller.ts';
import { CONFIG_MAP } from '../../src/resources/kubernetes-resource-kinds.ts';
import { createLogger } from '../../src/runtime/logger.ts';
import { someSettings } from '../resources/resolved-spec-fixture.ts';
import { anAgentStatus } from '../support/agent-status-fixture.ts';
import type { AnyLiveObject } from '../support/any-object.ts';
import { aManualClock } from '../support/manual-clock.ts';
import { CLUSTER } from '../support/member-view-fixture.ts';
import { aRow } from '../support/observed-objects-fixture.ts';
import type { RecordedRequest } from '../support/recording-transport.ts';
import { resourceInPath } from '../support/resource-in-path.ts';
import { aClusterObjectSet, type ClusterObjectSet, viewsOf } from './cluster-objects-fixture.ts';

const NOW_MS = Date.parse('2026-01-02T03:14:05Z');
const NAMESPACE = 'shop';
const OWNER = { apiVersion: 'etcd.etcd.io/v1alpha1', kind: 'EtcdBackup', name: 'one', uid: 'one' };
const LOCAL = { clusterName: 'demo', storageType: 'Local', local: { claimName: 'backups' } };
const COMPLETE = {
  phase: 'Completed',
  completionTime: '2026-01-01T00:00:00Z',
  storagePath: '/shop/demo/a.db',
};
const GOOD = { spec: LOCAL, status: COMPLETE };
const REPLACE = { clusterName: 'demo', backupName: 'one', restoreType: 'Replace' };
const REHEARSAL = { clusterName: 'demo', backupName: 'one', dryRun: true };

type Situation = {
  readonly world?: ClusterObjectSet;
  readonly etcdbackups?: object;
  readonly etcdrestores?: object;
  readonly hasJob?: true;
  /** Whether the schedule has child objects that it no longer needs. */
  readonly hasMore?: true;
  /** Whether the rehearsal has two finished runs. */
  readonly hasRuns?: true;
};

const AT = new Date(NOW_MS).toISOString();
const RUNNING_RECORD = formatRestoreRecord({
  active: {
    name: 'one',
    uid: 'one',
    specDigest: '',
    kind: 'Replace',
    state: 'Preparing',
    startedAt: AT,
    since: AT,
    revisionFloor: 0,
    offered: [],
    from: { clusterId: CLUSTER, generation: 1 },
  },
  history: [],
  revisionFloor: 0,
});

/** A cluster in which this restore is running. */
const restoring: ClusterObjectSet = {
  ...aClusterObjectSet(),
  children: aClusterObjectSet().children.map(([type, object]) =>
    type === CONFIG_MAP
      ? [type, { ...object, data: { ...(object['data'] as object), [RESTORES_KEY]: RUNNING_RECORD } }]
      : [type, object],
  ),
};

const withoutData = { ...aClusterObjectSet({ record: undefined, hasSet: false, pods: 0, claims: 0 }) };

/** Together, these situations trigger every kind of request. */
const SITUATIONS: readonly Situation[] = [
  { world: aClusterObjectSet(), etcdbackups: { spec: LOCAL } },
  { world: aClusterObjectSet(), etcdbackups: { spec: { ...LOCAL, schedule: '@daily' } }, hasMore: true },
  {
    world: aClusterObjectSet(),
    etcdbackups: { spec: { ...LOCAL, schedule: '@daily', continuous: {}, drill: { schedule: '@weekly' } } },
  },
  { world: aClusterObjectSet(), etcdbackups: { spec: { ...LOCAL, ttl: '1h' }, status: COMPLETE } },
  { etcdbackups: { spec: LOCAL } },
  { etcdbackups: { spec: { ...LOCAL, schedule: '@daily' } }, hasMore: true },
  { etcdbackups: GOOD, etcdrestores: { spec: { clusterName: 'demo', backupName: 'one' } } },
  {
    world: {
      ...withoutData,
      cluster: {
        ...withoutData.cluster,
        metadata: { ...withoutData.cluster.metadata, annotations: { [RESTORE_ANNOTATION]: 'one' } },
      },
    },
    etcdrestores: { spec: { clusterName: 'demo', backupName: 'one' }, status: { phase: 'Failed' } },
    hasJob: true,
  },
  { etcdbackups: GOOD, etcdrestores: { spec: REPLACE } },
  { world: aClusterObjectSet(), etcdbackups: GOOD, etcdrestores: { spec: REPLACE } },
  { world: restoring, etcdbackups: GOOD, etcdrestores: { spec: REPLACE } },
  { etcdrestores: { spec: { ...REHEARSAL, schedule: '@daily' } }, hasRuns: true },
];

/** Returns every request that a newly started operator makes in these situations. */
export async function recordBackupAndRestoreRequests(): Promise<readonly RecordedRequest[]> {
  const asked: RecordedRequest[] = [];
  for (const situation of SITUATIONS) {
    await recordRequests(situation, asked);
  }
  return asked;
}

async function recordRequests(situation: Situation, asked: RecordedRequest[]): Promise<void> {
  const api = createHttpObjectClient({ transport: answeringAs(situation, asked), fieldManager: 'quorate' });
  const clock = aManualClock(NOW_MS);
  const { world } = situation;
  const state = {
    uid: world?.cluster.metadata.uid ?? '',
    agents: {
      reportOf: (uid: string) => {
        const ordinal = Number(uid.at(-1));
        const status = {
          ...anAgentStatus({ ordinal }),
          canRestore: true,
          podUid: uid,
          members: [aRow(0), aRow(1), aRow(2)],
        };
        return { kind: 'heard', status, reportedAtMs: NOW_MS, reachable: true } as const;
      },
    },
    applied: { isAheadOf: () => false },
    uncachedWrites: new UncachedWrites(),
    warnings: { of: () => undefined },
  };
  const deps = { views: viewsOf(world === undefined ? [] : [world]), states: { get: () => state }, clock };
  const backupRequest = {
    namespace: NAMESPACE,
    cluster: 'demo',
    operationId: 'end-1',
    templateName: undefined,
    nowMs: NOW_MS,
  };
  const observe = (key: string) => observeCluster(deps, key);
  const settings = someSettings({ clusterDomain: 'cluster.local' });
  const stop = new AbortController();
  const options = {
    reader: api,
    writer: api,
    records: api,
    settings,
    namespaces: undefined,
    observe,
    schedules: { record: () => {}, forget: () => {} },
    clusterOf: (key: string) => clusterToBackUp(observe(key), settings),
    clock,
    random: () => 0.5,
    onNotification: () => {},
    onQueueNotification: () => {},
    signalAgent: async () => {},
  };
  const ended = Promise.all([
    createBackupController({
      ...options,
      childOf: () => (situation.hasMore && world === undefined ? { uid: 'one', mark: '1' } : undefined),
      events: { record: () => {} },
      logger: createLogger('silent', {}),
    }).run(stop.signal),
    createRestoreController(options).run(stop.signal),
  ]);
  await ensureSafetyBackup(options, backupRequest, stop.signal);
  // All fakes respond immediately, so after two ticks everything is listed and every object is reconciled.
  await setImmediate();
  await setImmediate();
  stop.abort();
  await ended;
}

function answeringAs(situation: Situation, asked: RecordedRequest[]): ApiTransport {
  return {
    exchange: async (request) => {
      const answer = answerTo(request, situation);
      asked.push({ ...request, status: answer.kind === 'answered' ? answer.status : 0 });
      return answer;
    },
    stream: async (request, signal) => {
      asked.push({ ...request, status: 200 });
      return { kind: 'streaming', chunks: idleStream(signal) };
    },
    close: async () => {},
  };
}

async function* idleStream(signal: AbortSignal): AsyncGenerator<Uint8Array, void, undefined> {
  if (!signal.aborted) {
    await once(signal, 'abort');
  }
  yield* [];
}

function answerTo({ method, path, body }: ApiRequest, situation: Situation): ApiResponse {
  const { resource, name } = resourceInPath(path);
  if (method === 'PUT') {
    // Nothing is stored here, so a successful write would be repeated indefinitely.
    return answered(503, {});
  }
  if (method !== 'GET') {
    const sent = body === undefined ? {} : JSON.parse(body);
    const metadata = { uid: 'made', resourceVersion: '8', ...sent.metadata };
    // An object that is sent with a UID already exists.
    const status = method === 'DELETE' || sent.metadata?.uid !== undefined ? 200 : 201;
    return answered(status, { ...sent, metadata });
  }
  const items = objectsOf(resource, situation);
  if (name === undefined) {
    return answered(200, { metadata: { resourceVersion: '8' }, items });
  }
  const found = resource === 'etcdbackups' ? items.find(({ metadata }) => metadata.name === name) : items[0];
  return found === undefined
    ? answered(404, { kind: 'Status', reason: 'NotFound', message: `${name} not found` })
    : answered(200, found);
}

function answered(status: number, body: object): ApiResponse {
  return { kind: 'answered', status, body: JSON.stringify(body) };
}

function objectsOf(resource: string, situation: Situation): readonly AnyLiveObject[] {
  const metadata = { name: 'one', namespace: NAMESPACE, uid: 'one', resourceVersion: '7', generation: 1 };
  switch (resource) {
    case 'etcdbackups':
    case 'etcdrestores': {
      const object = situation[resource];
      const finalizers = resource === 'etcdrestores' ? [RESTORE_FINALIZER] : [];
      const runs = (situation.hasRuns ? ['one-a', 'one-b'] : []).map((name) => ({
        metadata: {
          ...metadata,
          name,
          uid: name,
          creationTimestamp: AT,
          ownerReferences: [{ ...OWNER, kind: 'EtcdRestore' }],
        },
        spec: REHEARSAL,
        status: { phase: 'Completed' },
      }));
      return object === undefined ? [] : [{ metadata: { ...metadata, finalizers }, ...object }, ...runs];
    }
    case 'jobs':
      return situation.hasJob === undefined
        ? []
        : [
            {
              metadata: {
                ...metadata,
                labels: { 'etcd.etcd.io/cluster': 'demo', 'app.kubernetes.io/managed-by': 'quorate' },
              },
            },
          ];
    case 'deployments':
    case 'cronjobs':
      return situation.hasMore === undefined ? [] : [{ metadata: { ...metadata, ownerReferences: [OWNER] } }];
    case 'configmaps':
      return (
        situation.world?.children.flatMap(([type, object]) => (type === CONFIG_MAP ? [object] : [])) ?? []
      );
    default:
      return [];
  }
}
