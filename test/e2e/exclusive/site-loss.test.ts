/** Runs docs/how-to/site-loss.md as written, on two Kubernetes clusters, with a kube-apiserver as the client of etcd. */
import assert from 'node:assert/strict';
import { globSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { kubernetesBinDirectory } from '../../../scripts/tools/kubernetes-binaries.ts';
import { DEFAULT_ETCD_VERSION } from '../../../src/model/etcd-version.ts';
import { installedEtcdctl } from '../../support/installed-etcd.ts';
import { startRealApiServer } from '../../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../../support/real-api-server-client.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { createKubectl, type Kubectl } from '../support/kubectl.ts';
import { openPage } from '../support/manual-page.ts';
import {
  KUBE,
  OUTSIDE_STORE,
  startCluster,
  startForwarder,
  startSharedStore,
} from '../support/second-site.ts';
import { manifestOf } from '../support/test-cluster.ts';
import type { Testbed } from '../support/testbed.ts';

const NAME = 'my-etcd';
const CONFIG_MAPS = '/api/v1/namespaces/default/configmaps';
/** The default `maxLag`, which bounds the writes that a failover loses. */
const MAX_LAG_MS = 10_000;
const SPEC = {
  size: 3,
  storage: { size: '1Gi', storageClassName: 'east' },
  security: {
    tls: {},
    auth: {
      enabled: true,
      roles: [{ name: 'all', permissions: [{ access: 'ReadWrite', key: '', prefix: true }] }],
      users: [
        { name: 'apiserver', roles: ['all'] },
        { name: 'app', roles: ['all'], passwordSecret: { name: 'app-password' } },
      ],
    },
  },
} as const;

const get = (kubectl: Kubectl, object: string, path: string) =>
  kubectl.must(['get', object, `-o=jsonpath={${path}}`]);

/** Creates the first cluster with a StorageClass that only its site has, and saves the credentials of its clients. */
async function createFirstCluster({ folder, signal }: Testbed, kubectl: Kubectl, url: string) {
  const storageClass = JSON.parse(await kubectl.must(['get', 'storageclass', 'local', '-o=json']));
  await kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ ...storageClass, metadata: { name: 'east' } }),
  });
  await kubectl.must(['create', 'secret', 'generic', 'app-password', '--from-literal=password=unchanged']);
  await kubectl.must(['apply', '-f', '-'], { input: manifestOf({ name: NAME, spec: SPEC }) });
  await kubectl.must(['wait', `etcdcluster/${NAME}`, '--for=condition=Ready', '--timeout=240s'], {
    timeoutMs: 250_000,
  });
  const save = async (user: string, key: string): Promise<string> => {
    const data = await get(kubectl, `secret/${NAME}-user-${user}-tls`, `.data.${key.replace('.', '\\.')}`);
    writeFileSync(join(folder, `${user}-${key}`), atob(data));
    return join(folder, `${user}-${key}`);
  };
  const [ca, cert, key] = await Promise.all(
    ['ca.crt', 'tls.crt', 'tls.key'].map((each) => save('apiserver', each)),
  );
  const app = [
    `--cacert=${ca}`,
    `--cert=${await save('app', 'tls.crt')}`,
    `--key=${await save('app', 'tls.key')}`,
  ];
  const root = atob(await get(kubectl, `secret/${NAME}-root`, '.data.password'));
  const etcdctl = createKubectl(await installedEtcdctl(DEFAULT_ETCD_VERSION, signal), undefined, signal);
  const keysAs = async (user: string): Promise<readonly string[]> => {
    const keys = await etcdctl.must([
      `--endpoints=${url}`,
      ...app,
      `--user=${user}`,
      'get',
      '--prefix',
      '--keys-only',
      '/registry/configmaps/default/',
    ]);
    return keys.match(/[^/\n]+$/gm) ?? [];
  };
  return {
    etcdFlags: {
      'etcd-servers': url,
      'etcd-cafile': `${ca}`,
      'etcd-certfile': `${cert}`,
      'etcd-keyfile': `${key}`,
    },
    /** Reads the names of the ConfigMaps from etcd, with the credentials from the first site. */
    storedNames: async () => {
      await keysAs(`root:${root}`);
      return keysAs('app:unchanged');
    },
  };
}

