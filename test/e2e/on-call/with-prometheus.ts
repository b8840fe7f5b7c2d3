import { join } from 'node:path';
import type { Ground } from '../support/ground.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { openTerminal } from '../support/terminal.ts';
import type { getOut } from './go-through.ts';
import { startPrometheus } from './prometheus.ts';

/** If set, Prometheus keeps its data in this directory after the test. */
const { QUORATE_E2E_PROMETHEUS: dataDirectory } = process.env;

export const NO_DEPLOYED_OPERATOR =
  readRunFacts().deployment === undefined
    ? 'Prometheus can scrape only an operator that runs in the cluster'
    : undefined;

export type Tools = Parameters<typeof getOut>[2];

export async function withPrometheus(testbed: Ground, work: (tools: Tools) => Promise<void>): Promise<void> {
  const prometheus = await startPrometheus(testbed, dataDirectory ?? join(testbed.folder, 'prometheus'));
  try {
    await work({ prometheus, terminal: openTerminal(testbed, testbed.folder) });
  } finally {
    await prometheus.stop();
  }
}
