import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { Resolver } from 'node:dns/promises';
import { once } from 'node:events';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { describe, it, type TestContext } from 'node:test';
import { dnsNameOf } from '../../../src/model/member-names-and-urls.ts';
import {
  blockToTry,
  PORTS,
  pathsOf,
  podAddressOf,
  serviceAddressOf,
} from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { type LocalCluster, startLocalCluster } from '../../../src/playground/local/local-cluster.ts';
import { listenOn } from '../../../src/playground/local/server-sockets.ts';
import {
  findOrphans,
  identityOf,
  isAlive,
  killOrphans,
} from '../../../src/playground/local/supervisor-processes.ts';
import {
  aLocalCluster,
  FAKE_AGENT,
  FAKE_ETCD,
  hasLoggedMessage,
  script,
  temporaryFolder,
} from '../../support/local-cluster-fixture.ts';

async function pidsOf(cluster: LocalCluster): Promise<readonly number[]> {
  const { members } = await cluster.snapshot();
  return members.flatMap(({ agent, etcd }) => [agent.pid, etcd.pid]).filter((pid) => pid !== null);
}

describe('starting and stopping', () => {
  it('leaves no process, no socket and no address behind', async (t) => {
    const { cluster, journal } = await aLocalCluster(t, { size: 3 });
    await journal.until(() =>
      [0, 1, 2].every((ordinal) => hasLoggedMessage(journal, ordinal, 'gate answered')),
    );
    const pids = await pidsOf(cluster);
    assert.equal(pids.length, 6);
    await cluster.stop();
    assert.deepEqual(
      pids.filter((pid) => identityOf(pid) !== undefined),
      [],
    );
    const { paths, block } = cluster.template;
    assert.deepEqual(readdirSync(paths.folder).sort(), ['api.json', 'cluster.json', 'log', 'run', 'volumes']);
    const server = createServer();
    await listenOn(server, { host: podAddressOf(block, 0), port: 2379 });
    server.close();
    await cluster.stopped;
  });

  it('removes the state directory unless `keep` is set', async (t) => {
    const { cluster, journal } = await aLocalCluster(t, { keep: false });
    await journal.until(() => hasLoggedMessage(journal, 0, 'gate answered'));
    await cluster.stop();
    assert.ok(!existsSync(cluster.template.paths.folder));
  });

  it('removes neither unrelated files nor a pre-existing cluster', async (t) => {
    const folder = temporaryFolder(t);
    writeFileSync(join(folder, 'letter.txt'), '');
    const first = await aLocalCluster(t, { folder, size: 0, keep: false });
    await first.cluster.stop();
    assert.deepEqual(readdirSync(folder), ['letter.txt']);
    for (const keep of [true, false]) {
      const { cluster } = await aLocalCluster(t, { folder, size: 0, keep });
      await cluster.stop();
      assert.ok(existsSync(pathsOf(folder).clusterFile));
    }
  });

  it('leaves nothing running, and a kept cluster untouched, when it fails to start', async (t) => {
    const folder = temporaryFolder(t);
    const { cluster } = await aLocalCluster(t, { folder, size: 0 });
    await cluster.stop();
    const failing = startLocalCluster(
      { folder, keep: false, agentEntry: [FAKE_AGENT] },
      { findEtcd: () => Promise.reject(new Error('no etcd')), environment: {} },
      t.signal,
    );
    await assert.rejects(failing, { message: 'no etcd' });
    assert.deepEqual(readdirSync(folder).sort(), ['api.json', 'cluster.json']);
  });

  it('also stops a Pod that is in the middle of a long hook', async (t) => {
    const { cluster, journal } = await aLocalCluster(t, { agentEnv: { FAKE_LEAVE: 'hang' } });
    await journal.until(() => hasLoggedMessage(journal, 0, 'gate answered'));
    const [pid] = await pidsOf(cluster);
    const gone = assert.rejects(cluster.deletePod(0), { code: 'CLUSTER_NOT_RUNNING' });
    await journal.until(() => hasLoggedMessage(journal, 0, 'asked'));
    t.mock.timers.enable({ apis: ['setTimeout'] });
    const stopped = cluster.stop();
    await gone;
    // Disposal reaches the kubelet some microtasks later.
    while (identityOf(pid ?? 0) !== undefined) {
      t.mock.timers.tick(10_000);
      await new Promise(setImmediate);
    }
    await stopped;
  });
});

