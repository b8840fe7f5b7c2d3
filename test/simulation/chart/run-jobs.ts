/** The Job controller, which runs the production hook and setup Job in Pods that can be blocked or evicted. */
import { setMaxListeners } from 'node:events';
import { type ChartConfig, ChartError } from '../../../src/chart/config.ts';
import { type ChartContext, repeatUntilDone } from '../../../src/chart/job-context.ts';
import type { RestoreEffects } from '../../../src/chart/restore-driver.ts';
import { createPrepareStep } from '../../../src/chart/run-prepare.ts';
import { createSetupStep } from '../../../src/chart/run-setup.ts';
import type { JobFacts } from '../../../src/model/restore/state-machine-types.ts';
import { createRestoredData } from '../foreign-cluster.ts';
import type { Json } from '../operator/object-store.ts';
import { agentClientOf } from '../operator/operator-process.ts';
import { CLUSTER, later, sleep, traceLine } from '../operator/stage.ts';
import { apiOf, authApiOf, type Process } from './connections.ts';
import {
  annotationOf,
  authStoreOf,
  BACKUP_PASSWORD,
  fail,
  note,
  type Release,
  spawn,
  waitFor,
} from './release.ts';
import type { ReleaseChecker } from './release-checker.ts';

const HOOK_DEADLINE_MS = 300_000;
/** Below the backoff limit. */
const EVICTIONS_MAX = 3;

export function runJobs(release: Release, checker: ReleaseChecker): void {
  release.store.listeners.add(({ kind, object }) => {
    if (kind === 'added' && object.kind === 'Job') {
      spawn(release, runJob(release, checker, object));
    }
  });
}

async function runJob(release: Release, checker: ReleaseChecker, job: Json): Promise<void> {
  const { store, world, obstacles } = release;
  const { name, uid } = job.metadata;
  const config: ChartConfig = job.spec.config;
  const isHook = name !== config.setupJob;
  const isActive = (): boolean =>
    store.get('Job', name)?.metadata.uid === uid && !store.get('Job', name).status;
  const end = (type: string, message = ''): void => {
    if (isActive()) {
      note(release, `${isHook ? 'hook' : 'setup'} ${type}`, `${name} ${message}`);
      if (message.includes('delete its PVCs and the ConfigMap')) {
        note(release, 'asked to start over');
      }
      store.edit('Job', name, (draft) =>
        Object.assign(draft, { status: { conditions: [{ type, status: 'True', message }] } }),
      );
    }
  };
  const isBlocked = (): boolean =>
    isHook
      ? obstacles.has('registry') && config.version !== release.applied.at(-1)?.config.version
      : obstacles.has('setup') || (obstacles.has('restore') && config.restore !== null);
  if (isHook) {
    later(release, HOOK_DEADLINE_MS, () => end('Failed', 'DeadlineExceeded'));
  }
  for (let evictions = 0; isActive(); evictions++) {
    await sleep(release, world.random.between(300, evictions === 0 ? 3_000 : 15_000));
    await waitFor(release, 3_600, () => !isBlocked() || !isActive());
    if (!isActive()) {
      return;
    }
    const stop = new AbortController();
    setMaxListeners(0, stop.signal);
    // The garbage collector and the kubelet need time to stop the Pod of a deleted Job.
    const lingersMs = world.random.between(50, !isHook && world.random.chance(0.3) ? 40_000 : 1_000);
    void waitFor(release, 3_600, () => !isActive() || stop.signal.aborted).then(() =>
      later(release, lingersMs, () => stop.abort()),
    );
    const evict = (): void => {
      if (evictions < EVICTIONS_MAX) {
        note(release, 'Job evicted', name);
        stop.abort();
      }
    };
    runPod(release, checker, job, { dead: stop.signal, evict }).then(
      () => stop.signal.aborted || end('Complete'),
      (error: Error) =>
        stop.signal.aborted || (error instanceof ChartError ? end('Failed', error.message) : stop.abort()),
    );
    await new Promise((resolve) => stop.signal.addEventListener('abort', resolve));
  }
}

