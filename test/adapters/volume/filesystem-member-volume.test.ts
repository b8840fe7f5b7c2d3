import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempDisposableSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import {
  createFileVolumeStore,
  readWalBacklog,
} from '../../../src/adapters/volume/filesystem-member-volume.ts';
import { VolumeUnwritableError } from '../../../src/adapters/volume/member-volume-interface.ts';
import { dataDirectoryOf } from '../../../src/adapters/volume/move-data-directory.ts';
import type { Volume } from '../../../src/model/member-volume-state.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMarker } from '../../support/member-view-fixture.ts';
import { encodeSegmentHead } from '../../support/wal-segment.ts';

const { volumeId: _unused, ...FIELDS } = aMarker();
/** The UID of the standard unprivileged user on Linux. */
const UNPRIVILEGED_UID = 65_534;

function aRoot(t: TestContext): string {
  const root = mkdtempSync(join(tmpdir(), 'quorate-volume-'));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  return root;
}

const SEGMENT = '0000000000000000-0000000000000000.wal';

/** Creates a WAL, as if etcd had run with this data directory. */
function putWal(directory: string): void {
  mkdirSync(join(directory, 'member', 'wal'), { recursive: true });
  writeFileSync(
    join(directory, 'member', 'wal', SEGMENT),
    encodeSegmentHead({ clusterId: 0xc1n, memberId: 0xa1n }),
  );
}

const PROBE = join(import.meta.dirname, 'permission-probe.ts');

type Probed = {
  readonly volume: { readonly kind: string; readonly why: string; readonly denial?: object };
  readonly refusal: string;
};

/** Runs the probe, as an unprivileged user if the tests run as root, because permissions do not apply to root. */
function probe(root: string): Probed | undefined {
  const user = process.geteuid?.() === 0 ? { uid: UNPRIVILEGED_UID, gid: UNPRIVILEGED_UID } : {};
  const { stdout } = spawnSync(process.execPath, [PROBE, root], { ...user, encoding: 'utf8', cwd: root });
  return stdout === '' || stdout === null ? undefined : JSON.parse(stdout);
}

