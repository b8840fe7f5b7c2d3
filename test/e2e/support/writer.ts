/** Runs a client Pod that writes continuously through the Service, and verifies at the end that no write was lost. */

import assert from 'node:assert/strict';
import * as v from 'valibot';
import type { Gap } from '../../../src/playground/demo/write-ledger.ts';
import { PORTS } from '../../../src/resources/ports.ts';
import { pause } from '../../../src/runtime/abort-signals.ts';
import { LEDGER_FILE, PROGRAM_PORT, startProgram } from './program-pod.ts';
import type { ClusterRef } from './test-cluster.ts';

type WriterReport = v.InferOutput<typeof reportSchema>;

export type Writer = {
  /** Starts a named section of the test. The longest write gap is reported for each section. */
  readonly section: (name: string) => Promise<void>;
  /** Resolves once `count` more writes were acknowledged. */
  readonly untilMore: (count: number) => Promise<void>;
  /** Stops writing, reads all keys back, and prints a report. Fails if a write is changed, or more than `lostMax` are lost. */
  readonly finish: (lostMax?: number) => Promise<WriterReport>;
};

const gapSchema = v.object({
  ms: v.number(),
  sinceMs: v.number(),
  failures: v.record(v.string(), v.number()),
});
const reportSchema = v.object({
  acknowledged: v.number(),
  lost: v.array(v.string()),
  changed: v.array(v.string()),
  sections: v.array(v.object({ name: v.string(), acknowledged: v.number(), longestGap: gapSchema })),
  readMs: v.number(),
});
const progressSchema = v.object({ acknowledged: v.number() });

/** The duration of one long-poll request to the writer. */
const WAIT_SECONDS = 10;
const RETRY_MS = 500;
/** If no write is acknowledged for this long, the cluster is broken. */
const MORE_MS_MAX = 120_000;
/** The time to read tens of thousands of keys on a busy machine. */
const FINISH_MS_MAX = 180_000;

/** Starts a writer for `cluster` on a node that is not in `notOn`. Resolves after the first acknowledged write. */
export async function startWriter(
  cluster: ClusterRef,
  notOn: readonly string[] = [],
  connection?: string,
): Promise<Writer> {
  const { testbed, space, name } = cluster;
  const pod = `writer-${name}`;
  await startProgram(cluster, {
    pod,
    files: ['writer-program.ts', LEDGER_FILE, 'gateway-client.ts'],
    environment:
      connection === undefined ? { HOST: `${name}-client.${space.namespace}:${PORTS.client}` } : {},
    connection,
    probePath: '/progress',
    notOn,
  });
  const callWriter = async (method: 'GET' | 'POST', path: string, timeoutMs: number): Promise<unknown> => {
    const place = { namespace: space.namespace, pod, port: PROGRAM_PORT };
    const answer = await testbed.access.askPod(place, { method, path, timeoutMs }, testbed.signal);
    if (answer.kind !== 'answered' || answer.status !== 200) {
      throw new Error(`the writer did not answer: ${JSON.stringify(answer)}`);
    }
    return JSON.parse(answer.body);
  };
  const acknowledged = async (more: number): Promise<number> => {
    const path = `/progress?more=${more}&wait=${WAIT_SECONDS}`;
    return v.parse(progressSchema, await callWriter('GET', path, WAIT_SECONDS * 2_000)).acknowledged;
  };
  const untilMore = (count: number): Promise<void> => waitForMore(cluster, acknowledged, count);
  await untilMore(1);
  return {
    section: async (section) => {
      await callWriter('POST', `/section?name=${encodeURIComponent(section)}`, WAIT_SECONDS * 1_000);
    },
    untilMore,
    finish: async (lostMax = 0) => {
      const report = v.parse(reportSchema, await callWriter('POST', '/finish', FINISH_MS_MAX));
      printReport(cluster, report);
      assert.deepEqual(
        report.lost.slice(lostMax, SHOWN_MAX),
        [],
        `${report.lost.length} acknowledged writes are lost`,
      );
      assert.deepEqual(
        report.changed.slice(0, SHOWN_MAX),
        [],
        `${report.changed.length} values have changed`,
      );
      return report;
    },
  };
}

const SHOWN_MAX = 10;

/** Waits for `count` more acknowledged writes. Retries on errors, because the API server may be briefly unavailable. */
async function waitForMore(
  { testbed, space, name }: ClusterRef,
  acknowledged: (more: number) => Promise<number>,
  count: number,
): Promise<void> {
  const deadlineMs = performance.now() + MORE_MS_MAX;
  let first: number | undefined;
  let last: unknown;
  while (performance.now() < deadlineMs && !testbed.signal.aborted) {
    try {
      const now = await acknowledged(first === undefined ? 0 : 1);
      first ??= now;
      if (now - first >= count) {
        return;
      }
      last = `only ${now - first} were acknowledged`;
    } catch (error) {
      last = error;
      await pause(RETRY_MS, testbed.signal);
    }
  }
  throw new Error(
    `${count} more writes to ${name} were not acknowledged within ${MORE_MS_MAX / 1000} s: ${String(last)}\n${space.view.describe()}`,
  );
}

function printReport(
  { testbed, name }: ClusterRef,
  { acknowledged, sections, lost, changed }: WriterReport,
): void {
  const verdict =
    lost.length + changed.length === 0 ? 'none lost' : `${lost.length} LOST, ${changed.length} CHANGED`;
  testbed.note(`writer of ${name}: ${acknowledged} acknowledged, ${verdict}`);
  for (const section of sections) {
    testbed.note(
      `  ${section.name}: ${section.acknowledged} acknowledged, longest gap ${gapText(section.longestGap)}`,
    );
  }
}

/** Describes a write gap with its start time and its errors. */
export function gapText({ ms, sinceMs, failures }: Gap): string {
  const why = Object.entries(failures)
    .map(([failure, count]) => `${count} × ${failure}`)
    .join(', ');
  return `${(ms / 1000).toFixed(3)} s${ms === 0 ? '' : ` from ${new Date(sinceMs).toISOString()}`}${why === '' ? '' : ` (${why})`}`;
}
