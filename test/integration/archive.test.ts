/** Tests the archive Deployment of a continuous backup on a real API server: its creation, status and removal. */

import assert from 'node:assert/strict';
import { after, before, describe, it, type TestContext } from 'node:test';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { createHttpTransport } from '../../src/adapters/kube/http-transport.ts';
import type {
  ObjectPage,
  ObjectReader,
  WatchEvent,
} from '../../src/adapters/kube/object-client-interface.ts';
import { ETCD_BACKUP } from '../../src/api/custom-resource-kinds.ts';
import type { EtcdBackupStatus } from '../../src/api/types/etcd-backup.ts';
import { archiveStatusOf, NO_ARCHIVE } from '../../src/jobs/continuous-backup/continuous-backup-state.ts';
import { createBackupController } from '../../src/operator/backup/controller.ts';
import { BackupScheduleCache } from '../../src/operator/cluster/observe/backup-schedule-cache.ts';
import {
  JOB_ANNOTATION,
  SCHEDULE_LABEL,
  STATUS_OWNERS,
} from '../../src/resources/backup/backup-job-config.ts';
import { DEPLOYMENT } from '../../src/resources/kubernetes-resource-kinds.ts';
import type { ObservedSchedule } from '../../src/resources/read/observed-cluster.ts';
import { systemClock } from '../../src/runtime/clock.ts';
import { createLogger } from '../../src/runtime/logger.ts';
import { timestampOf } from '../../src/runtime/timestamp.ts';
import { aResolvedBackup } from '../resources/backup/resolved-backup-fixture.ts';
import { someSettings } from '../resources/resolved-spec-fixture.ts';
import { valueAt } from '../support/real-api-server-client.ts';
import {
  conditionOf,
  type ServerWithKinds,
  START_TIMEOUT_MS,
  startServerWithKinds,
} from '../support/real-api-server-kinds.ts';
import { seededRandom } from '../support/test-seed.ts';
import { create, pathOf } from './custom-resources.ts';
import { credentialsOf } from './kube-client-fixture.ts';

const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments';
const BACKUPS = '/apis/etcd.etcd.io/v1alpha1/namespaces/default/etcdbackups';

const SCHEDULE = {
  apiVersion: 'etcd.etcd.io/v1alpha1',
  kind: 'EtcdBackup',
  metadata: { name: 'nightly', namespace: 'default' },
  spec: {
    clusterName: 'demo',
    storageType: 'Local',
    local: { claimName: 'backups' },
    schedule: '@daily',
    continuous: {},
  },
};

/** One backup of that schedule, as its Job reports it. */
const { schedule: _, continuous: __, ...RUN_SPEC } = SCHEDULE.spec;
const RUN = {
  ...SCHEDULE,
  metadata: {
    name: 'nightly-29381220',
    namespace: 'default',
    labels: { [SCHEDULE_LABEL]: 'nightly' },
    annotations: { [JOB_ANNOTATION]: 'nightly-29381220' },
  },
  spec: RUN_SPEC,
};
const RUN_STATUS: EtcdBackupStatus = {
  phase: 'Completed',
  startTime: '2026-03-01T12:00:00Z',
  completionTime: '2026-03-01T12:01:30Z',
  backupSize: 4_096,
};

let server: ServerWithKinds;
before(
  async () => {
    server = await startServerWithKinds(['default']);
  },
  { timeout: START_TIMEOUT_MS },
);
after(() => server[Symbol.asyncDispose]());

async function apiAs(t: TestContext, fieldManager: string) {
  const transport = createHttpTransport(await credentialsOf(t, server.origin));
  t.after(() => transport.close());
  return createHttpObjectClient({ transport, fieldManager });
}

function runController(
  t: TestContext,
  api: Awaited<ReturnType<typeof apiAs>>,
  schedules: BackupScheduleCache,
): void {
  const stop = new AbortController();
  const running = createBackupController({
    childOf: () => undefined,
    events: { record: () => {} },
    logger: createLogger('silent', {}),
    onQueueNotification: () => {},
    reader: api,
    writer: api,
    settings: someSettings(),
    namespaces: undefined,
    clusterOf: () => aResolvedBackup().cluster,
    clock: systemClock,
    random: seededRandom,
    schedules,
    onNotification: () => {},
  }).run(stop.signal);
  t.after(async () => {
    stop.abort();
    await running;
  });
}