describe('a volume in a directory', () => {
  it('moves a corrupt marker to quarantine unchanged', async (t) => {
    const root = aRoot(t);
    const clock = aManualClock(Date.UTC(2026, 0, 2, 3, 4, 5, 678));
    const store = createFileVolumeStore(root, clock);
    writeFileSync(join(root, 'quorate.json'), '\0\0\0');
    await store.writeMarker(FIELDS);
    assert.deepEqual(readdirSync(join(root, 'quarantine')), ['2026-01-02T030405-678Z-quorate.json']);
    const kept = readFileSync(join(root, 'quarantine', '2026-01-02T030405-678Z-quorate.json'), 'utf8');
    assert.equal(kept, '\0\0\0');
  });

  it('reports an oversized marker as invalid without reading it', async (t) => {
    const root = aRoot(t);
    writeFileSync(join(root, 'quorate.json'), '');
    truncateSync(join(root, 'quorate.json'), 8 * 1024 ** 3);
    const volume = await createFileVolumeStore(root, aManualClock()).read(t.signal);
    assert.ok(volume.kind === 'readable' && volume.marker.kind === 'invalid');
    assert.match(volume.marker.why, /8589934592 bytes/);
  });

  it('quarantines all data, and records the reason and the time', async (t) => {
    const root = aRoot(t);
    const store = createFileVolumeStore(root, aManualClock(Date.UTC(2026, 0, 2, 3, 4, 5, 678)));
    mkdirSync(join(dataDirectoryOf(root), 'member', 'wal'), { recursive: true });
    writeFileSync(join(dataDirectoryOf(root), 'member', 'wal', '0.tmp'), 'kept');
    const place = await store.quarantineData('ForeignData', 'It belongs to another cluster.');
    assert.equal(place, join(root, 'quarantine', '2026-01-02T030405-678Z-ForeignData'));
    assert.equal(readFileSync(join(place, 'data', 'member', 'wal', '0.tmp'), 'utf8'), 'kept');
    assert.deepEqual(JSON.parse(readFileSync(join(place, 'note.json'), 'utf8')), {
      reason: 'ForeignData',
      message: 'It belongs to another cluster.',
      setAsideAt: '2026-01-02T03:04:05.678Z',
    });
    assert.equal(existsSync(dataDirectoryOf(root)), false);
  });

  it('does not re-create a missing volume as an empty volume', async (t) => {
    const root = join(aRoot(t), 'vanished');
    const store = createFileVolumeStore(root, aManualClock());
    await assert.rejects(store.quarantineData('RemovedData', 'It was removed.'), VolumeUnwritableError);
    await assert.rejects(store.writeMarker(FIELDS), VolumeUnwritableError);
    assert.equal(existsSync(root), false);
    assert.equal((await store.read(t.signal)).kind, 'unreadable');
  });

  it('is unreadable if it is not writable, because etcd could not start on it either', async (t) => {
    const root = aRoot(t);
    chmodSync(root, 0o555);
    const probed = probe(root);
    chmodSync(root, 0o755);
    if (probed === undefined) {
      t.skip('an unprivileged user cannot read this checkout, and permissions do not apply to root');
      return;
    }
    assert.equal(probed.volume.kind, 'unreadable');
    assert.match(probed.volume.why, /EACCES/);
    const [owner, user] = [statSync(root).uid, process.geteuid?.() === 0 ? UNPRIVILEGED_UID : undefined];
    assert.deepEqual(probed.volume.denial, user === undefined ? undefined : { owner, user });
    assert.match(probed.refusal, /EACCES.*mount.*permissions/);
    assert.deepEqual(readdirSync(root), []);
  });

  it('is unreadable if the marker is a directory or the data directory is a file', async (t) => {
    const roots = [aRoot(t), aRoot(t)] as const;
    mkdirSync(join(roots[0], 'quorate.json'));
    writeFileSync(dataDirectoryOf(roots[1]), 'a file');
    for (const root of roots) {
      const volume = await createFileVolumeStore(root, aManualClock()).read(t.signal);
      assert.equal(volume.kind, 'unreadable');
    }
  });

  it('is unreadable if the read was aborted', async (t) => {
    const volume = await createFileVolumeStore(aRoot(t), aManualClock()).read(AbortSignal.abort());
    assert.equal(volume.kind, 'unreadable');
  });

  it('adopts a member directory at the root, and leaves everything else there unchanged', async (t) => {
    const root = aRoot(t);
    const store = createFileVolumeStore(root, aManualClock());
    putWal(root);
    mkdirSync(join(root, 'lost+found'));
    writeFileSync(join(root, 'notes.txt'), 'mine');
    await store.adoptData('.');
    assert.deepEqual(readdirSync(root).toSorted(), ['data', 'lost+found', 'notes.txt']);
    assert.deepEqual(readdirSync(dataDirectoryOf(root)), ['member']);
    assert.equal(statSync(dataDirectoryOf(root)).mode & 0o777, 0o700);
  });

  it('adopts an entire directory, and creates no other directory', async (t) => {
    const root = aRoot(t);
    const store = createFileVolumeStore(root, aManualClock());
    putWal(join(root, 'default.etcd'));
    writeFileSync(join(root, 'default.etcd', 'notes.txt'), 'mine');
    await store.adoptData('default.etcd');
    assert.deepEqual(readdirSync(root), ['data']);
    assert.deepEqual(readdirSync(dataDirectoryOf(root)).toSorted(), ['member', 'notes.txt']);
  });

  it('finds and adopts data whose adoption was interrupted by a crash', async (t) => {
    const root = aRoot(t);
    const store = createFileVolumeStore(root, aManualClock());
    putWal(root);
    // Simulate a crash after the step before the rename.
    mkdirSync(dataDirectoryOf(root));
    assert.equal(placeOf(await store.read(t.signal)), '.');
    await store.adoptData('.');
    const volume = await store.read(t.signal);
    assert.equal(volume.kind === 'readable' && volume.wal.kind, 'present');
    assert.equal(placeOf(volume), undefined);
  });

  it('does not adopt data over existing data', async (t) => {
    const root = aRoot(t);
    const store = createFileVolumeStore(root, aManualClock());
    putWal(root);
    putWal(dataDirectoryOf(root));
    await assert.rejects(store.adoptData('.'), VolumeUnwritableError);
    putWal(join(root, 'default.etcd'));
    await assert.rejects(store.adoptData('default.etcd'), VolumeUnwritableError);
    assert.ok(existsSync(join(root, 'default.etcd', 'member', 'wal', SEGMENT)));
  });

  it('moves only etcd’s files when it quarantines data at the root', async (t) => {
    const root = aRoot(t);
    const store = createFileVolumeStore(root, aManualClock());
    putWal(root);
    writeFileSync(join(root, 'notes.txt'), 'mine');
    const place = await store.quarantineData('ForeignData', 'It belongs to another cluster.', '.');
    assert.deepEqual(readdirSync(place).toSorted(), ['data', 'note.json']);
    assert.ok(existsSync(join(place, 'data', 'member', 'wal', SEGMENT)));
    assert.deepEqual(readdirSync(root).toSorted(), ['notes.txt', 'quarantine']);
  });
});

