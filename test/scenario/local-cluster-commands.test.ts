/** Runs the playground commands against a cluster of real agents and real etcd processes. */
import assert from 'node:assert/strict';
import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import * as v from 'valibot';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MaintenanceApi } from '../../src/adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3KeyValueApi } from '../../src/playground/demo/etcd3-key-value-api.ts';
import { BUNDLE, type Outcome, runProgram, SOURCES } from '../support/run-program.ts';

const statusSchema = v.object({
  clusterId: v.nullable(v.string()),
  replicas: v.number(),
  isUnsupervised: v.boolean(),
  endpoints: v.array(v.string()),
  members: v.array(
    v.object({
      name: v.string(),
      ordinal: v.number(),
      role: v.string(),
      address: v.string(),
      pids: v.object({ agent: v.nullable(v.number()), etcd: v.nullable(v.number()) }),
      dataFolder: v.string(),
      stage: v.nullable(v.string()),
      decision: v.nullable(v.string()),
      reason: v.nullable(v.string()),
    }),
  ),
});

type Status = v.InferOutput<typeof statusSchema>;

/**
 * Returns functions that run commands on a new state directory. `up` and `run` must succeed. The cluster is stopped
 * after the test.
 */
function createPlayground(t: TestContext) {
  const parent = mkdtempSync(join(tmpdir(), 'quorate-commands-'));
  const folder = join(parent, 'state');
  const env = { QUORATE_STATE: folder };
  const succeed = async (program: string, args: readonly string[]): Promise<Outcome> => {
    const outcome = await runProgram(program, args, env);
    assert.equal(outcome.code, 0, `${args.join(' ')}: ${outcome.stdout}${outcome.stderr}`);
    return outcome;
  };
  t.after(async () => {
    // Stop the cluster first. Without its state directory, no command could find it, and it would run indefinitely.
    await runProgram(BUNDLE, ['down', '--purge'], env);
    rmSync(parent, { recursive: true, force: true });
  });
  return {
    folder,
    up: (...args: readonly string[]) => succeed(BUNDLE, ['up', ...args]),
    run: (...args: readonly string[]) => succeed(SOURCES, args),
    fail: (...args: readonly string[]) => runProgram(SOURCES, args, env),
    status: async (): Promise<Status> =>
      v.parse(statusSchema, JSON.parse((await succeed(SOURCES, ['status', '--json'])).stdout)),
  };
}

/**
 * Asserts that all members serve. Ignores which member leads, because the agents may have observed different leaders.
 */
function assertServing({ members }: Status, size: number): void {
  assert.equal(members.length, size);
  for (const { name, role, stage, decision, reason } of members) {
    assert.ok(role === 'leader' || role === 'voter', `${name} is ${role}`);
    assert.equal(stage, 'serving');
    assert.ok(decision !== null && reason !== null);
  }
}

/** Calls `use` with a key-value client for the first endpoint. */
async function withKeys<T>(
  t: TestContext,
  status: Status,
  use: (api: ReturnType<typeof createEtcd3KeyValueApi>, clientUrl: string) => Promise<T>,
): Promise<T> {
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  return use(createEtcd3KeyValueApi(clients), status.endpoints[0] ?? '');
}

test('a cluster starts, scales, survives faults, stops, and restarts with its data', async (t) => {
  const { folder, up, run, fail, status } = createPlayground(t);

  const notRunning = await fail('status');
  assert.equal(notRunning.code, 1);
  assert.match(notRunning.stderr, /^quorate: .*\/state\b.*`quorate up`.* \(CLUSTER_NOT_RUNNING\)$/m);

  const welcome = await up('--size', '3');
  assert.match(welcome.stdout, /^Cluster demo .*\b3 members\b.*\b3\.6\.16\b/m);
  assert.match(welcome.stdout, /^ {2}quorate kill leader$/m);
  const first = await status();
  assertServing(first, 3);
  for (const { name, ordinal, address, pids, dataFolder } of first.members) {
    assert.equal(name, `demo-${ordinal}`);
    assert.match(address, /^127\./);
    assert.ok(existsSync(`/proc/${pids.agent}`) && existsSync(`/proc/${pids.etcd}`));
    assert.ok(existsSync(join(dataFolder, 'member')));
  }
  const put = await withKeys(t, first, (api, url) => api.put(url, 'kept', 'yes', t.signal));
  assert.equal(put.kind, 'acknowledged');

  const running = await fail('up');
  assert.equal(running.code, 1);
  assert.match(running.stderr, /\/state\b.* \(CLUSTER_RUNNING\)$/m);

  await run('scale', '5');
  assert.equal((await status()).members.length, 5);
  const killed = JSON.parse((await run('kill', 'leader', '--output', 'json')).stdout);
  assert.equal(killed.signal, 'SIGKILL');
  assert.match((await run('wipe', 'demo-4')).stdout, /^demo-4: wiped /);
  await run('scale', '5');
  assertServing(await status(), 5);
  await run('scale', '3');
  const table = await run('status');
  assert.match(table.stdout, /^NAME +ROLE +ETCD +AGENT +ADDRESS +INDEX +DECISION +REASON$/m);
  assert.equal(table.stdout.match(/^demo-\d/gm)?.length, 3);

  const missing = await fail('kill', '7');
  assert.equal(missing.code, 1);
  assert.match(missing.stderr, /\bmember 7\b.* demo-0, demo-1, demo-2 \(ORDINAL_INVALID\)$/m);

  assert.match((await run('down')).stdout, /^Stopped\b.*\bremains in .*\/state\b/);
  assert.ok(first.members.every(({ pids }) => !existsSync(`/proc/${pids.agent}`)));
  assert.equal((await fail('down')).code, 1);

  await up();
  const again = await status();
  assert.equal(again.clusterId, first.clusterId);
  const page = await withKeys(t, again, (api, url) =>
    api.readPage(url, { from: 'kept', end: 'kept\0', limit: 1, revision: 0n }, t.signal),
  );
  assert.deepEqual(page.kind === 'answered' && page.page.entries, [{ key: 'kept', value: 'yes' }]);

  assert.match((await run('down', '--purge')).stdout, /\bDeleted\b.*\/state\b/);
  assert.equal(existsSync(folder), false);
});

