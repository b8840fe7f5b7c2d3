import assert from 'node:assert/strict';
import { test } from 'node:test';
import { readDecisions, readEtcdLogWarnings } from '../../../src/plugin/inspect/observe-cluster.ts';

const time = '2026-03-01T12:00:00.000Z';

test("reads only decisions and warnings from an agent's log", () => {
  const log = [
    JSON.stringify({ level: 30, time, decision: 'wait', reason: 'QuorumLost', msg: 'Waiting.' }),
    JSON.stringify({ level: 30, time, msg: 'agent started' }),
    JSON.stringify({ level: 40, time, msg: 'join failed' }),
    'Killed',
    '',
  ].join('\n');
  assert.deepEqual(
    readDecisions('demo-0', log).map(({ reason, message, isWarning }) => [reason, message, isWarning]),
    [
      ['QuorumLost', 'Waiting.', false],
      ['Warning', 'join failed', true],
    ],
  );
});

test("reads warnings from etcd's log without the requests that they quote", () => {
  const line = {
    level: 'warn',
    ts: time,
    msg: 'apply request took too long',
    request: 'put key:"a" value:"b"',
  };
  const log = [JSON.stringify(line), JSON.stringify({ ...line, level: 'info' }), 'panic: x'].join('\n');
  assert.deepEqual(readEtcdLogWarnings('demo-0', log), [
    { member: 'demo-0', atMs: Date.parse(time), message: line.msg, error: '' },
  ]);
});
