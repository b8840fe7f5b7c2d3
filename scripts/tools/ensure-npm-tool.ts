import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { runCommand } from '../../src/runtime/run-command.ts';
import { cacheDirectoryOf } from './cache-directory.ts';
import { assertPrepared } from './prepared-tools.ts';

/** A program that comes as an npm package, which would bring the checkout more than all of its own packages. */
export type NpmTool = { readonly name: string; readonly version: string; readonly program: string };

/** A server of Azure's blob protocol. */
export const AZURITE: NpmTool = { name: 'azurite', version: '3.35.0', program: 'azurite-blob' };

const INSTALL_MS_MAX = 10 * 60_000;

/** Path of the tool's script: from the cache, or installed into it. @throws Error with npm's last words */
export async function ensureNpmTool({ name, version, program }: NpmTool): Promise<string> {
  assertPrepared(name, process.env);
  const cache = join(cacheDirectoryOf(process.env), 'quorate', 'tools');
  const place = join(cache, `${name}@${version}`);
  if (!existsSync(place)) {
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
        const words = installed.kind === 'not-started' ? installed.reason : installed.output.slice(-500);
        throw new Error(`${name} ${version} cannot be installed: ${words}`);
      }
      // By one rename: whoever looks meanwhile finds all of it or nothing.
      await rename(staging, place);
    } finally {
      await rm(staging, { recursive: true, force: true });
    }
  }
  return join(place, 'node_modules', '.bin', program);
}
