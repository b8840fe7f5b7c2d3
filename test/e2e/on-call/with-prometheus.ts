import { join } from 'node:path';
import { readRunFacts } from '../support/run-facts.ts';
import { openTerminal } from '../support/terminal.ts';
import type { Testbed } from '../support/testbed.ts';
import { startPrometheus } from './prometheus.ts';
import type { resolveIncident } from './run-incident.ts';

/** If set, Prometheus keeps its data in this directory after the test. */
const { QUORATE_E2E_PROMETHEUS: dataDirectory } = process.env;

export const NO_DEPLOYED_OPERATOR =
  readRunFacts().deployment === undefined
    ? 'Prometheus can scrape only an operator that runs in the cluster'
    : undefined;

export type Tools = Parameters<typeof resolveIncident>[2];

export async function withPrometheus(testbed: Testbed, work: (tools: Tools) => Promise<void>): Promise<void> {
  const prometheus = await startPrometheus(testbed, dataDirectory ?? join(testbed.folder, 'prometheus'));
  try {
    await work({ prometheus, terminal: openTerminal(testbed, testbed.folder) });
  } finally {
    await prometheus.stop();
  }
}
