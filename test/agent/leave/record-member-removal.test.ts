import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createRemovalRecorder } from '../../../src/agent/leave/finish-removal.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import { aMarker, memberId } from '../../support/member-view-fixture.ts';

function createRecorder(signal: AbortSignal) {
  const volume = aFakeVolume();
  let written = 0;
  const record = createRemovalRecorder(
    volume.store,
    () => {
      written += 1;
    },
    signal,
  );
  return { volume, note: record, written: () => written };
}

describe('recording a member’s removal', () => {
  it('preserves the other marker fields, and calls onWritten', async (t) => {
    const { volume, note: record, written } = createRecorder(t.signal);
    const marker = aMarker({ released: true, logCleanFor: 6 });
    volume.putMarker(marker);
    await record(memberId(1));
    const found = await volume.store.read(t.signal);
    assert.ok(found.kind === 'readable');
    assert.deepEqual(found.marker, { kind: 'present', marker: { ...marker, removedMember: memberId(1) } });
    assert.equal(written(), 1);
  });

  it('writes nothing if there is no readable marker', async (t) => {
    const { volume, note: record, written } = createRecorder(t.signal);
    await record(memberId(1));
    volume.putMarkerText('garbled');
    await record(memberId(1));
    volume.makeUnreadable();
    await record(memberId(1));
    assert.equal(written(), 0);
  });

  it('fails if the volume is not writable', async (t) => {
    const { volume, note: record, written } = createRecorder(t.signal);
    volume.putMarker(aMarker());
    volume.fill();
    await assert.rejects(record(memberId(1)), { code: 'VOLUME_UNWRITABLE' });
    assert.equal(written(), 0);
  });
});
