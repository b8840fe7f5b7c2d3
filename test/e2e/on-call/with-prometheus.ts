import { join } from 'node:path';
import type { Ground } from '../support/ground.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { openTerminal } from '../support/terminal.ts';
import type { getOut } from './go-through.ts';
import { startPrometheus } from './prometheus.ts';

/** If set, Prometheus keeps its data in this directory after the test. */
const { QUORATE_E2E_PROMETHEUS: keptIn } = process.env;

export const NO_DEPLOYED_OPERATOR =
  readRunFacts().deployment === undefined ? 'Prometheus scrapes the operator in the cluster' : undefined;

export type Tools = Parameters<typeof getOut>[2];

export async function withPrometheus(ground: Ground, work: (tools: Tools) => Promise<void>): Promise<void> {
  const prometheus = await startPrometheus(ground, keptIn ?? join(ground.folder, 'prometheus'));
  try {
    await work({ prometheus, terminal: openTerminal(ground, ground.folder) });
  } finally {
    await prometheus.stop();
  }
}
