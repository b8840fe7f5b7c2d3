import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { emptyHistory } from '../../../src/agent/decide/update-decision-history.ts';
import { NOW_MS } from '../../support/member-view-fixture.ts';
import { anObservedAgent } from '../../support/observer-fixture.ts';
import { aFollower } from './collect-observations-fixture.ts';

const HISTORY = emptyHistory(NOW_MS);
const NEVER = new AbortController().signal;

/** Returns an agent at the gate that has observed once, and a function that lists the API calls of another view. */
async function atGate(agent = anObservedAgent(1, 3)) {
  agent.cluster.putPod('demo-0', 'pod-0', '127.80.0.10');
  agent.cluster.putPod('demo-2', 'pod-2', '127.80.0.12');
  agent.gate.ask();
  const callsOfView = async (confirming = false): Promise<readonly string[]> => {
    agent.cluster.calls.length = 0;
    await agent.observer.observe(HISTORY, confirming, NEVER);
    return agent.cluster.calls.toSorted();
  };
  return { ...agent, callsOfView, first: await callsOfView() };
}

describe('recent answers of the API server', () => {
  it('are reused by a member without data, whose view is then as old as the answers', async () => {
    const { clock, observer, callsOfView, first } = await atGate();
    assert.equal(first.length, 5);
    clock.advance(1_500);
    assert.deepEqual(await callsOfView(), []);
    const { askedAtMs, nowMs } = await observer.observe(HISTORY, false, NEVER);
    assert.equal(nowMs - askedAtMs, 1_500);
    clock.advance(1_000);
    assert.deepEqual(await callsOfView(), first);
  });

  it('are not reused to confirm a decision, or after the operator requests a recheck', async () => {
    const { observer, callsOfView, first } = await atGate();
    assert.deepEqual(await callsOfView(true), first);
    observer.requestRecheck();
    assert.deepEqual(await callsOfView(), first);
  });

  it('are not reused to start existing data', async () => {
    const { callsOfView, first } = await atGate(aFollower());
    assert.ok(first.includes('readRecord'));
    assert.deepEqual(await callsOfView(), first);
  });

  it('about the StatefulSet, the record and this Pod are read again around an action', async () => {
    const { observer, callsOfView } = await atGate();
    await callsOfView();
    assert.equal(observer.hasReusedAnswers, true);
    observer.invalidate();
    assert.deepEqual(await callsOfView(), ['readPod demo-1', 'readRecord', 'readStatefulSet']);
    assert.equal(observer.hasReusedAnswers, false);
  });

  it('exclude failures, and Pods that are missing, starting or being deleted', async () => {
    const { cluster, callsOfView, first } = await atGate();
    cluster.removePod('demo-0');
    cluster.deletePod('pod-1');
    cluster.putPod('demo-2', 'pod-2', '');
    await callsOfView(true);
    assert.deepEqual(
      await callsOfView(),
      first.filter((call) => call.startsWith('readPod')),
    );
    cluster.fail('unavailable');
    await callsOfView(true);
    assert.ok((await callsOfView()).includes('readRecord'));
  });
});
