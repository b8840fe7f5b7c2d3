import assert from 'node:assert/strict';
import { it } from 'node:test';
import { startAlertmanager } from '../on-call/alertmanager.ts';

const DOWN = { alertname: 'EtcdClusterDown', namespace: 'a' };

it('alerts from Prometheus resolve the waits for firing and for resolution', async (t) => {
  const manager = await startAlertmanager(t);
  const sendAlert = (labels: object, endsInMs: number): Promise<Response> =>
    fetch(`http://${manager.address}/api/v2/alerts`, {
      method: 'POST',
      body: JSON.stringify([{ labels, endsAt: new Date(Date.now() + endsInMs).toISOString() }]),
    });
  const fires = manager.until(DOWN, true, 10_000);
  await sendAlert({ ...DOWN, namespace: 'b' }, 60_000);
  await assert.rejects(manager.until(DOWN, true, 1), /"namespace":"a".* does not fire/);
  await sendAlert({ ...DOWN, severity: 'critical' }, 60_000);
  await fires;
  const isOver = manager.until(DOWN, false, 10_000);
  await sendAlert({ ...DOWN, severity: 'critical' }, -1);
  await isOver;
  const never = manager.until(DOWN, true, 10_000);
  manager.rejectWaits('Prometheus has exited');
  await assert.rejects(never, /Prometheus has exited/);
});
