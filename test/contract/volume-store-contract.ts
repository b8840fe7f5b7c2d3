import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import {
  type VolumeStore,
  VolumeUnwritableError,
} from '../../src/adapters/volume/member-volume-interface.ts';
import type { EtcdId } from '../../src/model/member.ts';
import type { ManualClock } from '../support/manual-clock.ts';
import { aMarker, CLUSTER, memberId } from '../support/member-view-fixture.ts';

/** A new, empty volume, and ways to change it. */
export type VolumeUnderContract = {
  readonly store: VolumeStore;
  readonly clock: ManualClock;
  /** Writes the data of this member, in `data/` or at the path that a plain etcd used. */
  readonly putData: (clusterId: EtcdId, memberId: EtcdId, place?: string) => void;
  /** Overwrites the marker with this text. */
  readonly putMarkerText: (text: string) => void;
  /** Fills the volume, so that no marker can be written. */
  readonly fill: () => void;
  /** Makes the volume unreadable. */
  readonly makeUnreadable: () => void;
};

const { volumeId: _unused, ...FIELDS } = aMarker();
const EARLIER = memberId(7);

/** Defines the tests that every VolumeStore must pass. */
export function volumeStoreContract(
  label: string,
  start: (t: TestContext) => Promise<VolumeUnderContract>,
): void {
  describe(`${label} satisfies the VolumeStore contract`, () => {
    it('reports a new volume as readable and empty', async (t) => {
      const { store } = await start(t);
      assert.partialDeepStrictEqual(await store.read(t.signal), {
        kind: 'readable',
        marker: { kind: 'none' },
        wal: { kind: 'none' },
        prunable: 0,
      });
    });

    it('assigns a volume ID once, and preserves it in later markers', async (t) => {
      const { store } = await start(t);
      const first = await store.writeMarker(FIELDS);
      assert.notEqual(first.volumeId, '');
      const second = await store.writeMarker({ ...FIELDS, released: true, generation: 2 });
      assert.deepEqual(second, { ...FIELDS, volumeId: first.volumeId, released: true, generation: 2 });
      const volume = await store.read(t.signal);
      assert.ok(volume.kind === 'readable');
      assert.deepEqual(volume.marker, { kind: 'present', marker: second });
    });

    it('assigns a different ID to each volume', async (t) => {
      const [one, other] = await Promise.all([start(t), start(t)]);
      const names = [await one.store.writeMarker(FIELDS), await other.store.writeMarker(FIELDS)];
      assert.notEqual(names[0]?.volumeId, names[1]?.volumeId);
    });

    it('reports the cluster and member that the data belongs to', async (t) => {
      const { store, putData } = await start(t);
      putData(CLUSTER, memberId(1));
      const volume = await store.read(t.signal);
      assert.ok(volume.kind === 'readable');
      assert.deepEqual(volume.wal, { kind: 'present', clusterId: CLUSTER, memberId: memberId(1) });
    });

    it('returns unknown for the WAL tail if there is no WAL', async (t) => {
      const { store, putData } = await start(t);
      assert.equal((await store.readLog(6, t.signal)).kind, 'unknown');
      putData(CLUSTER, memberId(1), 'default.etcd');
      assert.equal((await store.readLog(6, t.signal)).kind, 'unknown', 'etcd only starts on data/');
      putData(CLUSTER, memberId(1));
      assert.deepEqual(await store.readLog(6, t.signal), {
        kind: 'read',
        entries: 0n,
        lastIndex: 0n,
        lastV2Index: null,
      });
    });

    it('quarantines data and keeps the marker, so that the volume is empty but not new', async (t) => {
      const { store, putData } = await start(t);
      const marker = await store.writeMarker(FIELDS);
      putData(CLUSTER, memberId(1));
      assert.notEqual(await store.quarantineData('RemovedData', 'It was removed.'), '');
      assert.partialDeepStrictEqual(await store.read(t.signal), {
        kind: 'readable',
        marker: { kind: 'present', marker },
        wal: { kind: 'none' },
        prunable: 1,
      });
    });

    it('prunes only the oldest copies of this cluster’s own data', async (t) => {
      const { store, clock, putData } = await start(t);
      await store.writeMarker(FIELDS);
      for (const reason of [
        'ForeignData',
        'DataUnreadable',
        'RemovedData',
        'RemovedData',
        'DataTooOld',
      ] as const) {
        clock.advance(1_000);
        putData(CLUSTER, memberId(1));
        await store.quarantineData(reason, 'It was quarantined.');
      }
      const before = await store.read(t.signal);
      assert.equal(before.kind === 'readable' && before.prunable, 3);
      assert.equal(await store.pruneQuarantine(2), 1);
      assert.equal(await store.pruneQuarantine(2), 0);
      const after = await store.read(t.signal);
      assert.equal(after.kind === 'readable' && after.prunable, 2);
      assert.equal(await store.pruneQuarantine(0), 2);
    });

    it('keeps the quarantined data of an earlier cluster, which may be its last copy', async (t) => {
      const { store, clock, putData } = await start(t);
      await store.writeMarker({ ...FIELDS, clusterId: EARLIER });
      for (const clusterId of [EARLIER, EARLIER, CLUSTER]) {
        clock.advance(1_000);
        putData(clusterId, memberId(1));
        await store.quarantineData('RemovedData', 'It was removed.');
      }
      await store.writeMarker(FIELDS);
      const volume = await store.read(t.signal);
      assert.equal(volume.kind === 'readable' && volume.prunable, 1);
      assert.equal(await store.pruneQuarantine(0), 1);
      await store.writeMarker({ ...FIELDS, clusterId: EARLIER });
      const back = await store.read(t.signal);
      assert.equal(back.kind === 'readable' && back.prunable, 2);
    });

    for (const place of ['.', 'default.etcd', 'demo']) {
      it(`finds the data of a plain etcd at ${place}, and adopts it unchanged`, async (t) => {
        const { store, putData } = await start(t);
        putData(CLUSTER, memberId(1), place);
        const present = { kind: 'present', clusterId: CLUSTER, memberId: memberId(1) } as const;
        const before = await store.read(t.signal);
        assert.deepEqual(before.kind === 'readable' && before.wal, { ...present, place });
        await store.adoptData(place);
        const after = await store.read(t.signal);
        assert.deepEqual(after.kind === 'readable' && after.wal, present);
      });

      it(`quarantines the data of a plain etcd at ${place}`, async (t) => {
        const { store, putData } = await start(t);
        putData(CLUSTER, memberId(1), place);
        assert.notEqual(
          await store.quarantineData('ForeignData', 'It belongs to another cluster.', place),
          '',
        );
        assert.partialDeepStrictEqual(await store.read(t.signal), {
          kind: 'readable',
          marker: { kind: 'none' },
          wal: { kind: 'none' },
          prunable: 0,
        });
      });
    }

    it('checks only data/ if that directory has data or the volume has a marker', async (t) => {
      const { store, putData } = await start(t);
      putData(CLUSTER, memberId(1), 'default.etcd');
      putData(CLUSTER, memberId(2));
      const present = { kind: 'present', clusterId: CLUSTER, memberId: memberId(2) } as const;
      const found = await store.read(t.signal);
      assert.deepEqual(found.kind === 'readable' && found.wal, present);
      await store.writeMarker(FIELDS);
      await store.quarantineData('RemovedData', 'It was removed.');
      const left = await store.read(t.signal);
      assert.deepEqual(left.kind === 'readable' && left.wal, { kind: 'none' });
    });

    it('reports the volume as unreadable, with the paths, if several directories have data', async (t) => {
      const { store, putData } = await start(t);
      putData(CLUSTER, memberId(1), 'old.etcd');
      putData(CLUSTER, memberId(1), 'default.etcd');
      const volume = await store.read(t.signal);
      assert.ok(volume.kind === 'unreadable' && volume.holdsData === true);
      assert.match(volume.why, /: default\.etcd, old\.etcd$/);
    });

    it('does not prune data that a user discarded', async (t) => {
      const { store, putData } = await start(t);
      await store.writeMarker(FIELDS);
      putData(CLUSTER, memberId(1));
      await store.quarantineData('DataDiscarded', 'A user discarded it.');
      const volume = await store.read(t.signal);
      assert.equal(volume.kind === 'readable' && volume.prunable, 0);
      assert.equal(await store.pruneQuarantine(0), 0);
    });

    it('lists data that a restore quarantined with its metadata, and moves it back unchanged', async (t) => {
      const { store, clock, putData } = await start(t);
      const marker = await store.writeMarker({ ...FIELDS, released: true, removedMember: memberId(7) });
      putData(CLUSTER, memberId(1));
      await store.quarantineData('DataDiscarded', 'A backup is restored.', undefined, 2);
      clock.advance(1_000);
      await store.writeMarker({ ...FIELDS, clusterId: EARLIER, generation: 2 });
      putData(EARLIER, memberId(2));
      await store.quarantineData('ForeignData', 'The restore was rolled back.');
      const volume = await store.read(t.signal);
      assert.ok(volume.kind === 'readable');
      const [copy, ...others] = volume.discarded ?? [];
      assert.ok(copy !== undefined);
      const { place, ...known } = copy;
      assert.deepEqual(known, { clusterId: CLUSTER, memberId: memberId(1), generation: 2, marker });
      assert.deepEqual(others, []);
      await store.restoreDiscardedData(place);
      const after = await store.read(t.signal);
      assert.ok(after.kind === 'readable');
      assert.deepEqual(after.wal, { kind: 'present', clusterId: CLUSTER, memberId: memberId(1) });
      assert.equal(after.discarded, undefined);
      await assert.rejects(store.restoreDiscardedData(place), VolumeUnwritableError);
    });

    it('lists data that was quarantined while the marker was invalid', async (t) => {
      const { store, putData, putMarkerText } = await start(t);
      putMarkerText('{"volumeId":');
      putData(CLUSTER, memberId(1));
      await store.quarantineData('DataDiscarded', 'A backup is restored.', undefined, 2);
      const volume = await store.read(t.signal);
      const [{ place: _anywhere, ...copy } = { place: '' }] =
        (volume.kind === 'readable' && volume.discarded) || [];
      assert.deepEqual(copy, { clusterId: CLUSTER, memberId: memberId(1), generation: 2 });
    });

    it('makes a discarded copy prunable once it is quarantined as RemovedData', async (t) => {
      const { store, putData } = await start(t);
      await store.writeMarker(FIELDS);
      putData(CLUSTER, memberId(1));
      await store.quarantineData('DataDiscarded', 'A backup is restored.', undefined, 2);
      const before = await store.read(t.signal);
      const place = before.kind === 'readable' ? before.discarded?.[0]?.place : undefined;
      await store.quarantineData('RemovedData', 'It was removed.', `${place}/data`);
      const after = await store.read(t.signal);
      assert.ok(after.kind === 'readable');
      assert.deepEqual([after.discarded, after.prunable], [undefined, 1]);
    });

    it('never prunes data that a restore quarantined', async (t) => {
      const { store, putData } = await start(t);
      await store.writeMarker(FIELDS);
      putData(CLUSTER, memberId(1));
      await store.quarantineData('DataDiscarded', 'A backup is restored.', undefined, 2);
      assert.equal(await store.pruneQuarantine(0), 0);
      const volume = await store.read(t.signal);
      assert.equal(volume.kind === 'readable' && volume.discarded?.length, 1);
    });

    it('reports a marker that cannot be parsed as invalid, and replaces it with a new volume ID', async (t) => {
      const { store, putMarkerText } = await start(t);
      const lost = await store.writeMarker(FIELDS);
      putMarkerText('{"volumeId":');
      const found = await store.read(t.signal);
      assert.ok(found.kind === 'readable' && found.marker.kind === 'invalid');
      assert.match(found.marker.why, /\bJSON\b/);
      const next = await store.writeMarker(FIELDS);
      assert.notEqual(next.volumeId, lost.volumeId);
      const volume = await store.read(t.signal);
      assert.deepEqual(volume.kind === 'readable' && volume.marker, { kind: 'present', marker: next });
    });

    it('fails to write a marker if the volume is full, and keeps the existing marker', async (t) => {
      const { store, fill } = await start(t);
      const marker = await store.writeMarker(FIELDS);
      fill();
      await assert.rejects(store.writeMarker({ ...FIELDS, released: true }), (error) => {
        assert.ok(error instanceof VolumeUnwritableError);
        assert.equal(error.code, 'VOLUME_UNWRITABLE');
        assert.match(error.message, /ENOSPC.*\bfree\b.*\bexpand\b/);
        return true;
      });
      const volume = await store.read(t.signal);
      assert.deepEqual(volume.kind === 'readable' && volume.marker, { kind: 'present', marker });
    });

    it('never reports an unreadable volume as empty', async (t) => {
      const { store, makeUnreadable } = await start(t);
      makeUnreadable();
      const volume = await store.read(t.signal);
      assert.ok(volume.kind === 'unreadable' && volume.why !== '');
      await assert.rejects(store.writeMarker(FIELDS), VolumeUnwritableError);
      await assert.rejects(store.quarantineData('RemovedData', 'It was removed.'), VolumeUnwritableError);
      await assert.rejects(store.adoptData('default.etcd'), VolumeUnwritableError);
      await assert.rejects(store.restoreDiscardedData('quarantine/1'), VolumeUnwritableError);
    });
  });
}
