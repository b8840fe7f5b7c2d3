import { createSecureContext, type SecureContext } from 'node:tls';
import { dataIn } from '../../src/adapters/kube/kube-object.ts';
import type { Secret } from '../../src/adapters/kube/kubernetes-models.ts';
import { objectNamesOf } from '../../src/resources/object-names.ts';
import { timestampOf } from '../../src/runtime/timestamp.ts';
import { type RealApiClient, valueAt } from '../../test/support/real-api-server-client.ts';
import type { ReadinessTracker } from './readiness-tracker.ts';

/** In a large installation, each namespace holds only a few clusters. */
const CLUSTERS_PER_NAMESPACE = 20;
/** The number of concurrent create requests. */
const CREATORS = 8;
export const SIZE = 3;
/** In a varied fleet, one in this many clusters has TLS, and one in this many has a backup schedule. */
const VARIED = { tlsEvery: 4, scheduleEvery: 2 };

/** Creates the namespaces for `clusters` clusters, and returns a `NAMESPACE/NAME` key for each cluster. */
export async function createNamespaces(client: RealApiClient, clusters: number): Promise<readonly string[]> {
  const keys: string[] = [];
  for (let first = 0; first < clusters; first += CLUSTERS_PER_NAMESPACE) {
    const name = `team-${first / CLUSTERS_PER_NAMESPACE}`;
    await client.send('POST', '/api/v1/namespaces', { metadata: { name } });
    for (let index = first; index < Math.min(clusters, first + CLUSTERS_PER_NAMESPACE); index++) {
      keys.push(`${name}/etcd-${index}`);
    }
  }
  return keys;
}

/** Calls `act` for every key, for several keys at a time. */
export async function forEachConcurrently(
  keys: readonly string[],
  act: (key: string, index: number) => Promise<unknown>,
): Promise<void> {
  const remaining = keys.entries();
  const work = async (): Promise<void> => {
    for (const [index, key] of remaining) {
      await act(key, index);
    }
  };
  await Promise.all(Array.from({ length: CREATORS }, work));
}

/** Creates the clusters, and returns the creation time of each on the monotonic clock. */
export async function createClusters(
  client: RealApiClient,
  keys: readonly string[],
  isVaried: boolean,
): Promise<ReadonlyMap<string, number>> {
  const createdAtMs = new Map<string, number>();
  await forEachConcurrently(keys, async (key, index) => {
    createdAtMs.set(key, performance.now());
    const tls = isVaried && index % VARIED.tlsEvery === 1 ? { security: { tls: { enabled: true } } } : {};
    const uid = await create(client, key, 'EtcdCluster', { size: SIZE, ...tls });
    if (isVaried && index % VARIED.scheduleEvery === 0) {
      await createSchedule(client, key, uid);
    }
  });
  return createdAtMs;
}

/** Creates a daily schedule that is not due during the run. No Job runs here, so this function reports the empty store. */
async function createSchedule(client: RealApiClient, cluster: string, clusterUID: unknown): Promise<void> {
  const key = `${cluster}-daily`;
  const schedule = `0 ${(new Date().getUTCHours() + 12) % 24} * * *`;
  const store = { storageType: 'S3', s3: { bucket: 'backups' } };
  await create(client, key, 'EtcdBackup', {
    clusterName: cluster.split('/')[1],
    ...store,
    schedule,
    suspend: true,
  });
  const path = `${collectionOf(key, 'etcdbackups')}/${key.split('/')[1]}`;
  const catalog = {
    time: timestampOf(Date.now()),
    location: 's3://backups',
    observedGeneration: 2,
    clusterUID,
    histories: [],
  };
  await send(client, 'PATCH', `${path}/status`, { status: { catalog } });
  await send(client, 'PATCH', path, { spec: { suspend: false } });
}

/** Creates a custom resource, and returns its UID. */
async function create(client: RealApiClient, key: string, kind: string, spec: object): Promise<unknown> {
  const object = { apiVersion: 'etcd.etcd.io/v1alpha1', kind, metadata: { name: key.split('/')[1] }, spec };
  return valueAt(
    await send(client, 'POST', collectionOf(key, `${kind.toLowerCase()}s`), object),
    'metadata.uid',
  );
}

async function send(
  client: RealApiClient,
  method: 'POST' | 'PATCH',
  path: string,
  json: object,
): Promise<unknown> {
  const contentType = method === 'PATCH' ? 'application/merge-patch+json' : 'application/json';
  const { status, body } = await client.send(method, path, json, { contentType });
  if (status >= 300) {
    throw new Error(`${method} ${path} failed: ${status} ${JSON.stringify(body)}`);
  }
  return body;
}

/** Returns the certificate of the agent with this DNS name, from the Secret that its Pod would mount. */
export async function secureContextOf(client: RealApiClient, serverName: string): Promise<SecureContext> {
  const [, service = '', namespace] = serverName.split('.');
  const { agentSecret } = objectNamesOf(service.replace(/-peer$/, ''));
  const { body } = await client.send('GET', `/api/v1/namespaces/${namespace}/secrets/${agentSecret}`);
  const files = dataIn(body as Secret);
  return createSecureContext({ cert: files.get('tls.crt'), key: files.get('tls.key') });
}

/** Applies `change` as a merge patch, and returns the new generation. */
export async function editCluster(client: RealApiClient, key: string, change: object): Promise<number> {
  const path = `${collectionOf(key)}/${key.split('/')[1]}`;
  return Number(valueAt(await send(client, 'PATCH', path, change), 'metadata.generation'));
}

/** Edits one cluster at a time while all others are ready. Returns the seconds until the status reflects each edit. */
export async function measureEdits(
  client: RealApiClient,
  tracker: ReadinessTracker,
  keys: readonly string[],
  edits: number,
  signal: AbortSignal,
): Promise<readonly number[]> {
  const seconds: number[] = [];
  for (let round = 0; round < edits; round++) {
    const key = keys[Math.floor((round * keys.length) / edits)] ?? '';
    const startedMs = performance.now();
    const change = { spec: { clientService: { annotations: { round: String(round) } } } };
    const generation = await editCluster(client, key, change);
    await tracker.waitUntilReady(keys.length, new Map([[key, generation]]), signal);
    seconds.push((performance.now() - startedMs) / 1_000);
  }
  return seconds;
}

/** Counts the clusters that have a PhaseChanged Event for Running. The new phase is the last word of the message. */
export async function countRunningEvents(client: RealApiClient): Promise<number> {
  const uids = new Set<unknown>();
  let next = '';
  do {
    const query = `fieldSelector=reason%3DPhaseChanged&limit=${PAGE_SIZE}&continue=${next}`;
    const { body } = await client.send('GET', `/api/v1/events?${query}`);
    const items = valueAt(body, 'items');
    for (const event of Array.isArray(items) ? items : []) {
      if (/Running\.$/.test(String(valueAt(event, 'message')))) {
        uids.add(valueAt(event, 'involvedObject.uid'));
      }
    }
    next = String(valueAt(body, 'metadata.continue') ?? '');
  } while (next !== '');
  return uids.size;
}

const PAGE_SIZE = 500;

function collectionOf(key: string, plural = 'etcdclusters'): string {
  return `/apis/etcd.etcd.io/v1alpha1/namespaces/${key.split('/')[0]}/${plural}`;
}