describe('a schedule with continuous backup', () => {
  it('has a Deployment while continuous is set, and a status to which the operator, Job and archive each write their part', async (t) => {
    const { client } = server;
    const created = await create(client, SCHEDULE);
    assert.equal(valueAt(created.body, 'spec.continuous.maxLag'), '10s');
    const uid = String(valueAt(created.body, 'metadata.uid'));
    const api = await apiAs(t, 'quorate');
    const measured = Promise.withResolvers<ObservedSchedule>();
    const schedules = new BackupScheduleCache((cluster) => {
      const [known] = schedules.of(cluster);
      if (known?.lastRun !== undefined) {
        measured.resolve(known);
      }
    });
    runController(t, api, schedules);
    const isArchive = (object: unknown): boolean => valueAt(object, 'metadata.name') === 'nightly-archive';
    const deployment = await client.until(DEPLOYMENTS, isArchive, t.signal);
    assert.equal(valueAt(deployment, 'spec.replicas'), 1);
    await client.send('DELETE', `${DEPLOYMENTS}/nightly-archive`);
    const isNew = (object: unknown): boolean =>
      valueAt(object, 'metadata.uid') !== valueAt(deployment, 'metadata.uid');
    await client.until(DEPLOYMENTS, (object) => isArchive(object) && isNew(object), t.signal);

    const metadata = { name: 'nightly', namespace: 'default', uid };
    const job = await apiAs(t, 'quorate-backup');
    const archive = await apiAs(t, STATUS_OWNERS.archive);
    await create(client, RUN);
    await job.applyStatus(ETCD_BACKUP, { metadata: RUN.metadata, status: RUN_STATUS }, t.signal);
    await job.applyStatus(
      ETCD_BACKUP,
      { metadata, status: { lastSuccessfulTime: timestampOf(Date.now()) } },
      t.signal,
    );
    const { name, createdAtMs = 0, isContinuous, lastRun } = await measured.promise;
    assert.deepEqual(
      [name, isContinuous, lastRun],
      ['nightly', true, { sizeBytes: 4_096, durationMs: 90_000 }],
    );
    assert.ok(createdAtMs > 0);
    const state = {
      ...NO_ARCHIVE,
      history: 'a1',
      segments: 3,
      newestRevision: 7n,
      newestAtMs: 0,
      confirmedAtMs: 0,
    };
    const status = archiveStatusOf(state, undefined, 1, 0);
    const applied = await archive.applyStatus(ETCD_BACKUP, { metadata, status }, t.signal);
    assert.ok(applied.kind === 'done', JSON.stringify(applied));
    const isReady = (object: unknown): boolean =>
      conditionOf(object, 'Ready') === 'True' && valueAt(object, 'status.archive') !== undefined;
    const body = await client.until(BACKUPS, isReady, t.signal);
    assert.deepEqual([conditionOf(body, 'Ready'), conditionOf(body, 'Archiving')], ['True', 'True']);
    assert.equal(valueAt(body, 'status.archive.newestRevision'), 7);

    const { resourceVersion } = await listed(api, t);
    const watch = { resourceVersion, timeoutSeconds: 60, silenceMsMax: 60_000 };
    const events = api.watch(DEPLOYMENT, watch, t.signal);
    const change = { spec: { continuous: null } };
    await client.send('PATCH', pathOf(SCHEDULE), change, { contentType: 'application/merge-patch+json' });
    const gone = await Array.fromAsync(until(events, ({ kind }) => kind === 'deleted'));
    assert.equal(gone.at(-1)?.kind, 'deleted');
    const withoutArchive = await client.until(
      BACKUPS,
      (object) =>
        valueAt(object, 'metadata.name') === 'nightly' && valueAt(object, 'status.archive') === undefined,
      t.signal,
    );
    assert.deepEqual(
      [conditionOf(withoutArchive, 'Ready'), conditionOf(withoutArchive, 'Archiving')],
      ['True', undefined],
    );
  });
});

it('forgets a schedule that is deleted while it is being reconciled', { timeout: 60_000 }, async (t) => {
  const doomed = { ...SCHEDULE, metadata: { name: 'doomed', namespace: 'default' } };
  await create(server.client, doomed);
  const api = await apiAs(t, 'quorate');
  const [deleted, forgotten] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
  let wasRecorded = false;
  const schedules = new BackupScheduleCache((cluster) => {
    const isKnown = schedules.of(cluster).some(({ name }) => name === 'doomed');
    wasRecorded ||= isKnown;
    if (wasRecorded && !isKnown) {
      forgotten.resolve();
    }
  });
  const forget = schedules.forget.bind(schedules);
  t.mock.method(schedules, 'forget', (cluster: string, name: string) => {
    forget(cluster, name);
    deleted.resolve();
  });
  const apply: typeof api.apply = async (type, object, ...rest) => {
    if (object.metadata.name.startsWith('doomed')) {
      await server.client.send('DELETE', pathOf(doomed));
      await deleted.promise;
    }
    return api.apply(type, object, ...rest);
  };
  runController(t, { ...api, apply }, schedules);
  await forgotten.promise;
});

async function listed(api: ObjectReader, t: TestContext): Promise<ObjectPage> {
  const page = await api.list(DEPLOYMENT, { limit: 10 }, t.signal);
  assert.ok(page.kind === 'done');
  return page.value;
}

/** Yields events up to and including the first event that satisfies `isLast`. */
async function* until(
  events: AsyncIterable<WatchEvent>,
  isLast: (event: WatchEvent) => boolean,
): AsyncGenerator<WatchEvent, void, undefined> {
  for await (const event of events) {
    yield event;
    if (isLast(event)) {
      return;
    }
  }
}
