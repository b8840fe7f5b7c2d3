import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { worstMessage } from '../../../../../src/operator/cluster/status/conditions/format-status-conditions.ts';
import fc from '../../../../support/fast-check.ts';
import {
  AnObservedCluster,
  aNewCluster,
  anObservedCluster,
} from '../../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../../support/observed-objects-fixture.ts';
import { anyFormedCluster } from '../../plan/arbitrary-formed-cluster.ts';
import { TABLE } from './evaluate-all-conditions-cases.ts';

const healthy = anObservedCluster(3);

for (const [type, cases] of Object.entries(TABLE)) {
  describe('a wrong operator flag', () => {
    it('is reported in the status of every cluster that has no other problem, because logs are rarely read', () => {
      const { observed } = anObservedCluster(3);
      const advised = new AnObservedCluster({ ...observed, advice: 'Correct the flag.' });
      assert.equal(advised.condition('Progressing'), 'False ClusterDomainWrong');
      assert.equal(advised.condition('Ready'), 'True AsWanted');
      assert.equal(advised.status.message, 'Correct the flag.');
    });
  });

  describe(`the condition ${type}`, () => {
    for (const [situation, observed, expected] of cases) {
      it(`is ${expected} when ${situation}`, () => {
        assert.equal(observed.condition(type), expected);
      });
    }
  });
}

describe('a new cluster that requests TLS', () => {
  it('is not reported as switching from plaintext', () => {
    const { conditions = [] } = aNewCluster().withSpec({ security: { tls: {} } }).status;
    const message = conditions.find(({ type }) => type === 'TLSReady')?.message ?? '';
    assert.match(message, /client=tls,peer=tls/);
    assert.doesNotMatch(message, /=plain/);
  });
});

describe('every condition', () => {
  it('appears once, with a reason and a full sentence', () => {
    fc.assert(
      fc.property(anyFormedCluster(), ({ status }) => {
        const types = status.conditions?.map(({ type }) => type);
        assert.deepEqual(types?.toSorted(), Object.keys(TABLE).toSorted());
        for (const { reason, message, type } of status.conditions ?? []) {
          assert.match(reason, /^[A-Z][A-Za-z]+$/);
          assert.match(message, /[.!…]$/, type);
        }
      }),
    );
  });

  it('changes its transition time only when its status changes', () => {
    fc.assert(
      fc.property(anyFormedCluster(), anyFormedCluster(), (first, second) => {
        const before = first.written();
        const after = second.after(before.status).later(1_000);
        const old = before.observed.cluster.status?.conditions ?? [];
        for (const condition of after.status.conditions ?? []) {
          const last = old.find(({ type }) => type === condition.type);
          const isSame = last?.status === condition.status;
          assert.equal(last?.lastTransitionTime === condition.lastTransitionTime, isSame);
        }
      }),
    );
  });

  it('keeps its transition time across reconciles while its status is unchanged', () => {
    const later = healthy.written().later(60_000);
    const times = later.status.conditions?.map(({ lastTransitionTime }) => lastTransitionTime);
    const unchanged = times?.filter((time) => time === new Date(NOW_MS).toISOString().replace('.000Z', 'Z'));
    assert.equal(unchanged?.length, 8, 'all except Degraded, because the agent reports are stale by now');
  });
});

describe('the message of the most severe condition', () => {
  it('is empty when all is well, and is truncated when it is long', () => {
    assert.equal(worstMessage([]), '');
    const message = 'x'.repeat(5_000);
    const finding = { type: 'Degraded', status: 'True', reason: 'VotersUnhealthy', message } as const;
    assert.equal(worstMessage([finding]).length, 1_024);
  });
});
