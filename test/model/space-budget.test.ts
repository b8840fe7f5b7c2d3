import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { DEFAULT_ETCD_OPTIONS, type EtcdOptions } from '../../src/model/etcd-options.ts';
import {
  LOG_BYTES_MIN,
  LOG_SEGMENT_BYTES,
  optionsOn,
  QUOTA_BYTES_DEFAULT,
  quotaFitting,
  quotaOn,
  USABLE_SHARE,
  VOLUME_BYTES_MIN,
} from '../../src/model/space-budget.ts';
import fc from '../support/fast-check.ts';

const MEBIBYTE = 1024 ** 2;
const GIBIBYTE = 1024 ** 3;
/** etcd's own default (3.5 to 3.7). */
const REQUEST_BYTES = 1.5 * MEBIBYTE;
const ANY_BYTES = fc.integer({ min: VOLUME_BYTES_MIN, max: 64 * GIBIBYTE });

const empty = (sizeBytes: number) => ({ sizeBytes, databaseBytes: 0 });
const withArgs = (extraArgs: EtcdOptions['extraArgs']): EtcdOptions => ({ extraArgs });

/** The most that an etcd with these options takes, if its clients write no faster than it drops old log. */
function mostOf(options: EtcdOptions): number {
  const quota = options.quotaBackendBytes ?? QUOTA_BYTES_DEFAULT;
  const sinceSnapshot = (options.snapshotCount ?? 10_000) * REQUEST_BYTES;
  const kept = Number(options.extraArgs['max-wals'] ?? 5) * LOG_SEGMENT_BYTES;
  return 2 * quota + 3 * LOG_SEGMENT_BYTES + Math.max(sinceSnapshot, kept - LOG_SEGMENT_BYTES);
}

describe('what an etcd takes of its volume', () => {
  it('fits into every volume of the least size or more, whatever quota is wanted', () => {
    fc.assert(
      fc.property(ANY_BYTES, fc.option(ANY_BYTES, { nil: undefined }), (sizeBytes, quotaBackendBytes) => {
        const options = optionsOn(empty(sizeBytes), { ...DEFAULT_ETCD_OPTIONS, quotaBackendBytes }, 6);
        assert.ok(mostOf(options) <= sizeBytes * USABLE_SHARE, JSON.stringify(options));
      }),
    );
  });

  it('leaves the default quota alone on a volume of the default size', () => {
    assert.equal(quotaOn(empty(10 * GIBIBYTE), QUOTA_BYTES_DEFAULT), QUOTA_BYTES_DEFAULT);
    assert.equal(optionsOn(empty(10 * GIBIBYTE), DEFAULT_ETCD_OPTIONS, 6).quotaBackendBytes, undefined);
  });

  it('changes nothing on a volume that holds whatever etcd may take', () => {
    assert.deepEqual(optionsOn(empty(1024 * GIBIBYTE), DEFAULT_ETCD_OPTIONS, 5), DEFAULT_ETCD_OPTIONS);
  });

  it('is a quota of a few dozen megabytes on the smallest volume', () => {
    const quota = quotaFitting(VOLUME_BYTES_MIN);
    assert.equal(quota, Math.floor((VOLUME_BYTES_MIN * USABLE_SHARE - LOG_BYTES_MIN) / 2));
    assert.ok(quota > 32 * MEBIBYTE && quota < 40 * MEBIBYTE, String(quota));
  });
});

describe('the quota on a volume that is too small for what is wanted', () => {
  const wanted = 450 * MEBIBYTE;
  const fitting = quotaFitting(VOLUME_BYTES_MIN);
  const on = (databaseBytes: number, quotaBytes?: number) =>
    quotaOn({ sizeBytes: VOLUME_BYTES_MIN, databaseBytes, quotaBytes }, wanted);

  it('is what fits', () => {
    assert.equal(on(0), fitting);
    assert.equal(on(fitting, wanted), fitting);
  });

  it('stays what fits once the database has reached it, however often etcd starts', () => {
    assert.equal(on(fitting + REQUEST_BYTES, fitting), fitting);
  });

  it('stays what was wanted where the database is larger already: nobody is refused for an upgrade', () => {
    assert.equal(on(fitting + 1), wanted);
  });
});

describe('what is kept of old files', () => {
  const small = (extraArgs: EtcdOptions['extraArgs']) =>
    optionsOn(empty(VOLUME_BYTES_MIN), withArgs(extraArgs), 6).extraArgs;

  it('is less on a small volume, also where all of it was to be kept', () => {
    for (const given of [{}, { 'max-wals': '0' }, { 'max-wals': '9' }]) {
      assert.equal(small(given)['max-wals'], '2');
    }
  });

  it('stays what a user made it where that fits', () => {
    const own = { 'max-wals': '1', 'max-snapshots': '2' };
    assert.deepEqual(small(own), own);
  });

  it('counts the largest request that a user allows', () => {
    const countOf = (bytes: number) =>
      optionsOn(empty(VOLUME_BYTES_MIN), withArgs({ 'max-request-bytes': String(bytes) }), 6).snapshotCount;
    assert.ok((countOf(8 * MEBIBYTE) ?? 0) < (countOf(REQUEST_BYTES) ?? 0));
  });
});
