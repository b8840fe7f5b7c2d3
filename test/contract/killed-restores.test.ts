/** Whoever restores is killed at any instant: there is right data or none, and the next one ends with right data. */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { hashDatabase } from '../../src/adapters/etcd/etcdutl.ts';
import { createFolderStore } from '../../src/adapters/storage/folder-store.ts';
import { serveData } from '../../src/adapters/transfer/serve-data.ts';
import { createPrng, type Prng } from '../simulation/prng.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TEST_SEED } from '../support/test-seed.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { openClients, storeCluster } from './a-stored-cluster.ts';
import { BEGUN, type BuildOrder, type TakeOrder } from './restoring-process.ts';

const SEED = Number(process.env['QUORATE_KILL_SEED'] ?? TEST_SEED);
/** Of each of the two; `make soak` kills each 50 times. */
const KILLS = Number(process.env['QUORATE_KILLS'] ?? 5);
/** Of those that follow a killed one. */
const FINISHED_SHARE = 0.3;
const PROGRAM = join(import.meta.dirname, 'restoring-process.ts');
const VERSION = TRIED_ETCD_VERSIONS.at(-1) ?? '';

const folder = mkdtempSync(join(tmpdir(), 'quorate-killed-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const place = join(folder, 'job');
const volume = join(folder, 'volume');

test(`the Job that makes data is killed ${KILLS} times`, async (t) => {
  await using addresses = await claimLoopbackAddresses();
  const clients = openClients();
  t.after(() => clients.close());
  const dataDirectory = join(folder, 'original');
  const address = addresses.of(0);
  await using original = await startEtcd({ version: VERSION, address, dataDirectory, signal: t.signal });
  const store = createFolderStore(join(folder, 'store'));
  const packing = { store, key: undefined, compression: 'zstd' } as const;
  const { revision, hash } = await storeCluster(clients, original.clientUrl, [packing], t.signal);
  await original.stop();

  mkdirSync(place);
  const hasher = await installedHasher(t.signal);
  const order: BuildOrder = {
    store: join(folder, 'store'),
    place,
    version: VERSION,
    programs: {
      etcd: await installedEtcd(VERSION, t.signal),
      etcdutl: await etcdutlOf(VERSION, t.signal),
      hasher,
    },
    revision: Number(revision),
  };
  await killedAgainAndAgain(t, { work: 'build', order, folder: place }, async () => {
    const copy = join(folder, 'copy.db');
    // The hash is made in the file.
    copyFileSync(join(place, 'data', 'member', 'snap', 'db'), copy);
    assert.equal((await hashDatabase(hasher, copy, revision, t.signal)).hash, hash);
  });
});

test(`the agent that takes it is killed ${KILLS} times, and etcd starts on what it has`, async (t) => {
  await using addresses = await claimLoopbackAddresses();
  const address = addresses.of(0);
  const served = await serveData(join(place, 'data'), { host: address, port: 2384, identity: undefined });
  t.after(() => served.server.close());
  mkdirSync(volume);
  const source = { generation: 2, url: `http://${address}:2384`, listSha256: served.listSha256 };
  const given = contentOf(join(place, 'data'));
  await killedAgainAndAgain(t, { work: 'take', order: { volume, source }, folder: volume }, async () => {
    assert.deepEqual(contentOf(join(volume, 'data')), given);
  });
  const dataDirectory = join(volume, 'data');
  await using restored = await startEtcd({ version: VERSION, address, dataDirectory, signal: t.signal });
  const clients = openClients();
  t.after(() => clients.close());
  assert.ok((await clients.of(restored.clientUrl).getAll().keys()).length > 0);
});

type Restoring = {
  readonly work: 'build' | 'take';
  readonly order: BuildOrder | TakeOrder;
  /** Everything that it starts has this in its arguments. */
  readonly folder: string;
};

/** After each kill `data` is there whole, which `check` asserts, or not at all; and whole after each run that may end. */
async function killedAgainAndAgain(
  t: TestContext,
  restoring: Restoring,
  check: () => Promise<void>,
): Promise<void> {
  const data = join(restoring.folder, 'data');
  const { beganAtMs, ended } = await started(t, restoring);
  assert.deepEqual(await ended, [0, null]);
  const undisturbedMs = performance.now() - beganAtMs;
  await check();
  let left = 0;
  for (let kill = 0; kill < KILLS; kill++) {
    const random: Prng = createPrng(SEED * 1_000 + kill);
    rmSync(data, { recursive: true, force: true });
    const killed = await started(t, restoring);
    await delay(random.next() * undisturbedMs);
    killed.child.kill('SIGKILL');
    await killed.ended;
    endOthers(restoring.folder);
    if (existsSync(data)) {
      await check();
    } else {
      left += 1;
    }
    // Some are killed again before they are done.
    if (kill === KILLS - 1 || random.chance(FINISHED_SHARE)) {
      assert.deepEqual(await (await started(t, restoring)).ended, [0, null], `seed ${SEED}, kill ${kill}`);
      await check();
    }
  }
  t.diagnostic(
    `${restoring.work}: ${left} of ${KILLS} were killed before the data was there, which takes ${undisturbedMs.toFixed(0)} ms`,
  );
  assert.ok(left > 0, 'nothing was disturbed');
}

async function started(t: TestContext, { work, order }: Restoring) {
  const child: ChildProcess = spawn(process.execPath, [PROGRAM, work, JSON.stringify(order)], {
    stdio: ['ignore', 'pipe', 'inherit'],
    // It starts twice as fast.
    env: { ...process.env, NODE_COMPILE_CACHE: join(tmpdir(), 'quorate-compile-cache') },
    signal: t.signal,
    killSignal: 'SIGKILL',
  });
  const ended = once(child, 'exit');
  const [said] = await once(child.stdout ?? child, 'data');
  assert.equal(String(said), BEGUN);
  return { child, ended, beganAtMs: performance.now() };
}

/** What it has started ends with it, as in a container. */
function endOthers(folder: string): void {
  for (const pid of readdirSync('/proc').filter((name) => /^\d+$/.test(name))) {
    if (Number(pid) !== process.pid && argumentsOf(pid).includes(folder)) {
      process.kill(Number(pid), 'SIGKILL');
    }
  }
}

function argumentsOf(pid: string): string {
  try {
    return readFileSync(`/proc/${pid}/cmdline`, 'utf8');
  } catch {
    // It has ended meanwhile.
    return '';
  }
}

function contentOf(directory: string): Readonly<Record<string, string>> {
  const files = readdirSync(directory, { recursive: true, withFileTypes: true }).filter((each) =>
    each.isFile(),
  );
  return Object.fromEntries(
    files.map(({ parentPath, name }) => {
      const path = join(parentPath, name);
      return [path.slice(directory.length), digestOf(path)];
    }),
  );
}

function digestOf(path: string): string {
  return createHash('sha256').update(readFileSync(path)).digest('hex');
}
