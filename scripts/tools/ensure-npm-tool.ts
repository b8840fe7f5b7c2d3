import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommand } from '../../src/runtime/run-external-command.ts';
import { cacheDirectoryOf } from './cache-directory.ts';
import { assertPrepared } from './prepared-tools.ts';

/**
 * A tool from an npm package. It is not a dependency of the checkout, because it would add more than all other packages
 * together.
 */
export type NpmTool = { readonly name: string; readonly version: string; readonly program: string };

/** An Azure Blob Storage emulator. */
export const AZURITE: NpmTool = { name: 'azurite', version: '3.35.0', program: 'azurite-blob' };

const INSTALL_MS_MAX = 10 * 60_000;

/** Returns the path of a tool's script, and installs it first if it is not cached. @throws Error with npm's output */
export async function ensureNpmTool({ name, version, program }: NpmTool): Promise<string> {
  assertPrepared(name, process.env);
  const cache = join(cacheDirectoryOf(process.env), 'quorate', 'tools');
  const directory = join(cache, `${name}@${version}`);
  if (!existsSync(directory)) {
    process.stderr.write(`Installing ${name} ${version} …\n`);
    await mkdir(cache, { recursive: true });
    const staging = await mkdtemp(join(cache, '.staging-'));
    try {
      await writeFile(join(staging, 'package.json'), '{ "private": true }\n');
      const args = ['install', '--ignore-scripts', '--no-audit', '--no-fund', `${name}@${version}`];
      const installed = await runCommand(
        { file: 'npm', args, cwd: staging, environment: process.env, timeoutMs: INSTALL_MS_MAX },
        AbortSignal.timeout(INSTALL_MS_MAX),
      );
      if (installed.kind !== 'exited' || installed.code !== 0) {
        const output = installed.kind === 'not-started' ? installed.reason : installed.output.slice(-500);
        throw new Error(`failed to install ${name} ${version}: ${output}`);
      }
      // Rename atomically, so that a concurrent process never sees a partial installation.
      await rename(staging, directory);
    } finally {
      await rm(staging, { recursive: true, force: true });
    }
  }
  return join(directory, 'node_modules', '.bin', program);
}
