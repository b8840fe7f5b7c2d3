import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { quotaInputsOf } from '../../../../src/agent/decide/disk-space/check-quota-fits-volume.ts';
import type { MemberView } from '../../../../src/model/agent-observed-state.ts';
import type { EtcdStatus } from '../../../../src/model/local-etcd-state.ts';
import type { Volume } from '../../../../src/model/member-volume-state.ts';
import {
  aMemberView,
  anAnsweringAgent,
  aSibling,
  dataVolume,
  emptyVolume,
  memberId,
  running,
} from '../../../support/member-view-fixture.ts';

const SIZE_BYTES = 512 * 1024 ** 2;

function sized(volume: Volume, databaseBytes: number): Volume {
  const space = { sizeBytes: SIZE_BYTES, freeBytes: SIZE_BYTES, leftBytes: SIZE_BYTES, databaseBytes };
  return volume.kind === 'readable' ? { ...volume, space } : volume;
}

function statusWith(dbSizeBytes: number): EtcdStatus {
  const etcd = running({ dbSizeBytes });
  assert.ok(etcd.kind === 'running');
  return etcd.status;
}

/** Returns an empty volume in a cluster whose voters have databases of 40 and 50 MB and report these quotas. */
function joining(...quotas: readonly (number | undefined)[]): MemberView {
  return aMemberView({
    volume: sized(emptyVolume(), 0),
    voterStatuses: new Map([
      [memberId(0), statusWith(40_000_000)],
      [memberId(2), statusWith(50_000_000)],
    ]),
    siblings: quotas.map((quotaBytes, index) => {
      const room = { leftBytes: 1, neededBytes: 1, ...(quotaBytes === undefined ? {} : { quotaBytes }) };
      return aSibling(index * 2, { agent: anAnsweringAgent({ hasData: true, room }) });
    }),
  });
}

describe('the database that a volume must hold', () => {
  it('is the local database, with its previous quota', () => {
    const volume = sized(dataVolume({ quotaBytes: 35_000_000 }), 36_000_000);
    const { databaseBytes, quotaBytes } = quotaInputsOf(aMemberView({ volume })) ?? {};
    assert.deepEqual([databaseBytes, quotaBytes], [36_000_000, 35_000_000]);
  });

  it('is the largest database of the voters for a joining member, with their largest quota', () => {
    const { databaseBytes, quotaBytes } = quotaInputsOf(joining(35_000_000, 45_000_000)) ?? {};
    assert.deepEqual([databaseBytes, quotaBytes], [50_000_000, 45_000_000]);
  });

  it('has no quota limit if one of the voters has the desired quota', () => {
    assert.equal(quotaInputsOf(joining(35_000_000, undefined))?.quotaBytes, Number.POSITIVE_INFINITY);
    assert.equal(quotaInputsOf(joining())?.quotaBytes, undefined);
  });

  it('is unknown if the file system does not report its size', () => {
    assert.equal(quotaInputsOf(aMemberView()), undefined);
  });
});