describe('the fake Kubernetes services', () => {
  it('publish a DNS name for each Pod while the Pod exists', async (t) => {
    const { cluster, journal } = await aLocalCluster(t);
    await journal.until(() => hasLoggedMessage(journal, 0, 'gate answered'));
    const resolver = new Resolver({ tries: 1 });
    resolver.setServers([`${serviceAddressOf(cluster.template.block)}:${PORTS.dns}`]);
    const name = dnsNameOf(cluster.template.names, 0);
    assert.deepEqual(await resolver.resolve4(name), [podAddressOf(cluster.template.block, 0)]);
    cluster.setDnsFault({ kind: 'servfail' });
    await assert.rejects(resolver.resolve4(name), { code: 'ESERVFAIL' });
    cluster.setDnsFault({ kind: 'none' });
    cluster.deleteStatefulSet();
    await journal.until(() => journal.events.some((event) => event.kind === 'pod-gone'));
    await assert.rejects(resolver.resolve4(name), { code: 'ENOTFOUND' });
  });

  it('apply the requested API and DNS faults from startup', async (t) => {
    const { cluster } = await aLocalCluster(t, {
      size: 0,
      apiFault: { kind: 'status', code: 503 },
      dnsFault: { kind: 'servfail' },
    });
    const set = `${cluster.template.apiUrl}/apis/apps/v1/namespaces/default/statefulsets/demo`;
    assert.equal((await fetch(set)).status, 503);
    cluster.setApiFault({ kind: 'none' });
    assert.equal((await fetch(set)).status, 200);
  });
});

describe('watching a cluster', () => {
  it('queries all agents at once, or long-polls one agent', async (t) => {
    const { cluster, journal } = await aLocalCluster(t, { size: 2 });
    await journal.until(() => [0, 1].every((ordinal) => hasLoggedMessage(journal, ordinal, 'gate answered')));
    const statuses = (await cluster.snapshot()).members;
    assert.deepEqual(
      statuses.map(({ ordinal, word }) => [ordinal, word.kind]),
      [
        [0, 'answers'],
        [1, 'answers'],
      ],
    );
    const word = await cluster.agentStatus(0, t.signal, { since: '0', waitSeconds: 1 });
    assert.equal(word.kind, 'answers');
    // The agent can respond before its log line has arrived through the pipe.
    await journal.until(() => journal.lines.some(({ line }) => line['search'] === '?since=0&wait=1s'));
    assert.deepEqual(await cluster.agentStatus(5, t.signal), {
      kind: 'silent',
      why: 'connection refused',
    });
  });

  it('delivers events until the listener unsubscribes', async (t) => {
    const { cluster, journal } = await aLocalCluster(t, { size: 0 });
    const received: string[] = [];
    const stop = cluster.onEvent((event) => received.push(event.kind));
    cluster.scale(1);
    await journal.until(() => hasLoggedMessage(journal, 0, 'gate answered'));
    stop();
    await cluster.deletePod(0);
    assert.deepEqual(received, ['scaled', 'pod-created', 'container-started', 'container-started']);
  });
});

