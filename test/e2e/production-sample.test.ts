/** Applies the production sample, and runs the commands that its header recommends. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { e2eTest } from './support/e2e-test.ts';
import { applyS3Credentials, startS3Store } from './support/s3-store.ts';
import { openTerminal } from './support/terminal.ts';
import { clusterOf } from './support/test-cluster.ts';

const SAMPLE = join(import.meta.dirname, '..', '..', 'manifests', 'samples', 'cluster-production.yaml');

/** Five members start slowly on two CPU cores, and the archive may be in a restart backoff by then. */
const WAIT_SECONDS = 300;

/** Returns the objects of the sample, with only the changes that the small test cluster requires. */
function loadSample(store: object) {
  const [cluster, backup, ...others] = parseAllDocuments(readFileSync(SAMPLE, 'utf8')).map((each) =>
    each.toJS(),
  );
  assert.deepEqual([cluster.kind, backup.kind, others], ['EtcdCluster', 'EtcdBackup', []]);
  const { storage, resources, etcd, podTemplate } = cluster.spec;

  // Five volumes of 50Gi do not fit on the nodes, and the StorageClass fast-ssd does not exist. The quota must fit
  // the smaller volume.
  Object.assign(storage, { size: '2Gi', storageClassName: undefined });
  etcd.quotaBackendBytes = '256Mi';
  // The nodes cannot reserve 1 CPU and 12Gi for each of five members. The memory stays at 1.5 times the quota.
  Object.assign(resources.requests, { cpu: '100m', memory: '384Mi' });
  resources.limits.memory = '384Mi';
  // There are fewer than five nodes, and they have no zone labels.
  Object.assign(podTemplate, { affinity: undefined, topologySpreadConstraints: undefined });
  // The backups go to the S3 store of the test, which has its own address and bucket, and only the default region.
  Object.assign(backup.spec.s3, store, { region: undefined });

  return { cluster, backup };
}

e2eTest(
  'the production sample starts, stores its first backup, and passes kubectl etcd doctor',
  { minutes: 15 },
  async (testbed) => {
    const { space } = testbed;
    const { kubectl, namespace } = space;
    const { cluster, backup } = loadSample(await startS3Store(testbed));
    const { name } = cluster.metadata;
    await applyS3Credentials(space);
    await kubectl.must(['apply', '-f', '-'], {
      input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [cluster, backup] }),
    });

    const running = clusterOf(testbed, space, name);
    await running.untilSettled({ size: cluster.spec.size }, WAIT_SECONDS * 1_000);
    // The first backup is the base snapshot of the continuous backup, so the test need not wait for the schedule.
    for (const condition of ['Archiving', 'Ready']) {
      const flags = [`--for=condition=${condition}`, `--timeout=${WAIT_SECONDS}s`];
      await kubectl.must(['wait', `etcdbackup/${backup.metadata.name}`, ...flags], {
        timeoutMs: WAIT_SECONDS * 1_100,
      });
    }
    await running.waitFor('condition=BackupReady', WAIT_SECONDS);

    // `type` fails the test unless the command exits with 0.
    const terminal = openTerminal(testbed, testbed.folder);
    await terminal.type(`kubectl etcd -n ${namespace} backup ${name}`);
    testbed.note(await terminal.type(`kubectl etcd -n ${namespace} doctor ${name}`));
  },
);
