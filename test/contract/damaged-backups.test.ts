/**
 * Damages about a hundred backups of real etcd in different ways. A restore must reject each and leave no files behind.
 */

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
import { createLocalDirectoryStore } from '../../src/adapters/backup-store/local-directory-store.ts';
import { folderOf } from '../../src/backup-catalog/backup-names.ts';
import { formatManifest, parseManifest } from '../../src/backup-catalog/manifest.ts';
import { type BackupKey, parseBackupKey } from '../../src/jobs/backup-format/encryption.ts';
import { buildFromRestorePoint } from '../../src/jobs/restore/build-from-restore-point.ts';
import { createPrivateEtcd } from '../../src/jobs/restore/temporary-etcd.ts';
import type { EtcdVersion } from '../../src/model/etcd-version.ts';
import { createPrng } from '../simulation/prng.ts';
import { startEtcd } from '../support/etcd-process.ts';
import { etcdutlOf, installedEtcd, installedHasher } from '../support/installed-etcd.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { versionOf } from '../support/render-input-fixture.ts';
import { TEST_SEED } from '../support/test-seed.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { DAMAGES, type Damage, filesIn, type StoredFiles } from './damage-cases.ts';
import { openClients, STORED_CLUSTER, storeCluster } from './stored-cluster-fixture.ts';

/** A different seed damages different positions. */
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
      const targets = FORM_NAMES.map((form) => ({
        ...FORMS[form],
        store: createLocalDirectoryStore(join(folder, cluster, form)),
      }));
      return await storeCluster(clients, etcd.clientUrl, targets, SIGNAL);
    }),
  );
  clients.close();
  programs = {
    etcd: await installedEtcd(VERSION, SIGNAL),
    etcdutl: await etcdutlOf(VERSION, SIGNAL),
    hasher: await installedHasher(VERSION, SIGNAL),
  };
  endRevision = hashes[0]?.revision ?? 0n;
});

after(() => rmSync(folder, { recursive: true, force: true }));

describe('a restore rejects', { concurrency: 3 }, () => {
  for (const [kind, { what, times, apply, ...rejection }] of DAMAGES.entries()) {
    it(`${what}, ${times} times`, async () => {
      for (let time = 0; time < times; time++) {
        const form = FORM_NAMES[time % FORM_NAMES.length] ?? 'plain';
        const random = createPrng(SEED * 10_000 + kind * 100 + time);
        const other = filesIn(join(folder, 'other', form));
        await assertRejected(form, { ...rejection, damage: (files) => apply(files, random, other) });
      }
    });
  }

  it('a missing or wrong key', async () => {
    const rejection = { codes: ['BACKUP_KEY_WRONG'], remedy: /\bSecret\b.*\bkey\b/ };
    for (const form of ['encrypted', 'both'] as const) {
      for (const key of [undefined, aKey('two')]) {
        await assertRejected(form, rejection, { key });
        await assertRejected(form, { ...rejection, isAtRevision: true }, { key });
      }
    }
  });

  it('a backup from a newer etcd', async () => {
    const rejection = { codes: ['BACKUP_TOO_NEW'], remedy: /\b3\.\d or newer\b/ };
    const { minor, ...version } = versionOf(VERSION);
    const older = { version: { ...version, minor: minor - 1 } };
    await assertRejected('plain', rejection, older);
    await assertRejected('both', { ...rejection, isAtRevision: true }, older);
  });

  it('a backup from a newer quorate release', async () => {
    const damage = ({ manifest }: StoredFiles): void => {
      const written = parseManifest(readFileSync(manifest, 'utf8'));
      assert.ok('format' in written);
      writeFileSync(manifest, formatManifest({ ...written, format: 2 as 1 }));
    };
    await assertRejected('plain', {
      codes: ['BACKUP_TOO_NEW'],
      remedy: /\bformat 2\b.*\bnewer release\b/,
      damage,
    });
  });
});

it('a restore accepts each of these backups if it is undamaged', async () => {
  for (const form of FORM_NAMES) {
    const trial = aTrial(form);
    const built = await restore(trial, { ...FORMS[form], isAtRevision: true });
    assert.equal(built.revision, endRevision);
    assert.ok(existsSync(join(trial, 'data', 'member', 'snap', 'db')));
  }
});

type Rejection = Pick<Damage, 'codes' | 'remedy' | 'isAtRevision'> & {
  readonly damage?: (files: StoredFiles) => void;
};

type RestoreOptions = {
  readonly isAtRevision?: boolean | undefined;
  readonly key: BackupKey | undefined;
  readonly version?: EtcdVersion;
};

async function assertRejected(
  form: Form,
  rejection: Rejection,
  options: Partial<RestoreOptions> = {},
): Promise<void> {
  const { codes, remedy, isAtRevision, damage } = rejection;
  const trial = aTrial(form);
  damage?.(filesIn(join(trial, 'store')));
  const restoring = restore(trial, { key: FORMS[form].key, isAtRevision, ...options });
  const label = `seed ${SEED}, ${form}`;
  await assert.rejects(
    restoring,
    (error: Error & { readonly code?: string }) => {
      assert.ok(codes.includes(error.code ?? ''), `${label}: ${error.code}: ${error.stack}`);
      assert.match(error.message, remedy, label);
      return true;
    },
    label,
  );
  assert.deepEqual([...readdirSync(trial), ...workIn(trial)], ['store', 'work'], label);
  rmSync(trial, { recursive: true });
}

/** Creates a directory that contains only a copy of the store in this form, and an empty work directory. */
function aTrial(form: Form): string {
  const trial = mkdtempSync(join(folder, 'trial-'));
  cpSync(join(folder, 'own', form), join(trial, 'store'), { recursive: true });
  mkdirSync(join(trial, 'work'));
  return trial;
}

function workIn(trial: string): readonly string[] {
  return readdirSync(join(trial, 'work'));
}

function restore(trial: string, { isAtRevision, key, version = versionOf(VERSION) }: RestoreOptions) {
  const { etcd, ...tools } = programs;
  const place = join(trial, 'store');
  return buildFromRestorePoint(
    { store: createLocalDirectoryStore(place), key, ...tools, etcd: createPrivateEtcd(etcd) },
    isAtRevision === true
      ? { kind: 'newest', folder: folderOf(STORED_CLUSTER), untilRevision: Number(endRevision) }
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
