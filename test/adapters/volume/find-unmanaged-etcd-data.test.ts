import assert from 'node:assert/strict';
import { mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { findUnmanagedData } from '../../../src/adapters/volume/find-unmanaged-etcd-data.ts';
import { encodeSegmentHead } from '../../support/wal-segment.ts';

const HEAD = encodeSegmentHead({ clusterId: 0xc1n, memberId: 0xa1n });
const SEGMENT = 'member/wal/0000000000000000-0000000000000000.wal';
const IDENTITY = { kind: 'present', clusterId: 'c1', memberId: 'a1' } as const;

/** Creates a volume with these files, keyed by path. Undefined content creates a directory. */
function aVolume(t: TestContext, files: Readonly<Record<string, string | Uint8Array | undefined>>): string {
  const root = mkdtempSync(join(tmpdir(), 'quorate-plain-'));
  t.after(() => rmSync(root, { recursive: true, force: true }));
  for (const [name, content] of Object.entries(files)) {
    const path = join(root, name);
    mkdirSync(content === undefined ? path : dirname(path), { recursive: true });
    if (content !== undefined) {
      writeFileSync(path, content);
    }
  }
  return root;
}

describe('the data of an unmanaged etcd', () => {
  it('is found at the root, or in a subdirectory with any name', async (t) => {
    for (const place of ['.', 'default.etcd', 'etcd', '.hidden', 'data/new.etcd']) {
      const root = aVolume(t, {
        [`${place}/${SEGMENT}`]: HEAD,
        'lost+found': undefined,
        'notes.txt': 'mine',
      });
      assert.deepEqual(await findUnmanagedData(root, t.signal), { ...IDENTITY, place });
    }
  });

  it('is not searched for in reserved directories or at deeper levels', async (t) => {
    const root = aVolume(t, {
      [`quarantine/${SEGMENT}`]: HEAD,
      [`restore/${SEGMENT}`]: HEAD,
      [`lost+found/${SEGMENT}`]: HEAD,
      [`backups/2026/monday/${SEGMENT}`]: HEAD,
    });
    assert.deepEqual(await findUnmanagedData(root, t.signal), { kind: 'none' });
  });

  it('is absent if there is neither a WAL nor a database', async (t) => {
    const root = aVolume(t, {
      'a/member': 'a file',
      'b/member/wal': undefined,
      'c/member/snap': undefined,
      'member.txt': '',
    });
    assert.deepEqual(await findUnmanagedData(root, t.signal), { kind: 'none' });
  });

  it('is reported with all its locations if there are several', async (t) => {
    const both = aVolume(t, { [SEGMENT]: HEAD, [`old.etcd/${SEGMENT}`]: HEAD });
    assert.deepEqual(await findUnmanagedData(both, t.signal), { kind: 'several', places: ['.', 'old.etcd'] });
    const linked = aVolume(t, { [`old.etcd/${SEGMENT}`]: HEAD });
    symlinkSync('old.etcd', join(linked, 'current'));
    assert.deepEqual(await findUnmanagedData(linked, t.signal), {
      kind: 'several',
      places: ['current', 'old.etcd'],
    });
  });

  it('counts as being in several locations if etcd has also started in data/', async (t) => {
    const root = aVolume(t, { [`old.etcd/${SEGMENT}`]: HEAD, 'data/member/snap': undefined });
    assert.deepEqual(await findUnmanagedData(root, t.signal), {
      kind: 'several',
      places: ['data', 'old.etcd'],
    });
  });

  it('is unreadable, not absent, if its WAL is torn or stored elsewhere', async (t) => {
    const torn = await findUnmanagedData(aVolume(t, { [`old.etcd/${SEGMENT}`]: 'garbage' }), t.signal);
    assert.ok(torn.kind === 'unreadable');
    assert.equal(torn.place, 'old.etcd');
    const bare = await findUnmanagedData(aVolume(t, { 'old.etcd/member/snap/db': 'db' }), t.signal);
    assert.ok(bare.kind === 'unreadable');
    assert.equal(bare.place, 'old.etcd');
    assert.match(bare.why, /database.*no WAL/);
  });

  it('causes an error if a directory cannot be read', async (t) => {
    const root = aVolume(t, { 'old.etcd/member/wal': 'a file' });
    await assert.rejects(findUnmanagedData(root, t.signal), /ENOTDIR/);
    symlinkSync('loop', join(root, 'loop'));
    rmSync(join(root, 'old.etcd'), { recursive: true });
    await assert.rejects(findUnmanagedData(root, t.signal), /ELOOP/);
    await assert.rejects(findUnmanagedData(join(root, 'vanished'), t.signal), /ENOENT/);
  });
});
