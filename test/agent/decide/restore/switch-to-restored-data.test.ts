import assert from 'node:assert/strict';
import { it } from 'node:test';
import { decide } from '../../../../src/agent/decide/decide.ts';
import { describeCases } from '../decision-case.ts';
import { NOT_TO_STOP, RESTORE_CASES } from './restore-cases.ts';

describeCases('the agent during a restore', RESTORE_CASES);

for (const [why, view] of Object.entries(NOT_TO_STOP)) {
  it(`the agent does not stop etcd if ${why}`, () => assert.notEqual(decide(view).kind, 'stop-etcd'));
}
