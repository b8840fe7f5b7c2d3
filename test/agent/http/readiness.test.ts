import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { checkMemberReadiness } from '../../../src/agent/http/readiness.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';

describe('readiness', () => {
  it('is true for a voter through which a linearizable read succeeds', async (t) => {
    const etcd = aFakeEtcd();
    const ready = await checkMemberReadiness(anAgentStatus(), etcd.members, etcd.clientUrl(0), t.signal);
    assert.equal(ready.ready, true);
    assert.match(ready.why, /voter.*linearizable read/);
  });

  it('is false without a quorum, and includes etcd’s error', async (t) => {
    const etcd = aFakeEtcd(2);
    etcd.kill(1);
    const ready = await checkMemberReadiness(anAgentStatus(), etcd.members, etcd.clientUrl(0), t.signal);
    assert.equal(ready.ready, false);
    assert.match(ready.why, /linearizable read.*request timed out/);
  });

  it('is false before the member serves, without querying etcd', async (t) => {
    const etcd = aFakeEtcd();
    const { etcd: running, ...status } = anAgentStatus();
    const notReady = [
      anAgentStatus({ stage: 'promoting' }),
      { ...status, etcd: { ...running, isLearner: true } },
      { ...status, etcd: { ...running, state: 'starting' as const } },
    ];
    for (const each of notReady) {
      const { ready, why } = await checkMemberReadiness(each, etcd.members, etcd.clientUrl(0), t.signal);
      assert.deepEqual([ready, why], [false, 'Serving: Serving as leader.']);
    }
    assert.deepEqual(etcd.calls, []);
  });
});