/** Creates ConfigMaps until it is stopped, and records when each was acknowledged. */
function startLoad(api: RealApiClient, prefix: string) {
  const acknowledged = new Map<string, number>();
  const stopped = new AbortController();
  const writing = (async () => {
    for (let count = 0; !stopped.signal.aborted; count++) {
      const name = `${prefix}-${String(count).padStart(6, '0')}`;
      const answer = await api
        .send('POST', CONFIG_MAPS, { metadata: { name } }, stopped)
        .catch(() => undefined);
      if (answer?.status === 201) {
        acknowledged.set(name, Date.now());
      }
      await delay(20);
    }
  })();
  return async (): Promise<ReadonlyMap<string, number>> => {
    stopped.abort();
    await writing;
    return acknowledged;
  };
}

/** Returns the milliseconds until the cache of the kube-apiserver has what etcd has, including a new write. */
async function untilAgreed(
  api: RealApiClient,
  name: string,
  storedNames: () => Promise<readonly string[]>,
  signal: AbortSignal,
) {
  const sinceMs = Date.now();
  for (; ; await delay(200, undefined, { signal })) {
    const options = { signal: AbortSignal.timeout(2_000) };
    await api.send('POST', CONFIG_MAPS, { metadata: { name } }, options).catch(() => undefined);
    const listed = await api
      .send('GET', `${CONFIG_MAPS}?resourceVersion=0`, undefined, options)
      .catch(() => undefined);
    const names = Array.from(Object(valueAt(listed?.body, 'items')), (item) =>
      valueAt(item, 'metadata.name'),
    );
    if (names.includes(name) && isDeepStrictEqual(names.toSorted(), await storedNames())) {
      return Date.now() - sinceMs;
    }
  }
}

/**
 * Returns the time from the start of the archive to the condition, both by the clock of this machine. The archive stops
 * with its cluster, which can be before the kubelet has reported its start.
 */
async function untilSuperseded(kubectl: Kubectl, sinceMs: number, signal: AbortSignal): Promise<number> {
  const archive = ['pods', '--selector=app.kubernetes.io/component=archive'];
  let startedMs: number | undefined;
  for (let polledMs = sinceMs; ; await delay(200, undefined, { signal })) {
    if (await get(kubectl, `etcdcluster/${NAME}`, '.status.conditions[?(@.type=="Superseded")].status')) {
      return Date.now() - (startedMs ?? polledMs);
    }
    polledMs = Date.now();
    const started = await kubectl.must(['get', ...archive, '-o=jsonpath={..state.running.startedAt}']);
    startedMs ??= Date.parse(started) > sinceMs ? Date.parse(started) : undefined;
  }
}

async function openSites(testbed: Testbed) {
  const [store, first, address] = [
    await startSharedStore(testbed),
    await startCluster(testbed),
    await startForwarder(testbed, '127.0.0.1', 2379),
  ];
  const facts = { ...testbed.facts, kubectl: join(kubernetesBinDirectory(), 'kubectl') };
  const page = openPage({ ...testbed, facts }, 'how-to/site-loss.md', 'Set the variables');
  const siteOf = (kubectl: Kubectl, KUBECONFIG: string, storageClassName: string, endpoint: string) => ({
    kubectl,
    run: async (heading: string, more = {}) => {
      const variables = {
        ...store.writer,
        'export AWS_ENDPOINT_URL': endpoint,
        KUBECONFIG,
        OVERRIDES: JSON.stringify({ storage: { storageClassName } }),
        ...more,
      };
      return (await page.run(heading, variables)).join('\n');
    },
    activate: async () => address.pointTo(await get(kubectl, `service/${NAME}-client`, '.spec.clusterIP')),
  });
  const east = {
    ...first,
    ...siteOf(first.kubectl, first.kubeconfig, 'east', await store.endpointFor(first.kubeconfig)),
  };
  const kubeconfig = process.env['KUBECONFIG'] ?? '';
  return {
    store,
    page,
    address,
    east,
    west: siteOf(testbed.space.kubectl, kubeconfig, 'local', await store.endpointFor(kubeconfig)),
  };
}

