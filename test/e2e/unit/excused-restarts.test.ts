import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { EventView } from '../support/event-view.ts';
import { excusedWarnings, excuseFor } from '../support/excused-restarts.ts';
import { unexpectedWarnings } from '../support/expected-warning.ts';
import type { LogLine } from '../support/follow-logs.ts';

const fatal = (file: string, ts: string, error: string): LogLine => ({
  file,
  line: { level: 'fatal', ts, error },
});
const UNEQUAL = 'error validating peerURLs {…}: member count is unequal';

describe('restarts of etcd', () => {
  it('are excused once for each first start that saw a different member list, even if it is logged twice', () => {
    const lines = [
      fatal('demo-1.etcd.1.log', 't1', UNEQUAL),
      fatal('demo-1.etcd.2-previous.log', 't1', UNEQUAL),
      fatal('demo-10.etcd.1.log', 't2', UNEQUAL),
    ];
    assert.equal(excuseFor('demo-1', lines, [])?.most, 1);
  });

  it('are excused if the agent found the data of a removed member', () => {
    const line = { decision: 'set-data-aside', reason: 'RemovedData' };
    const excuse = excuseFor('demo-1', [], [{ file: 'demo-1.agent.1.log', line }]);
    assert.match(excuse?.why ?? '', /removed/);
  });

  it('are not excused by anything else', () => {
    const lines = [fatal('demo-1.etcd.1.log', 't1', 'listener failed')];
    assert.equal(excuseFor('demo-1', lines, []), undefined);
    assert.equal(excuseFor('demo-0', [fatal('demo-1.etcd.1.log', 't', UNEQUAL)], []), undefined);
  });
});

describe('a MemberGivesUp Warning for a lost identity', () => {
  const lostIdentity = (pod: string) =>
    ({
      type: 'Warning',
      about: 'EtcdCluster/demo',
      reason: 'MemberGivesUp',
      message: `${pod}: LostIdentity: The volume is empty.`,
    }) as EventView;

  it('is excused only for the member whose first start saw a different member list', () => {
    const excused = excusedWarnings([
      fatal('demo-1.etcd.2-previous.log', 't1', UNEQUAL),
      fatal('demo-2.etcd.1.log', 't1', 'listener failed'),
    ]);
    const events = ['demo-1', 'demo-2', 'demo-10'].map(lostIdentity);
    assert.deepEqual(unexpectedWarnings(events, excused), events.slice(1));
  });
});
