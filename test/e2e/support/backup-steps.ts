/** Helpers that create backups on a volume, restore them, and read and write keys. */
import assert from 'node:assert/strict';
import { randomBytes } from 'node:crypto';
import * as v from 'valibot';
import type { EtcdBackupStatus } from '../../../src/api/types/etcd-backup.ts';
import { bareContainer, barePod } from './bare-pod.ts';
import { base64, callEtcd } from './etcd-request.ts';
import type { TestCluster } from './test-cluster.ts';
import type { TestNamespace } from './testbed.ts';

const VOLUME = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'backups' },
  spec: { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
};
/** The encryption key of all test backups. */
export const KEY = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name: 'backup-key' },
  stringData: { key: randomBytes(32).toString('base64') },
};
/** The spec of a compressed and encrypted backup on the `backups` volume. */
const SPEC = {
  storageType: 'Local',
  local: { claimName: 'backups', path: 'etcd' },
  compression: true,
  encryption: { keySecret: { name: 'backup-key' } },
};

/** Creates an EtcdBackup of `cluster`, waits until it is complete, and returns its status. */
export async function backUp(cluster: TestCluster, backup: string): Promise<EtcdBackupStatus> {
  const { space } = cluster;
  await applyBackup(cluster, backup, {});
  await untilComplete(space, 'etcdbackup', backup);
  const text = await space.kubectl.must(['get', 'etcdbackup', backup, '-o', 'json']);
  return (JSON.parse(text) as { readonly status: EtcdBackupStatus }).status;
}

/** Applies an EtcdBackup with its volume and key. `more` is merged into the spec. */
export async function applyBackup({ space, name }: TestCluster, backup: string, more: object): Promise<void> {
  const spec = { ...SPEC, clusterName: name, ...more };
  await applyAll(space, [VOLUME, KEY, anObject('EtcdBackup', backup, spec)]);
}

/** Runs the schedule `nightly` now, and waits until the run has listed the store. A Job with an injected sidecar never completes. */
export async function runSchedule({ space }: TestCluster, job: string): Promise<void> {
  const { kubectl, view } = space;
  await kubectl.must(['wait', 'cronjob/nightly', '--for=create']);
  await kubectl.must(['create', 'job', job, '--from=cronjob/nightly']);
  await kubectl.must(['wait', `etcdbackup/${job}`, '--for=create', '--timeout=55s']);
  await untilComplete(space, 'etcdbackup', job);
  await view.until(`the Pod of ${job} has finished`, () =>
    view
      .pods()
      .every(
        ({ name, containers }) =>
          !name.startsWith(`${job}-`) || containers.some(({ state }) => state === 'terminated'),
      ),
  );
}

/** Creates an EtcdRestore and waits until it is complete. */
export async function restore(space: TestNamespace, name: string, spec: object): Promise<void> {
  await beginRestore(space, name, spec);
  await untilComplete(space, 'etcdrestore', name);
}

export function beginRestore(space: TestNamespace, name: string, spec: object): Promise<void> {
  return applyAll(space, [anObject('EtcdRestore', name, spec)]);
}

function anObject(kind: string, name: string, spec: object): object {
  return { apiVersion: 'etcd.etcd.io/v1alpha1', kind, metadata: { name }, spec };
}

async function applyAll({ kubectl }: TestNamespace, objects: readonly object[]): Promise<void> {
  for (const object of objects) {
    await kubectl.must(['apply', '-f', '-'], { input: JSON.stringify(object) });
  }
}

const PHASE_SECONDS = 240;

/** Waits until the phase of the object is Completed. */
export function untilComplete(space: TestNamespace, kind: string, name: string): Promise<void> {
  return untilPhase(space, kind, name, 'Completed');
}

export async function untilPhase(
  { kubectl }: TestNamespace,
  kind: string,
  name: string,
  phase: string,
): Promise<void> {
  const flags = [`--for=jsonpath={.status.phase}=${phase}`, `--timeout=${PHASE_SECONDS}s`];
  const { code } = await kubectl.run(['wait', kind, name, ...flags], { timeoutMs: 1_100 * PHASE_SECONDS });
  assert.equal(code, 0, await kubectl.must(['get', kind, name, '-o', 'yaml']));
}

export async function put(cluster: TestCluster, key: string, value: string): Promise<void> {
  await callEtcd(cluster, '/v3/kv/put', { key: base64(key), value: base64(value) });
}

/** Writes a key with a lease that outlasts the test. */
export async function putWithLease(cluster: TestCluster, key: string, value: string): Promise<void> {
  const { ID: lease } = JSON.parse(await callEtcd(cluster, '/v3/lease/grant', { TTL: 3_600 }));
  await callEtcd(cluster, '/v3/kv/put', { key: base64(key), value: base64(value), lease });
}

/** Returns all keys that start with `prefix`, with their values. */
export async function keysOf(
  cluster: TestCluster,
  prefix: string,
): Promise<Readonly<Record<string, string>>> {
  const end = `${prefix.slice(0, -1)}${String.fromCharCode(prefix.charCodeAt(prefix.length - 1) + 1)}`;
  const range = { key: base64(prefix), range_end: base64(end) };
  const { kvs = [] } = v.parse(rangeSchema, JSON.parse(await callEtcd(cluster, '/v3/kv/range', range)));
  const plain = (each: string): string => Buffer.from(each, 'base64').toString();
  return Object.fromEntries(kvs.map(({ key, value }) => [plain(key), plain(value)]));
}

const rangeSchema = v.object({
  kvs: v.exactOptional(v.array(v.object({ key: v.string(), value: v.string() }))),
});

/** Returns the content of a file on the backup volume, read by a Pod that mounts the volume. */
export async function readFile({ space, testbed }: TestCluster, path: string): Promise<string> {
  const name = `reader-${randomBytes(3).toString('hex')}`;
  const reader = barePod(name, {
    containers: [
      {
        ...bareContainer('reader', testbed.facts.image, [
          '/bin/sh',
          '-c',
          `while read -r line; do echo "$line"; done < '${path}'`,
        ]),
        volumeMounts: [{ name: 'backups', mountPath: '/backups', readOnly: true }],
      },
    ],
    volumes: [{ name: 'backups', persistentVolumeClaim: { claimName: 'backups' } }],
  });
  await space.kubectl.must(['create', '-f', '-'], { input: JSON.stringify(reader) });
  await space.view.until(`${name} has terminated`, () =>
    space.view.pod(name)?.containers.find(({ state }) => state === 'terminated'),
  );
  const output = await space.kubectl.must(['logs', name]);
  const exitCode = 'jsonpath={.status.containerStatuses[0].state.terminated.exitCode}';
  if ((await space.kubectl.must(['get', 'pod', name, '-o', exitCode])) !== '0') {
    throw new Error(`cannot read ${path}: ${output}`);
  }
  return output;
}
