/** A fake Alertmanager that receives alerts from Prometheus and lets tests wait for them. */
import { json } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import * as v from 'valibot';
import type { Labels } from '../../../src/api/types/kubernetes.ts';
import { serveHttp } from '../../support/http-origin.ts';

const alertsSchema = v.array(v.object({ labels: v.record(v.string(), v.string()), endsAt: v.string() }));
type Alert = v.InferOutput<typeof alertsSchema>[number];

export type Alertmanager = {
  /** Host and port. */
  readonly address: string;
  /** Waits until an alert with these labels fires or, if `isFiring` is false, until no such alert fires. */
  readonly until: (labels: Labels, isFiring: boolean, timeoutMs: number) => Promise<void>;
  /** Rejects all pending waits. */
  readonly rejectWaits: (why: string) => void;
};

export async function startAlertmanager(t: TestContext): Promise<Alertmanager> {
  const alerts = new Map<string, Alert>();
  const listeners = new Set<(failure?: string) => void>();
  const notifyListeners = (failure?: string): void => {
    for (const listener of [...listeners]) {
      listener(failure);
    }
  };
  const origin = await serveHttp(t, async (request, response) => {
    for (const alert of v.parse(alertsSchema, await json(request))) {
      alerts.set(JSON.stringify(alert.labels), alert);
    }
    response.end();
    notifyListeners();
  });
  return {
    address: new URL(origin).host,
    rejectWaits: notifyListeners,
    until: (labels, isFiring, timeoutMs) => {
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const check = (failure?: string): void => {
        if (failure !== undefined) {
          reject(
            new Error(`${JSON.stringify(labels)} ${isFiring ? 'does not fire' : 'still fires'}: ${failure}`),
          );
        } else if ([...alerts.values()].some((alert) => fires(alert, labels)) === isFiring) {
          resolve();
        }
      };
      const timer = setTimeout(() => check(`after ${timeoutMs / 1_000} s`), timeoutMs);
      listeners.add(check);
      check();
      return promise.finally(() => {
        clearTimeout(timer);
        listeners.delete(check);
      });
    },
  };
}

/**
 * Returns whether the alert has these labels and is firing. Prometheus resends a firing alert long before its `endsAt`,
 * and also sends an update when the alert is resolved.
 */
function fires(alert: Alert, labels: Labels): boolean {
  return (
    Date.parse(alert.endsAt) > Date.now() &&
    Object.entries(labels).every(([label, value]) => alert.labels[label] === value)
  );
}
