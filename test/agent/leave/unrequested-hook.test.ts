import assert from 'node:assert/strict';
import { it } from 'node:test';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { createLoop } from '../../../src/agent/create-control-loop.ts';
import type { Decision } from '../../../src/model/agent-decision.ts';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { anAgentConfig } from '../../support/agent-config-fixture.ts';
import { captureLog } from '../../support/captured-log.ts';
import { aMarker, forming, SEED_TOKEN } from '../../support/member-view-fixture.ts';
import { noCertificates } from '../../support/no-certificates.ts';
import { anObservedAgent } from '../../support/observer-fixture.ts';

it('the agent keeps acting during a request to /leave if its Pod is not terminating', async (t) => {
  const agent = anObservedAgent(0, 0);
  agent.gate.ask();
  agent.cluster.writeRecord(formatFormationRecord(forming({ ordinal: 0 })));
  agent.volume.putMarker(aMarker({ clusterId: null, intent: { kind: 'seed', token: SEED_TOKEN } }));

  const stop = new AbortController();
  const decisions: string[] = [];
  const ports = {
    ...agent.etcd,
    clock: agent.clock,
    gate: agent.gate,
    api: agent.cluster.api,
    volume: agent.volume.store,
    agents: { status: async () => ({ kind: 'silent' }) },
    boot: { read: async () => ({ kind: 'silent' }) },
    takenPort: async () => undefined,
    certificates: noCertificates(),
    logger: captureLog().logger,
    metrics: createAgentMetrics(),
    // The loop sleeps once it has nothing more to do.
    waker: { sleep: async () => stop.abort() },
    onDecision: (_view: unknown, { kind }: Decision) => decisions.push(kind),
  };
  const loop = createLoop({ ...anAgentConfig(), ordinal: 0, podUid: 'pod-0' }, Object(ports), stop.signal);

  t.mock.method(ports.volume, 'read', () => new Promise(() => {}), { times: 1 });
  void loop.hook.run();
  await loop.run();

  assert.ok(loop.hook.isRunning());
  assert.equal(agent.gate.documents.length, 1, decisions.join());
});