async function runPod(release: Release, checker: ReleaseChecker, job: Json, pod: Process): Promise<void> {
  const { name } = job.metadata;
  const log = (...args: unknown[]): void => traceLine(release, `CHART ${name}: ${args.at(-1)}`);
  const isHook = name !== job.spec.config.setupJob;
  const onWrite = (): void => {
    if (!isHook && annotationOf(release)?.setupJob !== name) {
      fail(release, 'supersededJobWritesNothing', `${name} sends a write`);
    }
  };
  const context: ChartContext = {
    ...job.spec,
    api: apiOf(release, { ...pod, onWrite }),
    http: httpOf(release, pod.dead),
    loadIdentity: async () => undefined,
    nowMs: () => release.world.nowMs,
    logger: { info: log, warn: log },
  };
  const step = isHook
    ? checker.checkHook(context.config, createPrepareStep(context))
    : createSetupStep(context, {
        server: dataServerOf(release, pod.dead),
        takeSafetyBackup: () => sleep(release, release.world.random.between(500, 10_000)),
        openAuthApi: (password) => ({ ...authApiOf(release, pod, password), [Symbol.dispose]: () => {} }),
      });
  await repeatUntilDone(context.logger, step, pod.dead);
  if (!isHook && annotationOf(release)?.setupJob !== name) {
    note(release, 'superseded Job exits', name);
  }
}

function httpOf(release: Release, dead: AbortSignal): ChartContext['http'] {
  const client = agentClientOf(release, dead);
  return {
    ...client,
    send: async (request, signal) => {
      const { pathname, hostname } = new URL(request.url);
      if (pathname === '/recheck') {
        release.rechecks.add(hostname);
      }
      const answer = await client.send(request, signal);
      // The modeled members always have plain-text peer URLs.
      return answer.kind === 'answered' && release.applied.at(-1)?.values.hasOwnTls
        ? { ...answer, body: answer.body.replaceAll('"http://m', '"https://m') }
        : answer;
    },
  };
}

/** The path `damaged` fails. If the release can have users, then each backup has an old root password. */
function dataServerOf(release: Release, dead: AbortSignal): RestoreEffects['server'] {
  const { world, copies } = release;
  const serve: (...args: Parameters<typeof server.start>) => JobFacts = (
    restore,
    { survivor, from, revisionFloor },
  ) => {
    const key = world.kube.nextKey++;
    const dir = createRestoredData(world, survivor?.ordinal ?? 0, `${CLUSTER}-${key}`);
    const startRevision = revisionFloor + 1_000;
    const location = { url: `http://10.1.0.1:${key}`, listSha256: String(key).padStart(64, '1') };
    const copy = {
      ...location,
      dir,
      restore,
      bytes: 1e6,
      revisionOffset: startRevision,
      endedAtMs: undefined,
    };
    copies.set(dir.clusterId, copy);
    dead.addEventListener('abort', () => Object.assign(copy, { endedAtMs: world.nowMs }));
    const old = survivor && from && authStoreOf(release, from.clusterId);
    const password = old
      ? old.users.get('root')?.password
      : annotationOf(release)?.desiredPassword && BACKUP_PASSWORD;
    if (password) {
      const auth = Object.assign(authStoreOf(release, dir.clusterId), { enabled: old?.enabled ?? true });
      auth.users.set('root', { roles: ['root'], password });
    }
    const data = { clusterId: dir.clusterId, revision: 20, startRevision, bytes: copy.bytes };
    return { kind: 'serving', ...location, data, summary: 'Prepared.' };
  };
  const server: { facts: JobFacts; start: RestoreEffects['server']['start'] } = {
    facts: { kind: 'absent' },
    start: (...args) => {
      server.facts = { kind: 'working', progress: { reason: 'Downloading', message: 'Downloading.' } };
      const isReadable = (): boolean => !release.obstacles.has('store') || dead.aborted;
      const read = sleep(release, world.random.between(500, 15_000)).then(() =>
        waitFor(release, 3_600, isReadable),
      );
      void read.then(() => {
        const failure = { reason: 'BackupDamaged', message: 'The backup is damaged.' };
        server.facts =
          args[0].path === 'damaged' || dead.aborted ? { kind: 'failed', failure } : serve(...args);
      });
    },
  };
  return server;
}
