import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  fitOptionsToVolume,
  LOG_BYTES_MIN,
  LOG_SEGMENT_BYTES,
  logSegmentsFitting,
  loweredSettings,
  QUOTA_BYTES_DEFAULT,
  quotaFitting,
  quotaOn,
  USABLE_SHARE,
  VOLUME_BYTES_MIN,
} from '../../src/model/disk-space-budget.ts';
import { DEFAULT_ETCD_OPTIONS, type EtcdOptions } from '../../src/model/etcd-options.ts';
import fc from '../support/fast-check.ts';

const MEBIBYTE = 1024 ** 2;
const GIBIBYTE = 1024 ** 3;
/** etcd's own default (3.5 to 3.7). */
const REQUEST_BYTES = 1.5 * MEBIBYTE;
const ANY_BYTES = fc.integer({ min: VOLUME_BYTES_MIN, max: 64 * GIBIBYTE });

const empty = (sizeBytes: number) => ({ sizeBytes, databaseBytes: 0 });
const withArgs = (extraArgs: EtcdOptions['extraArgs']): EtcdOptions => ({ extraArgs });

/**
 * Returns the most disk space that etcd uses with these options, if clients write no faster than it purges old WAL
 * segments.
 */
function mostOf(options: EtcdOptions, sizeBytes: number): number {
  const quota = options.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT;
  const count = options.snapshotCount ?? 10_000;
  const untilTriggered = logSegmentsFitting(sizeBytes, quota) * LOG_SEGMENT_BYTES;
  const sinceSnapshot = count > 2_000 ? count * REQUEST_BYTES : untilTriggered;
  const kept = Number(options.extraArgs['max-wals'] ?? 5) * LOG_SEGMENT_BYTES;
  return 2 * quota + 3 * LOG_SEGMENT_BYTES + Math.max(sinceSnapshot, kept - LOG_SEGMENT_BYTES);
}

describe('the disk space that etcd uses', () => {
  it('fits on every volume of at least the minimum size, for any desired quota', () => {
    fc.assert(
      fc.property(ANY_BYTES, fc.option(ANY_BYTES, { nil: undefined }), (sizeBytes, quotaBackendBytes) => {
        const options = fitOptionsToVolume(
          empty(sizeBytes),
          { ...DEFAULT_ETCD_OPTIONS, quotaBackendBytes },
          6,
        );
        assert.ok(mostOf(options, sizeBytes) <= sizeBytes * USABLE_SHARE, JSON.stringify(options));
      }),
    );
  });

  it('leaves the default quota alone on a volume of the default size', () => {
    assert.equal(quotaOn(empty(10 * GIBIBYTE), QUOTA_BYTES_DEFAULT), QUOTA_BYTES_DEFAULT);
    assert.equal(
      fitOptionsToVolume(empty(10 * GIBIBYTE), DEFAULT_ETCD_OPTIONS, 6).quotaBackendBytes,
      undefined,
    );
  });

  it('needs no changed options on a volume that is large enough', () => {
    assert.deepEqual(
      fitOptionsToVolume(empty(1024 * GIBIBYTE), DEFAULT_ETCD_OPTIONS, 5),
      DEFAULT_ETCD_OPTIONS,
    );
  });

  it('is a quota of a few dozen megabytes on the smallest volume', () => {
    const quota = quotaFitting(VOLUME_BYTES_MIN);
    assert.equal(quota, Math.floor((VOLUME_BYTES_MIN * USABLE_SHARE - LOG_BYTES_MIN) / 2));
    assert.ok(quota > 32 * MEBIBYTE && quota < 40 * MEBIBYTE, String(quota));
  });
});

describe('the quota on a volume that is too small for the desired quota', () => {
  const desired = 450 * MEBIBYTE;
  const fitting = quotaFitting(VOLUME_BYTES_MIN);
  const on = (databaseBytes: number, quotaBytes?: number) =>
    quotaOn({ sizeBytes: VOLUME_BYTES_MIN, databaseBytes, quotaBytes }, desired);

  it('is what fits', () => {
    assert.equal(on(0), fitting);
    assert.equal(on(fitting, desired), fitting);
  });

  it('stays what fits once the database has reached it, however often etcd starts', () => {
    assert.equal(on(fitting + REQUEST_BYTES, fitting), fitting);
  });

  it('stays at the desired quota if the database is already larger, so that an upgrade does not block writes', () => {
    assert.equal(on(fitting + 1), desired);
  });
});

describe('the number of retained old files', () => {
  const small = (extraArgs: EtcdOptions['extraArgs']) =>
    fitOptionsToVolume(empty(VOLUME_BYTES_MIN), withArgs(extraArgs), 6).extraArgs;

  it('is lower on a small volume, even if it was unlimited', () => {
    for (const given of [{}, { 'max-wals': '0' }, { 'max-wals': '9' }]) {
      assert.equal(small(given)['max-wals'], '2');
    }
  });

  it('stays as the user set it if that fits', () => {
    const own = { 'max-wals': '1', 'max-snapshots': '2' };
    assert.deepEqual(small(own), own);
  });

  it('counts the largest request that a user allows', () => {
    const countOf = (bytes: number) =>
      fitOptionsToVolume(empty(16 * GIBIBYTE), withArgs({ 'max-request-bytes': String(bytes) }), 6)
        .snapshotCount;
    assert.ok((countOf(8 * MEBIBYTE) ?? 0) < (countOf(REQUEST_BYTES) ?? 0));
  });
});

describe('the settings that are lowered', () => {
  const lowered = (...[space, options, minor]: Parameters<typeof fitOptionsToVolume>) =>
    loweredSettings(options, fitOptionsToVolume(space, options, minor), minor);

  it('include a snapshot count of 2000 on a small volume, also if the user set more', () => {
    assert.deepEqual(lowered(empty(GIBIBYTE), { snapshotCount: 5_000, extraArgs: {} }, 6), [
      { name: 'quota-backend-bytes', requested: 2 * GIBIBYTE, effective: 269_762_048 },
      { name: 'snapshot-count', requested: 5_000, effective: 2_000 },
      { name: 'max-wals', requested: 5, effective: 2 },
    ]);
  });

  it('are none if everything fits', () => {
    const options = { quotaBackendBytes: MEBIBYTE, snapshotCount: 100, extraArgs: { 'max-wals': '2' } };
    assert.deepEqual(lowered(empty(GIBIBYTE), options, 6), []);
    assert.deepEqual(lowered(empty(50 * GIBIBYTE), DEFAULT_ETCD_OPTIONS, 6), []);
  });
});
