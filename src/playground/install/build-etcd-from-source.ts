import { mkdir, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { type CommandResult, runCommand } from '../../runtime/run-external-command.ts';
import { makeStagingFolder, publishToCache } from './binary-cache.ts';
import type { EtcdSourceResult, InstallDeps } from './etcd-binaries.ts';

/**
 * A build takes about 100 s on two cores with cached modules. One slow core that also downloads about 500 MB of modules
 * can take ten times as long.
 */
const BUILD_TIMEOUT_MS = 20 * 60_000;

/** `go version` does not use the network, so it is only slow on a cold disk. */
const GO_VERSION_TIMEOUT_MS = 30_000;

/** The maximum length of the go error message that is shown. */
const ERROR_CHARS_MAX = 300;

const MODULES = ['server', 'etcdctl', 'etcdutl'] as const;

/**
 * Builds `version` from its Go modules into the cache. A temporary module requires the three etcd modules at exactly
 * that version. `go install PACKAGE@VERSION` rejects them, because their go.mod files have replace directives.
 */
export async function buildEtcdFromSource(
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult> {
  const environment = { ...deps.environment, CGO_ENABLED: '0', GO111MODULE: 'on', GOWORK: 'off' };
  const go = { file: 'go', environment };
  const unavailable = describeFailure(
    await runCommand({ ...go, args: ['version'], timeoutMs: GO_VERSION_TIMEOUT_MS }, signal),
  );
  if (unavailable !== undefined) {
    return { refused: unavailable };
  }

  deps.report({ kind: 'step', version, source: 'go-build', text: 'building from Go modules' });
  await using staging = await makeStagingFolder(deps.cacheDirectory, version);
  const built = join(staging.path, 'built');
  await mkdir(built);
  await writeFile(join(staging.path, 'go.mod'), moduleFileOf(version));

  // -mod=mod lets go complete the go.mod file and write its go.sum.
  const args = ['build', '-mod=mod', '-trimpath', '-o', `${built}/`, ...MODULES.map(modulePathOf)];
  const failed = describeFailure(
    await runCommand({ ...go, args, cwd: staging.path, timeoutMs: BUILD_TIMEOUT_MS }, signal),
  );
  if (failed !== undefined) {
    return { refused: failed };
  }

  // go names a binary after its module, and the module of etcd itself is called "server".
  await rename(join(built, 'server'), join(built, 'etcd'));
  // The await is required, because the staging directory is removed when this function returns.
  return await publishToCache(built, version, 'go-build', deps, signal);
}

function modulePathOf(module: (typeof MODULES)[number]): string {
  return `go.etcd.io/etcd/${module}/v3`;
}

function moduleFileOf(version: string): string {
  const requirements = MODULES.map((module) => `\t${modulePathOf(module)} v${version}\n`).join('');
  return `module quorate.invalid/etcd-build\n\ngo 1.23\n\nrequire (\n${requirements})\n`;
}

function describeFailure(result: CommandResult): string | undefined {
  switch (result.kind) {
    case 'not-started':
      return result.reason === 'ENOENT' ? 'go is not on the PATH' : `go cannot be run: ${result.reason}`;
    case 'timed-out':
      return 'go timed out and was stopped';
    case 'exited':
      return result.code === 0 ? undefined : `go failed: ${lastErrorLine(result.output)}`;
  }
}

function lastErrorLine(output: string): string {
  const lines = output
    .split('\n')
    .filter((line) => line.trim() !== '' && !/^go: (downloading|added|upgraded) /.test(line));
  return (lines.at(-1) ?? 'no error output').trim().slice(-ERROR_CHARS_MAX);
}
