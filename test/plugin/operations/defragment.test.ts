import assert from 'node:assert/strict';
import { test } from 'node:test';
import { defragment, readEndpointStatus } from '../../../src/plugin/operations/defragment.ts';
import { anExamination } from '../../support/examination-fixture.ts';

/** IDs that exceed the precision of a JavaScript number. */
const [CLUSTER, LEADER] = ['14841639068965178418', '10276657743932975437'];

function statusOutput(member: string, leader: string, bytes: number): string {
  const header = `{"cluster_id":${CLUSTER},"member_id":${member},"revision":5}`;
  const status = `{"header":${header},"version":"3.6.16","dbSize":${bytes},"leader":${leader},"raftIndex":9,"raftTerm":2,"raftAppliedIndex":9,"dbSizeInUse":10}`;
  return `{"level":"warn","msg":"slow"}\n[{"Endpoint":"http://a:2379","Status":${status}}]\n`;
}

test('parses the 64-bit IDs in etcdctl output exactly, and ignores warnings', () => {
  const [status] = readEndpointStatus(statusOutput(LEADER, LEADER, 4096));
  assert.deepEqual(
    [status?.memberId, status?.clusterId, status?.dbSizeBytes],
    ['8e9e05c52164694d', 'cdf818194e3a8c32', 4096],
  );
  assert.deepEqual(readEndpointStatus('Error: context deadline exceeded'), []);
});

test('defragments members one at a time, and the leader last, after a leadership transfer', async (t) => {
  let leader = 0xa0;
  const done: string[] = [];
  const members = [0xa0, 0xa1, 0xa2];
  const capture = async (args: readonly string[], [endpoint = ''] = [] as readonly string[]) => {
    const ordinal = Number(/demo-(\d)/.exec(endpoint)?.[1]);
    if (args[0] === 'endpoint') {
      return statusOutput(
        String(members[ordinal]),
        String(leader),
        done.includes(`defrag ${ordinal}`) ? 100 : 900,
      );
    }
    if (args[0] === 'move-leader') {
      leader = Number.parseInt(args[1] ?? '', 16);
    }
    done.push(`${args[0]} ${ordinal}`);
    return '';
  };
  const found = await defragment({ capture, run: async () => 0 }, anExamination(), () => undefined, t.signal);
  assert.deepEqual(done, ['defrag 1', 'move-leader 0', 'defrag 2', 'defrag 0']);
  assert.deepEqual(
    found.map((each) => [each.member, each.beforeBytes, each.afterBytes]),
    [
      ['demo-1', 900, 100],
      ['demo-2', 900, 100],
      ['demo-0', 900, 100],
    ],
  );
});
