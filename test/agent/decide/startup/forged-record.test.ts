/**
 * The formation record is the only Kubernetes object that an agent's token can write. These tests limit the damage that
 * a forged record can do.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { aRecord } from '../../../support/arbitraries.ts';
import fc from '../../../support/fast-check.ts';
import {
  AT_GATE,
  aMemberView,
  aSelf,
  dataVolume,
  discarding,
  recorded,
  running,
  UID,
} from '../../../support/member-view-fixture.ts';

const self = aSelf({ clusterUid: UID });

describe('a forged formation record', () => {
  it('does not harm a running member, which keeps serving or waits', () => {
    const kinds = new Set(['settled', 'wait', 'seal']);
    fc.assert(
      fc.property(aRecord, (record) => {
        const view = aMemberView({ self, volume: dataVolume(), etcd: running(), record: recorded(record) });
        assert.ok(kinds.has(decide(view).kind), decide(view).kind);
      }),
      { numRuns: 1_000 },
    );
  });

  it('never makes a member with data a seed; at worst, the data is quarantined', () => {
    const kinds = new Set(['resume', 'wait', 'block-formation', 'set-data-aside', 'write-marker', 'give-up']);
    const record = fc.oneof(aRecord, fc.constant({ ...discarding(), generation: 2 }));
    fc.assert(
      fc.property(record, (each) => {
        const view = aMemberView({ self, volume: dataVolume(), etcd: AT_GATE, record: recorded(each) });
        assert.ok(kinds.has(decide(view).kind), decide(view).kind);
      }),
      { numRuns: 1_000 },
    );
  });
});