describe('data that a restore has quarantined', () => {
  it('is cached by directory name, so its WAL is read only once', async (t) => {
    const { root, store, place } = await aDiscardedCopy(t);
    const before = discardedIn(await store.read(t.signal));
    rmSync(join(place, 'data', 'member', 'wal', SEGMENT));
    assert.deepEqual(discardedIn(await store.read(t.signal)), before);
    assert.equal(before.length, 1);
    const another = createFileVolumeStore(root, aManualClock());
    assert.deepEqual(discardedIn(await another.read(t.signal)), []);
  });

  it('is found by an agent that started later', async (t) => {
    const { root, store } = await aDiscardedCopy(t);
    const another = createFileVolumeStore(root, aManualClock());
    const [found] = discardedIn(await another.read(t.signal));
    assert.equal(found?.generation, 2);
    assert.deepEqual([found], discardedIn(await store.read(t.signal)));
  });

  it('replaces a database that etcd left without a WAL, which is quarantined', async (t) => {
    const { root, store, place } = await aDiscardedCopy(t);
    mkdirSync(join(dataDirectoryOf(root), 'member', 'snap'), { recursive: true });
    writeFileSync(join(dataDirectoryOf(root), 'member', 'snap', 'db'), 'restored');
    await store.restoreDiscardedData(relative(root, place));
    assert.ok(existsSync(join(dataDirectoryOf(root), 'member', 'wal', SEGMENT)));
    const [kept = '', ...others] = readdirSync(join(root, 'quarantine'));
    assert.match(kept, /-ForeignData$/);
    assert.deepEqual(others, []);
    assert.equal(
      readFileSync(join(root, 'quarantine', kept, 'data', 'member', 'snap', 'db'), 'utf8'),
      'restored',
    );
  });

  it('is moved back, and an unused download is reported until it is discarded', async (t) => {
    const { root, store, place } = await aDiscardedCopy(t);
    mkdirSync(join(root, 'restored', 'member'), { recursive: true });
    await store.restoreDiscardedData(relative(root, place));
    assert.deepEqual(Object(await store.read(t.signal)).download, {});
    await store.discardDownload();
    assert.deepEqual(readdirSync(root).toSorted(), ['data', 'quarantine', 'quorate.json']);
  });

  it('is not listed if a crash left only its metadata files', async (t) => {
    const { root, store, place } = await aDiscardedCopy(t);
    // Simulate a crash just before the data was quarantined, or just after it was moved back.
    renameSync(join(place, 'data'), dataDirectoryOf(root));
    const another = createFileVolumeStore(root, aManualClock());
    const volume = await another.read(t.signal);
    assert.equal(volume.kind === 'readable' && volume.wal.kind, 'present');
    assert.deepEqual(discardedIn(volume), []);
    await assert.rejects(store.restoreDiscardedData(relative(root, place)), VolumeUnwritableError);
    assert.ok(existsSync(join(dataDirectoryOf(root), 'member', 'wal', SEGMENT)), 'the data stays in place');
  });
});

/** Creates a volume whose data was quarantined for generation 2. */
async function aDiscardedCopy(t: TestContext) {
  const root = aRoot(t);
  const store = createFileVolumeStore(root, aManualClock());
  await store.writeMarker(FIELDS);
  putWal(dataDirectoryOf(root));
  const place = await store.quarantineData('DataDiscarded', 'A backup is restored.', undefined, 2);
  return { root, store, place };
}

function discardedIn(volume: Volume) {
  return volume.kind === 'readable' ? (volume.discarded ?? []) : [];
}

function placeOf(volume: Volume): string | undefined {
  return volume.kind === 'readable' && volume.wal.kind !== 'none' ? volume.wal.place : undefined;
}

const hex = (number: number) => number.toString(16).padStart(16, '0');

async function backlogOf(indexes: { wal?: number[]; snap?: number[] }) {
  using data = mkdtempDisposableSync(join(tmpdir(), 'wal-backlog-'));
  for (const [kind, list] of Object.entries(indexes)) {
    const directory = join(data.path, 'member', kind);
    mkdirSync(directory, { recursive: true });
    for (const name of ['0.tmp', ...list.map((index, at) => `${hex(at)}-${hex(index)}.${kind}`)]) {
      writeFileSync(join(directory, name), '');
    }
  }
  return await readWalBacklog(data.path);
}

it('counts the WAL segments that start after the last snapshot', async () => {
  const wal = [0, 100, 200, 300];
  assert.deepEqual(await backlogOf({ wal, snap: [50, 150] }), { snapshotIndex: 150n, segments: 2 });
  assert.deepEqual(await backlogOf({ wal, snap: [] }), { snapshotIndex: 0n, segments: 3 });
});

it('reports no backlog if the snapshot is in the last segment, or if there is no WAL', async () => {
  assert.equal(await backlogOf({ wal: [0, 100], snap: [100] }), undefined);
  assert.equal(await backlogOf({}), undefined);
});
