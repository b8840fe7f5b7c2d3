import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ensureOwnGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { LINEARIZABILITY } from '../../../scripts/tools/go-tools.ts';
import { runCommand } from '../../../src/runtime/run-command.ts';
import type { Operation } from './operation.ts';

/** Minutes of a few clients take it less than a second; what takes longer has a reason worth knowing. */
const CHECK_SECONDS_MAX = 60;
/** It ends by itself; this is for a machine that stands still. */
const TIMEOUT_MS = 2 * CHECK_SECONDS_MAX * 1_000;

export type Verdict = { readonly isLinearizable: boolean; readonly explanation: string };

/**
 * Says whether `history` can have happened in one order (see `linearizability/main.go`), and leaves both it and a
 * picture of what is wrong in `folder`, under `name`.
 *
 * @throws Error when there is no verdict within the time and memory that it may take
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
    throw new Error(`no verdict on ${file}: ${JSON.stringify(result)}`);
  }
  return { isLinearizable: result.code === 0, explanation: result.output.trim() };
}