test('status does not show a member as a voter while its etcd waits at the gate for a frozen agent', async (t) => {
  const { up, run, status } = createPlayground(t);
  await up('--size', '2');
  await run('kill', '1', 'agent', '--signal', 'STOP');
  await run('kill', '1', 'etcd');
  const deadlineMs = performance.now() + 30_000;
  let role: string | undefined;
  while (role !== 'at-gate' && performance.now() < deadlineMs) {
    role = (await status()).members[1]?.role;
    assert.notEqual(role, 'voter', 'etcd was killed and cannot have restarted');
  }
  assert.equal(role, 'at-gate');
  await run('kill', '1', 'agent', '--signal', 'CONT');
});

test('status shows a cluster whose supervisor was killed, and up takes the cluster over', async (t) => {
  const { folder, up, fail, status } = createPlayground(t);
  await up('--size', '3');
  const before = await status();
  assert.equal(before.isUnsupervised, false);
  const { pid } = JSON.parse(readFileSync(join(folder, 'supervisor.json'), 'utf8'));
  process.kill(pid, 'SIGKILL');

  // Defragmentation makes each etcd log a line. An etcd that logged to a pipe of the supervisor would die of SIGPIPE.
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  for (const url of before.endpoints) {
    const defragmented = await createEtcd3MaintenanceApi(clients).defragment(url, t.signal);
    assert.equal(defragmented.kind, 'answered');
  }
  const jsonStatus = await fail('status', '--json');
  assert.equal(jsonStatus.code, 1);
  const unsupervised = v.parse(statusSchema, JSON.parse(jsonStatus.stdout));
  assert.equal(unsupervised.isUnsupervised, true);
  assertServing(unsupervised, 3);
  assert.deepEqual(
    unsupervised.members.map(({ pids }) => pids),
    before.members.map(({ pids }) => pids),
  );
  assert.match((await fail('status')).stdout, /\bsupervisor\b.*`quorate up`/);
  const rejected = await fail('scale', '5');
  assert.match(rejected.stderr, /`quorate up`.* \(SUPERVISOR_GONE\)$/m);

  await up();
  const after = await status();
  assert.deepEqual([after.isUnsupervised, after.clusterId], [false, before.clusterId]);
  assertServing(after, 3);
});

test('recover restores a cluster that has lost two of three disks, and rejects a cluster that has a quorum', async (t) => {
  const { up, run, fail, status } = createPlayground(t);
  // The retained disks of the two removed members must not count as survivors.
  await up('--size', '5');
  await run('scale', '3');
  const before = await status();
  const put = await withKeys(t, before, (api, url) => api.put(url, 'kept', 'yes', t.signal));
  assert.equal(put.kind, 'acknowledged');
  const rejected = await fail('recover');
  assert.match(rejected.stderr, /\b3 of 3 members\b.*`quorate up`.* \(QUORUM_LEFT\)$/m);
  assertServing(await status(), 3);

  // Wipe both at once. Otherwise the first member could rejoin before the second disk is lost.
  await Promise.all([run('wipe', '0'), run('wipe', '1')]);
  const { stderr } = await run('recover');
  assert.match(stderr, /^demo-2: .*\bindex \d+, term \d+$/m);
  const after = await status();
  assertServing(after, 3);
  assert.notEqual(after.clusterId, before.clusterId);
  const page = await withKeys(t, after, (api, url) =>
    api.readPage(url, { from: 'kept', end: 'kept\0', limit: 1, revision: 0n }, t.signal),
  );
  assert.deepEqual(page.kind === 'answered' && page.page.entries, [{ key: 'kept', value: 'yes' }]);
});
