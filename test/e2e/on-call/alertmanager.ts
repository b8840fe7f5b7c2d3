/** As much of an Alertmanager as Prometheus talks to: it knows what fires, and tells who waits for it. */
import { json } from 'node:stream/consumers';
import type { TestContext } from 'node:test';
import * as v from 'valibot';
import type { Labels } from '../../../src/api/types/kubernetes.ts';
import { serveHttp } from '../../support/http-origin.ts';

const toldSchema = v.array(v.object({ labels: v.record(v.string(), v.string()), endsAt: v.string() }));
type Told = v.InferOutput<typeof toldSchema>[number];

export type Alertmanager = {
  /** Host and port. */
  readonly address: string;
  /** Resolves once an alert with these labels fires, or none does. */
  readonly until: (labels: Labels, isFiring: boolean, patienceMs: number) => Promise<void>;
  /** Whoever waits need not any more. */
  readonly giveUp: (why: string) => void;
};

export async function startAlertmanager(t: TestContext): Promise<Alertmanager> {
  const alerts = new Map<string, Told>();
  const listeners = new Set<(whyNot?: string) => void>();
  const tellAll = (whyNot?: string): void => {
    for (const listener of [...listeners]) {
      listener(whyNot);
    }
  };
  const origin = await serveHttp(t, async (request, response) => {
    for (const told of v.parse(toldSchema, await json(request))) {
      alerts.set(JSON.stringify(told.labels), told);
    }
    response.end();
    tellAll();
  });
  return {
    address: new URL(origin).host,
    giveUp: tellAll,
    until: (labels, isFiring, patienceMs) => {
      const { promise, resolve, reject } = Promise.withResolvers<void>();
      const check = (whyNot?: string): void => {
        if (whyNot !== undefined) {
          reject(
            new Error(`${JSON.stringify(labels)} ${isFiring ? 'does not fire' : 'still fires'}: ${whyNot}`),
          );
        } else if ([...alerts.values()].some((told) => fires(told, labels)) === isFiring) {
          resolve();
        }
      };
      const timer = setTimeout(() => check(`after ${patienceMs / 1_000} s`), patienceMs);
      listeners.add(check);
      check();
      return promise.finally(() => {
        clearTimeout(timer);
        listeners.delete(check);
      });
    },
  };
}

/** Prometheus tells of an alert again long before it would end by itself, and of its end. */
function fires(told: Told, labels: Labels): boolean {
  return (
    Date.parse(told.endsAt) > Date.now() &&
    Object.entries(labels).every(([label, value]) => told.labels[label] === value)
  );
}
