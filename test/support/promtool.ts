import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { PROMTOOL } from '../../scripts/tools/go-tools.ts';
import { runCommand } from '../../src/runtime/run-external-command.ts';

/** A promtool test normally takes less than a second. */
const TIMEOUT_MS = 60_000;

/**
 * Writes `files`, runs promtool with the last file followed by the `more` arguments, and returns its output.
 * @throws Error with promtool's output if it fails
 */
export async function promtool(
  command: readonly string[],
  files: Readonly<Record<string, string>>,
  signal: AbortSignal,
  more: readonly string[] = [],
): Promise<string> {
  const program = await ensureGoTool(PROMTOOL);
  const folder = await mkdtemp(join(tmpdir(), 'promtool-'));
  try {
    for (const [name, text] of Object.entries(files)) {
      await writeFile(join(folder, name), text);
    }
    const args = [...command, Object.keys(files).at(-1) ?? '', ...more];
    const run = { file: program, args, cwd: folder, environment: process.env, timeoutMs: TIMEOUT_MS };
    const result = await runCommand(run, signal);
    if (result.kind === 'exited' && result.code === 0) {
      return result.output;
    }
    throw new Error('output' in result ? result.output : result.reason);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}
