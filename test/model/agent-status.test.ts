import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { STAGES } from '../../src/model/agent-decision.ts';
import { type AgentStatus, parseAgentStatus } from '../../src/model/agent-status.ts';
import { anAgentStatus } from '../support/agent-status-fixture.ts';
import fc from '../support/fast-check.ts';

describe('the status of an agent', () => {
  it('is read back as another agent wrote it', () => {
    for (const stage of STAGES) {
      const status: AgentStatus = anAgentStatus({ stage });
      assert.deepEqual(parseAgentStatus(JSON.parse(JSON.stringify(status))), status);
    }
  });

  it('has null data if an older agent wrote it', () => {
    const { data: _omitted, ...older } = anAgentStatus();
    assert.deepEqual(parseAgentStatus(older), { ...older, data: null });
  });

  it('is invalid with an unknown stage', () => {
    const status = anAgentStatus();
    const parsed = parseAgentStatus({ ...status, decision: { ...status.decision, stage: 'done' } });
    assert.ok('invalid' in parsed);
    assert.match(parsed.invalid, /done/);
  });

  it('is invalid for arbitrary JSON, without throwing', () => {
    fc.assert(fc.property(fc.jsonValue(), (json) => assert.ok('invalid' in parseAgentStatus(json))));
  });
});
