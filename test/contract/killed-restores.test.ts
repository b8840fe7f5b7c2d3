/**
 * Kills a restore at random times. The data must be correct or absent, and the next attempt must produce correct data.
 */

import assert from 'node:assert/strict';
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { after, type TestContext, test } from 'node:test';
import { setTimeout as delay } from 'node:timers/promises';
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { hashDatabase } from '../../src/adapters/etcd/etcdutl.ts';
import { serveData } from '../../src/adapters/transfer/serve-data-directory.ts';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { createPrng, type Prng } from '../simulation/prng.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TEST_SEED } from '../support/test-seed.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { BEGUN, type BuildProcessConfig, type FetchProcessConfig } from './restoring-process.ts';
import { openClients, storeCluster } from './stored-cluster-fixture.ts';

const SEED = Number(process.env['QUORATE_KILL_SEED'] ?? TEST_SEED);
/** Kills per test. `make soak` uses 50. */
const KILLS = Number(process.env['QUORATE_KILLS'] ?? 5);
/** The probability that a killed run is followed by a run to completion. */
const FINISHED_SHARE = 0.3;
const PROGRAM = join(import.meta.dirname, 'restoring-process.ts');
const VERSION = TRIED_ETCD_VERSIONS.at(-1) ?? '';

const folder = mkdtempSync(join(tmpdir(), 'quorate-killed-'));
after(() => rmSync(folder, { recursive: true, force: true }));
const place = join(folder, 'job');
const volume = join(folder, 'volume');

test(`the Job that builds the data is killed ${KILLS} times`, async (t) => {
  await using addresses = await claimLoopbackAddresses();
  const clients = openClients();
  t.after(() => clients.close());
  const dataDirectory = join(folder, 'original');
  const address = addresses.of(0);
  await using original = await startEtcd({ version: VERSION, address, dataDirectory, signal: t.signal });
  const store = createLocalDirectoryStore(join(folder, 'store'));
  const target = { store, key: undefined, compression: 'zstd' } as const;
  const { revision, hash } = await storeCluster(clients, original.clientUrl, [target], t.signal);
  await original.stop();

  mkdirSync(place);
  // Only this version can hash keys that have leases.
  const hasher = await installedHasher(TESTED_ETCD_VERSIONS[2], t.signal);
  const config: BuildProcessConfig = {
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
  await killRepeatedly(t, { work: 'build', config, folder: place }, async () => {
    const copy = join(folder, 'copy.db');
    // Hashing modifies the file, so use a copy.
    copyFileSync(join(place, 'data', 'member', 'snap', 'db'), copy);
    assert.equal((await hashDatabase(hasher, copy, revision, t.signal))?.hash, hash);
  });
});

test(`the agent that fetches the data is killed ${KILLS} times, and etcd starts on the result`, async (t) => {
  await using addresses = await claimLoopbackAddresses();
  const address = addresses.of(0);
  const served = await serveData(join(place, 'data'), { host: address, port: 2384, identity: undefined });
  t.after(() => served.server.close());
  mkdirSync(volume);
  const source = { generation: 2, url: `http://${address}:2384`, listSha256: served.listSha256 };
  const expected = contentOf(join(place, 'data'));
  await killRepeatedly(t, { work: 'take', config: { volume, source }, folder: volume }, async () => {
    assert.deepEqual(contentOf(join(volume, 'data')), expected);
  });
  const dataDirectory = join(volume, 'data');
  await using restored = await startEtcd({ version: VERSION, address, dataDirectory, signal: t.signal });
  const clients = openClients();
  t.after(() => clients.close());
  assert.ok((await clients.of(restored.clientUrl).getAll().keys()).length > 0);
});

type Restoring = {
  readonly work: 'build' | 'take';
  readonly config: BuildProcessConfig | FetchProcessConfig;
  /** Every process of this restore has this path in its arguments. */
  readonly folder: string;
};

/** Asserts that `data` is complete (`check`) or absent after each kill, and complete after each finished run. */
async function killRepeatedly(
  t: TestContext,
  restoring: Restoring,
  check: () => Promise<void>,
): Promise<void> {
  const data = join(restoring.folder, 'data');
  const { beganAtMs, ended } = await startRestore(t, restoring);
  assert.deepEqual(await ended, [0, null]);
  const undisturbedMs = performance.now() - beganAtMs;
  await check();
  let left = 0;
  for (let kill = 0; kill < KILLS; kill++) {
    const random: Prng = createPrng(SEED * 1_000 + kill);
    rmSync(data, { recursive: true, force: true });
    const killed = await startRestore(t, restoring);
    await delay(random.next() * undisturbedMs);
    killed.child.kill('SIGKILL');
    await killed.ended;
    killChildren(restoring.folder);
    if (existsSync(data)) {
      await check();
    } else {
      left += 1;
    }
    // Some runs are killed several times in a row.
    if (kill === KILLS - 1 || random.chance(FINISHED_SHARE)) {
      assert.deepEqual(
        await (await startRestore(t, restoring)).ended,
        [0, null],
        `seed ${SEED}, kill ${kill}`,
      );
      await check();
    }
  }
  t.diagnostic(
    `${restoring.work}: ${left} of ${KILLS} runs were killed before the data was complete, which takes ${undisturbedMs.toFixed(0)} ms`,
  );
  assert.ok(left > 0, 'no kill interrupted a run');
}

async function startRestore(t: TestContext, { work, config }: Restoring) {
  const child: ChildProcess = spawn(process.execPath, [PROGRAM, work, JSON.stringify(config)], {
    stdio: ['ignore', 'pipe', 'inherit'],
    // The compile cache halves the startup time.
    env: { ...process.env, NODE_COMPILE_CACHE: join(tmpdir(), 'quorate-compile-cache') },
    signal: t.signal,
    killSignal: 'SIGKILL',
  });
  const ended = once(child, 'exit');
  const [output] = await once(child.stdout ?? child, 'data');
  assert.equal(String(output), BEGUN);
  return { child, ended, beganAtMs: performance.now() };
}

/** Kills the child processes of the restore, as the exit of a container would. */
function killChildren(folder: string): void {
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
    // The process has already exited.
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
