/** One cluster through all commands: real agents, real etcds. */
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

/** The commands on a state folder of their own, which are all to succeed; what runs is stopped after the test. */
function aStateFolder(t: TestContext) {
  const parent = mkdtempSync(join(tmpdir(), 'quorate-commands-'));
  const folder = join(parent, 'state');
  const env = { QUORATE_STATE: folder };
  const succeed = async (program: string, args: readonly string[]): Promise<Outcome> => {
    const outcome = await runProgram(program, args, env);
    assert.equal(outcome.code, 0, `${args.join(' ')}: ${outcome.stdout}${outcome.stderr}`);
    return outcome;
  };
  t.after(async () => {
    // Without its folder nobody finds the cluster any more, and it runs for ever.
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

/** Which of them leads may have changed since each last looked, so that is not asked. */
function assertServing({ members }: Status, size: number): void {
  assert.equal(members.length, size);
  for (const { name, role, stage, decision, reason } of members) {
    assert.ok(role === 'leader' || role === 'voter', `${name} is ${role}`);
    assert.equal(stage, 'serving');
    assert.ok(decision !== null && reason !== null);
  }
}

/** Puts, or reads back, one key through the first endpoint that answers. */
async function withKeys<T>(
  t: TestContext,
  status: Status,
  use: (api: ReturnType<typeof createEtcd3KeyValueApi>, clientUrl: string) => Promise<T>,
): Promise<T> {
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  return use(createEtcd3KeyValueApi(clients), status.endpoints[0] ?? '');
}

test('a cluster goes up, is scaled and hurt, goes down, and comes back with its data', async (t) => {
  const { folder, up, run, fail, status } = aStateFolder(t);

  const nobody = await fail('status');
  assert.equal(nobody.code, 1);
  assert.match(nobody.stderr, /^quorate: no cluster is running in .*state; start one with `quorate up`/);

  const welcome = await up('--size', '3');
  assert.match(welcome.stdout, /^Cluster demo runs: 3 members of etcd 3\.6\.16\.$/m);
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
  assert.match(running.stderr, /a cluster is already running in .* \(CLUSTER_RUNNING\)$/m);

  await run('scale', '5');
  assert.equal((await status()).members.length, 5);
  const killed = JSON.parse((await run('kill', 'leader', '--output', 'json')).stdout);
  assert.equal(killed.signal, 'SIGKILL');
  assert.match((await run('wipe', 'demo-4')).stdout, /^demo-4: lost its disk, /);
  await run('scale', '5');
  assertServing(await status(), 5);
  await run('scale', '3');
  const table = await run('status');
  assert.match(table.stdout, /^NAME +ROLE +ETCD +AGENT +ADDRESS +INDEX +DECISION +REASON$/m);
  assert.equal(table.stdout.match(/^demo-\d/gm)?.length, 3);

  const missing = await fail('kill', '7');
  assert.equal(missing.code, 1);
  assert.match(
    missing.stderr,
    /there is no member 7; there are demo-0, demo-1, demo-2 \(ORDINAL_INVALID\)$/m,
  );

  assert.match((await run('down')).stdout, /^The cluster is stopped; its data stays in /);
  assert.ok(first.members.every(({ pids }) => !existsSync(`/proc/${pids.agent}`)));
  assert.equal((await fail('down')).code, 1);

  await up();
  const again = await status();
  assert.equal(again.clusterId, first.clusterId);
  const page = await withKeys(t, again, (api, url) =>
    api.readPage(url, { from: 'kept', end: 'kept\0', limit: 1, revision: 0n }, t.signal),
  );
  assert.deepEqual(page.kind === 'answered' && page.page.entries, [{ key: 'kept', value: 'yes' }]);

  assert.match((await run('down', '--purge')).stdout, /is purged\.$/m);
  assert.equal(existsSync(folder), false);
});

test('a member that waits at the gate for a silent agent is no voter in the status', async (t) => {
  const { up, run, status } = aStateFolder(t);
  await up('--size', '2');
  await run('kill', '1', 'agent', '--signal', 'STOP');
  await run('kill', '1', 'etcd');
  const deadlineMs = performance.now() + 30_000;
  let role: string | undefined;
  while (role !== 'at-gate' && performance.now() < deadlineMs) {
    role = (await status()).members[1]?.role;
    assert.notEqual(role, 'voter', 'its etcd was killed and cannot have started');
  }
  assert.equal(role, 'at-gate');
  await run('kill', '1', 'agent', '--signal', 'CONT');
});

test('a cluster whose supervisor was killed is shown as it runs on, and taken up again', async (t) => {
  const { folder, up, fail, status } = aStateFolder(t);
  await up('--size', '3');
  const before = await status();
  assert.equal(before.isUnsupervised, false);
  const { pid } = JSON.parse(readFileSync(join(folder, 'supervisor.json'), 'utf8'));
  process.kill(pid, 'SIGKILL');

  // Each etcd logs that, and one that wrote to its supervisor died of it (SIGPIPE).
  const clients = createEtcd3Clients();
  t.after(() => clients.close());
  for (const url of before.endpoints) {
    const defragmented = await createEtcd3MaintenanceApi(clients).defragment(url, t.signal);
    assert.equal(defragmented.kind, 'answered');
  }
  const told = await fail('status', '--json');
  assert.equal(told.code, 1);
  const left = v.parse(statusSchema, JSON.parse(told.stdout));
  assert.equal(left.isUnsupervised, true);
  assertServing(left, 3);
  assert.deepEqual(
    left.members.map(({ pids }) => pids),
    before.members.map(({ pids }) => pids),
  );
  assert.match((await fail('status')).stdout, /^Its supervisor has died: .*`quorate up`/m);
  const refused = await fail('scale', '5');
  assert.match(refused.stderr, /its processes run on; `quorate up` .* \(SUPERVISOR_GONE\)$/m);

  await up();
  const after = await status();
  assert.deepEqual([after.isUnsupervised, after.clusterId], [false, before.clusterId]);
  assertServing(after, 3);
});

test('a cluster that has lost two of three disks goes on with what is left; one that needs no recovery is left alone', async (t) => {
  const { up, run, fail, status } = aStateFolder(t);
  await up('--size', '3');
  const before = await status();
  const put = await withKeys(t, before, (api, url) => api.put(url, 'kept', 'yes', t.signal));
  assert.equal(put.kind, 'acknowledged');
  const refused = await fail('recover');
  assert.match(refused.stderr, /3 of 3 members have their data, .* `quorate up` .* \(QUORUM_LEFT\)$/m);
  assertServing(await status(), 3);

  // One after the other, the first could have joined anew before the second is lost.
  await Promise.all([run('wipe', '0'), run('wipe', '1')]);
  const { stderr } = await run('recover');
  assert.match(stderr, /^demo-2: its log ends with entry \d+ of term \d+$/m);
  const after = await status();
  assertServing(after, 3);
  assert.notEqual(after.clusterId, before.clusterId);
  const page = await withKeys(t, after, (api, url) =>
    api.readPage(url, { from: 'kept', end: 'kept\0', limit: 1, revision: 0n }, t.signal),
  );
  assert.deepEqual(page.kind === 'answered' && page.page.entries, [{ key: 'kept', value: 'yes' }]);
});
