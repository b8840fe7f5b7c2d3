/** Checks the GitHub workflows with actionlint. */
import { spawnSync } from 'node:child_process';
import { join } from 'node:path';
import { ensureGoTool } from './tools/ensure-go-tool.ts';
import { ACTIONLINT } from './tools/go-tools.ts';

// The result must not depend on whether shellcheck or pyflakes happen to be installed.
const flags = ['-shellcheck=', '-pyflakes=', '-verbose'];
const cwd = join(import.meta.dirname, '..');
process.exitCode = spawnSync(await ensureGoTool(ACTIONLINT), flags, { cwd, stdio: 'inherit' }).status ?? 1;
