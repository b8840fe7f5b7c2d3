import { type RealApiClient, valueAt } from '../../test/support/real-api-server-client.ts';
import type { ReadinessTracker } from './readiness-tracker.ts';

/** In a large installation, each namespace holds only a few clusters. */
const CLUSTERS_PER_NAMESPACE = 20;
/** The number of concurrent create requests. */
const CREATORS = 8;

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

/** Creates the clusters, and returns the creation time of each on the monotonic clock. */
export async function createClusters(
  client: RealApiClient,
  keys: readonly string[],
  size: number,
): Promise<ReadonlyMap<string, number>> {
  const createdAtMs = new Map<string, number>();
  const remaining = [...keys];
  const create = async (): Promise<void> => {
    for (let key = remaining.shift(); key !== undefined; key = remaining.shift()) {
      createdAtMs.set(key, performance.now());
      const object = {
        apiVersion: 'etcd.etcd.io/v1alpha1',
        kind: 'EtcdCluster',
        metadata: { name: key.split('/')[1] },
        spec: { size },
      };
      const { status, body } = await client.send('POST', collectionOf(key), object);
      if (status !== 201) {
        throw new Error(`failed to create EtcdCluster ${key}: ${status} ${JSON.stringify(body)}`);
      }
    }
  };
  await Promise.all(Array.from({ length: CREATORS }, create));
  return createdAtMs;
}

/** Applies `change` as a merge patch, and returns the new generation. */
export async function editCluster(client: RealApiClient, key: string, change: object): Promise<number> {
  const path = `${collectionOf(key)}/${key.split('/')[1]}`;
  const contentType = 'application/merge-patch+json';
  const { body } = await client.send('PATCH', path, change, { contentType });
  return Number(valueAt(body, 'metadata.generation'));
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

function collectionOf(key: string): string {
  return `/apis/etcd.etcd.io/v1alpha1/namespaces/${key.split('/')[0]}/etcdclusters`;
}
