/** A hundred stored backups of real etcd, each damaged in another way: all are refused, and none leaves anything behind. */

import assert from 'node:assert/strict';
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { after, before, describe, it } from 'node:test';
import { createFolderStore } from '../../src/adapters/storage/folder-store.ts';
import { folderOf } from '../../src/catalog/backup-names.ts';
import { formatManifest, parseManifest } from '../../src/catalog/manifest.ts';
import { type BackupKey, parseBackupKey } from '../../src/jobs/format/key.ts';
import { buildSelectedData } from '../../src/jobs/restore/build-selected-data.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/spawn-private-etcd.ts';
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import { createPrng } from '../simulation/prng.ts';
import { versionOf } from '../support/a-render-input.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { TEST_SEED } from '../support/test-seed.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { NAMED, openClients, storeCluster } from './a-stored-cluster.ts';
import { DAMAGES, type Damage, filesIn, type StoredFiles } from './damages.ts';

/** Another one draws other places. */
const SEED = Number(process.env['QUORATE_DAMAGE_SEED'] ?? TEST_SEED);
const SIGNAL = AbortSignal.timeout(240_000);
const VERSION = TRIED_ETCD_VERSIONS.at(-1) ?? '';
const FORMS = {
  plain: { key: undefined, compression: 'none' },
  compressed: { key: undefined, compression: 'zstd' },
  encrypted: { key: aKey('one'), compression: 'none' },
  both: { key: aKey('one'), compression: 'zstd' },
} as const;
type Form = keyof typeof FORMS;
const FORM_NAMES = Object.keys(FORMS) as readonly Form[];

const folder = mkdtempSync(join(tmpdir(), 'quorate-damaged-'));
let endRevision = 0n;
let programs = { etcd: '', etcdutl: '', hasher: '' };

before(async () => {
  await using addresses = await claimLoopbackAddresses();
  const clients = openClients();
  const hashes = await Promise.all(
    ['own', 'other'].map(async (cluster, index) => {
      const address = addresses.of(index);
      const dataDirectory = join(folder, `${cluster}.etcd`);
      await using etcd = await startEtcd({ version: VERSION, address, dataDirectory, signal: SIGNAL });
      const packings = FORM_NAMES.map((form) => ({
        ...FORMS[form],
        store: createFolderStore(join(folder, cluster, form)),
      }));
      return await storeCluster(clients, etcd.clientUrl, packings, SIGNAL);
    }),
  );
  clients.close();
  programs = {
    etcd: await installedEtcd(VERSION, SIGNAL),
    etcdutl: await etcdutlOf(VERSION, SIGNAL),
    hasher: await installedHasher(SIGNAL),
  };
  endRevision = hashes[0]?.revision ?? 0n;
});

after(() => rmSync(folder, { recursive: true, force: true }));

describe('a restore refuses', { concurrency: 3 }, () => {
  for (const [kind, { what, times, apply, ...refusal }] of DAMAGES.entries()) {
    it(`${what}, ${times} times`, async () => {
      for (let time = 0; time < times; time++) {
        const form = FORM_NAMES[time % FORM_NAMES.length] ?? 'plain';
        const random = createPrng(SEED * 10_000 + kind * 100 + time);
        const other = filesIn(join(folder, 'other', form));
        await refused(form, { ...refusal, damage: (files) => apply(files, random, other) });
      }
    });
  }

  it('a key that is missing, or another one', async () => {
    const refusal = { codes: ['BACKUP_KEY_WRONG'], remedy: /name the Secret that has that key$/ };
    for (const form of ['encrypted', 'both'] as const) {
      for (const key of [undefined, aKey('two')]) {
        await refused(form, refusal, { key });
        await refused(form, { ...refusal, isAtRevision: true }, { key });
      }
    }
  });

  it('what a newer etcd has stored', async () => {
    const refusal = { codes: ['BACKUP_TOO_NEW'], remedy: /restore it into a cluster of 3\.\d or newer$/ };
    const { minor, ...version } = versionOf(VERSION);
    const older = { version: { ...version, minor: minor - 1 } };
    await refused('plain', refusal, older);
    await refused('both', { ...refusal, isAtRevision: true }, older);
  });

  it('what a newer release has stored', async () => {
    const damage = ({ manifest }: StoredFiles): void => {
      const written = parseManifest(readFileSync(manifest, 'utf8'));
      assert.ok('format' in written);
      writeFileSync(manifest, formatManifest({ ...written, format: 2 as 1 }));
    };
    await refused('plain', { codes: ['BACKUP_TOO_NEW'], remedy: /take a newer release of quorate$/, damage });
  });
});

it('a restore takes each of these backups as long as nothing has happened to it', async () => {
  for (const form of FORM_NAMES) {
    const trial = aTrial(form);
    const built = await restore(trial, { ...FORMS[form], isAtRevision: true });
    assert.equal(built.revision, endRevision);
    assert.ok(existsSync(join(trial, 'data', 'member', 'snap', 'db')));
  }
});

type Refusal = Pick<Damage, 'codes' | 'remedy' | 'isAtRevision'> & {
  readonly damage?: (files: StoredFiles) => void;
};

type Wish = {
  readonly isAtRevision?: boolean | undefined;
  readonly key: BackupKey | undefined;
  readonly version?: EtcdVersion;
};

async function refused(form: Form, refusal: Refusal, wish: Partial<Wish> = {}): Promise<void> {
  const { codes, remedy, isAtRevision, damage } = refusal;
  const trial = aTrial(form);
  damage?.(filesIn(join(trial, 'store')));
  const restoring = restore(trial, { key: FORMS[form].key, isAtRevision, ...wish });
  const seen = `seed ${SEED}, ${form}`;
  await assert.rejects(
    restoring,
    (error: Error & { readonly code?: string }) => {
      assert.ok(codes.includes(error.code ?? ''), `${seen}: ${error.code}: ${error.stack}`);
      assert.match(error.message, remedy, seen);
      return true;
    },
    seen,
  );
  assert.deepEqual([...readdirSync(trial), ...workIn(trial)], ['store', 'work'], seen);
  rmSync(trial, { recursive: true });
}

/** A folder with a copy of what is stored in this form, and nothing else. */
function aTrial(form: Form): string {
  const trial = mkdtempSync(join(folder, 'trial-'));
  cpSync(join(folder, 'own', form), join(trial, 'store'), { recursive: true });
  mkdirSync(join(trial, 'work'));
  return trial;
}

function workIn(trial: string): readonly string[] {
  return readdirSync(join(trial, 'work'));
}

function restore(trial: string, { isAtRevision, key, version = versionOf(VERSION) }: Wish) {
  const { etcd, ...tools } = programs;
  const place = join(trial, 'store');
  return buildSelectedData(
    { store: createFolderStore(place), key, ...tools, etcd: createPrivateEtcd(etcd) },
    isAtRevision === true
      ? { kind: 'newest', folder: folderOf(NAMED), untilRevision: Number(endRevision) }
      : { kind: 'named', name: relative(place, filesIn(place).manifest) },
    {
      version,
      dataDirectory: join(trial, 'data'),
      memberName: 'm0',
      peerUrl: 'http://127.0.0.1:2380',
      token: 'restored',
      bumpsRevision: true,
    },
    join(trial, 'work'),
    SIGNAL,
  );
}

function aKey(secret: string): BackupKey {
  const key = parseBackupKey(Buffer.alloc(32, secret).toString('base64'));
  assert.ok('bytes' in key);
  return key;
}