describe('addresses', () => {
  it('are chosen by the seed, and skip blocks that are in use', async (t) => {
    const seed = 4_242;
    const first = await aLocalCluster(t, { seed, size: 0 });
    const second = await aLocalCluster(t, { seed, size: 0 });
    const blocks = [first, second].map(({ cluster }) => cluster.template.block);
    assert.deepEqual(blocks, [blockToTry(seed, 0), blockToTry(seed, 1)]);
  });

  it('skip a block in which any port of any member is in use', async (t) => {
    const seed = 77;
    const server = createServer();
    await listenOn(server, { host: podAddressOf(blockToTry(seed, 0), 8), port: 2381 });
    t.after(() => server.close());
    const { cluster } = await aLocalCluster(t, { seed, size: 0 });
    assert.equal(cluster.template.block, blockToTry(seed, 1));
  });

  it('never change, so a later conflict is reported', async (t) => {
    const folder = temporaryFolder(t);
    const { cluster } = await aLocalCluster(t, { folder, size: 0 });
    await cluster.stop();
    const address = podAddressOf(cluster.template.block, 1);
    const server = createServer();
    await listenOn(server, { host: address, port: 2380 });
    t.after(() => server.close());
    await assert.rejects(aLocalCluster(t, { folder }), {
      code: 'ADDRESS_IN_USE',
      message: new RegExp(`^${address}:2380 is in use.*ss -lntup`),
    });
  });
});

type Supervisor = {
  readonly child: ReturnType<typeof spawn>;
  readonly folder: string;
  readonly pids: readonly number[];
};

/** Starts a supervisor with two running members in a separate process. */
async function aSupervisor(t: TestContext): Promise<Supervisor> {
  const folder = temporaryFolder(t);
  const source = join(import.meta.dirname, '..', '..', 'support', 'supervisor-process.ts');
  const child = spawn(process.execPath, [source, folder, FAKE_AGENT, script(t, FAKE_ETCD)], {
    stdio: ['pipe', 'pipe', 'inherit'],
  });
  t.after(async () => {
    child.kill('SIGKILL');
    await killOrphans(folder, new AbortController().signal);
    rmSync(folder, { recursive: true, force: true });
  });
  const pids: number[] = [];
  for await (const line of createInterface({ input: child.stdout })) {
    pids.push(Number(line.split(' ')[1]));
    if (pids.length === 4) {
      break;
    }
  }
  return { child, folder, pids };
}

const isGone = (pid: number): boolean => identityOf(pid) === undefined;

describe('a supervisor', () => {
  it('that was killed leaves orphans, which the next supervisor of its directory kills', async (t) => {
    const { child, folder, pids } = await aSupervisor(t);
    const identities = pids.map(identityOf).filter((each) => each !== undefined);
    assert.deepEqual(findOrphans(folder), []);
    child.kill('SIGKILL');
    await once(child, 'exit');
    // The orphans can also include child processes of these processes.
    const found = findOrphans(folder).map((orphan) => orphan.pid);
    assert.deepEqual(
      pids.filter((pid) => !found.includes(pid)),
      [],
    );
    assert.deepEqual(findOrphans(`${folder}x`), []);
    const { journal } = await aLocalCluster(t, { folder, size: 2 });
    assert.ok(journal.events.some((event) => event.kind === 'orphans-ended' && event.count >= 4));
    assert.deepEqual(identities.filter(isAlive), []);
  });

  it('kills its processes, however it exits', async (t) => {
    const { child, folder, pids } = await aSupervisor(t);
    child.stdin?.write('exit\n');
    assert.deepEqual(await once(child, 'exit'), [3, null]);
    // They were killed on exit, but the kernel may not have removed them yet.
    await killOrphans(folder, t.signal);
    assert.ok(pids.every(isGone));
  });

  for (const [signal, code] of [
    ['SIGINT', 130],
    ['SIGTERM', 143],
    ['SIGHUP', 129],
  ] as const) {
    it(`stops gracefully on ${signal} and exits with ${code}`, async (t) => {
      const { child, folder, pids } = await aSupervisor(t);
      child.kill(signal);
      assert.deepEqual(await once(child, 'exit'), [code, null]);
      assert.ok(pids.every(isGone));
      assert.ok(!existsSync(pathsOf(folder).lockFile));
    });
  }
});
