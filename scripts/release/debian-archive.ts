import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { runTool } from '../run-command.ts';

/**
 * Downloads packages for any architecture from this machine's apt sources, with apt's signature checks. Each entry of
 * `packages` is a name or `name=version`. Installs nothing, and leaves the system's package lists unchanged.
 * @throws Error with apt's error output
 */
export async function downloadPackages(
  architecture: string,
  packages: readonly string[],
  folder: string,
): Promise<void> {
  const state = join(folder, '.apt');
  await mkdir(join(state, 'lists', 'partial'), { recursive: true });
  await mkdir(join(state, 'archives', 'partial'), { recursive: true });
  const settings = [
    `Dir::State=${state}`,
    `Dir::Cache=${state}`,
    'Dir::State::status=/dev/null',
    `APT::Architecture=${architecture}`,
    `APT::Architectures=${architecture}`,
    'APT::Sandbox::User=root',
    'Acquire::Languages=none',
  ].flatMap((setting) => ['-o', setting]);
  runTool('apt-get', ['update', '-qq', ...settings], folder);
  runTool('apt-get', ['download', '-qq', ...settings, ...packages], folder);
}
