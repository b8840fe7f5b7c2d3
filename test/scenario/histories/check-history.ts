import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureOwnGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { LINEARIZABILITY } from '../../../scripts/tools/go-tools.ts';
import { runCommand } from '../../../src/runtime/run-external-command.ts';
import type { Operation } from './operation.ts';

/** Checking several minutes of a few clients takes less than a second. A longer check should be investigated. */
const CHECK_SECONDS_MAX = 60;
/** The checker has its own time limit. This timeout covers a stalled machine. */
const TIMEOUT_MS = 2 * CHECK_SECONDS_MAX * 1_000;

export type Verdict = { readonly isLinearizable: boolean; readonly explanation: string };

/**
 * Checks whether `history` is linearizable (see `linearizability/main.go`). Writes the history, and a visualization of
 * any violation, to files called `name` in `folder`.
 * @throws Error if the checker exceeds its time or memory limit
 */
export async function checkHistory(
  history: readonly Operation[],
  { folder, name }: { readonly folder: string; readonly name: string },
  signal: AbortSignal,
): Promise<Verdict> {
  const checker = await ensureOwnGoTool(LINEARIZABILITY, process.env, signal);
  const file = join(folder, `${name}.jsonl`);
  writeFileSync(file, history.map((operation) => `${JSON.stringify(operation)}\n`).join(''));
  const args = ['-seconds', String(CHECK_SECONDS_MAX), '-picture', join(folder, `${name}.html`), file];
  const command = { file: checker, args, environment: process.env, timeoutMs: TIMEOUT_MS };
  const result = await runCommand(command, signal);
  if (result.kind !== 'exited' || (result.code !== 0 && result.code !== 1)) {
    throw new Error(`failed to check ${file}: ${JSON.stringify(result)}`);
  }
  return { isLinearizable: result.code === 0, explanation: result.output.trim() };
}