/** A rehearsal fails like a failover: on a replica that lacks its second newest segment, and with read-only credentials. */
async function rehearse(
  { store, west }: Awaited<ReturnType<typeof openSites>>,
  { note }: Testbed,
): Promise<void> {
  const segments = () => globSync('**/*.changes.*', { cwd: store.directory }).toSorted();
  while (segments().length < 4) {
    await delay(1_000);
  }
  const missing = segments().at(-2) ?? '';
  await store.replicate('replica', (path) => !path.endsWith(missing) && !path.includes('.sgwtmp'));
  const heading = 'Rehearse at the second site';
  const forget = () => west.kubectl.must(['delete', 'etcdrestore', `${NAME}-rehearsal`]);
  await assert.rejects(
    west.run(heading, { BUCKET: 'replica' }),
    /Objects after revision \d+ are missing.*Failed: .*does not lead to/s,
  );
  await forget();
  await assert.rejects(west.run(heading, store.reader), /Failed: .*the takeover mark cannot be written/);
  await forget();
  assert.match(await west.run(heading), /Completed: Run /);
  note(`rehearsal: ${await get(west.kubectl, `etcdrestore/${NAME}-rehearsal`, '.status.rehearsal')}`);
  await assert.rejects(west.run('Fail over', store.reader), /Failed: the takeover mark cannot be written/);
  assert.equal(await west.kubectl.must(['get', 'etcdclusters', '-o=name']), '');
}

e2eTest(
  'a site is lost under load, fails over, returns, and gets its cluster back',
  { minutes: 25, lenient: OUTSIDE_STORE, skip: KUBE ? undefined : 'QUORATE_E2E_KUBE is not set' },
  async (testbed) => {
    const { signal, note, t } = testbed;
    const sites = await openSites(testbed);
    const { east, west, address, page } = sites;
    const { etcdFlags, storedNames } = await createFirstCluster(
      testbed,
      east.kubectl,
      `https://${address.address}`,
    );
    await east.activate();
    await using server = await startRealApiServer(signal, process.env, { etcdFlags });
    await using api = createRealApiClient(server);
    for (const heading of ['Set the variables', 'Prepare the cluster', 'Back up the active site']) {
      await east.run(heading);
    }
    const stopLoad = startLoad(api, 'east');
    t.after(stopLoad);
    await rehearse(sites, testbed);
    assert.equal(await get(east.kubectl, `etcdcluster/${NAME}`, '.status.takeover'), '');

    await east.kill();
    address.pointTo(undefined);
    const acknowledged = await stopLoad();
    const killedMs = Date.now();
    await west.run('Fail over');
    note(`the failover took ${Date.now() - killedMs} ms`);
    await west.activate();
    const agreedMs = await untilAgreed(api, 'failed-over', storedNames, signal);
    const restored = await storedNames();
    const lost = [...acknowledged].flatMap(([name, atMs]) => (restored.includes(name) ? [] : [atMs]));
    const lostMs = lost.length === 0 ? 0 : Math.max(...lost) - Math.min(...lost);
    assert.ok(lost.length < acknowledged.size / 2);
    await west.run('Back up the active site');
    const stopWestLoad = startLoad(api, 'west');
    t.after(stopWestLoad);

    const bootedMs = Date.now();
    await east.boot();
    const supersededMs = await untilSuperseded(east.kubectl, bootedMs, signal);
    assert.match(await east.run('Check the old cluster'), /took over from this cluster/);
    await east.kubectl.must(
      ['wait', `etcdcluster/${NAME}`, '--for=jsonpath={.status.phase}=Stopped', '--timeout=120s'],
      { timeoutMs: 130_000 },
    );
    await east.run('Remove the old cluster');

    const written = await stopWestLoad();
    const backup = await west.run('Fail back, or move without losing a write');
    const before = await storedNames();
    await east.run('Finish the move', { REVISION: /Revision (\d+) is stored/.exec(backup)?.[1] });
    await east.activate();
    await untilAgreed(api, 'failed-back', storedNames, signal);
    const after = await storedNames();
    assert.deepEqual(
      [...before, ...written.keys()].filter((name) => !after.includes(name)),
      [],
    );
    await west.run('Check the old cluster');
    await east.run('Back up the active site');
    assert.equal(await get(east.kubectl, `etcdcluster/${NAME}`, '.status.takeover'), '');
    assert.deepEqual(page.unrun(), []);

    // The other two times depend on how fast Kubernetes starts on this machine, so they are only reported.
    const measured = { 'lost writes': lostMs, 'kube-apiserver agrees': agreedMs, Superseded: supersededMs };
    note(`${lost.length} of ${acknowledged.size} writes were lost; in ms: ${JSON.stringify(measured)}`);
    assert.ok(lostMs <= MAX_LAG_MS, 'the lost writes are within maxLag');
  },
);
