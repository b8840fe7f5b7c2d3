import { dirname } from 'node:path';
import { Command, Option } from 'commander';
import { DEFAULT_ETCD_VERSION, type EtcdVersion, TESTED_ETCD_VERSIONS } from '../../model/etcd-version.ts';
import { type EtcdBinaries, isInstallProblem } from '../install/etcd-binaries.ts';
import { type InstallDeps, installDeps } from '../install/install-deps.ts';
import { etcdVersionsOf } from './etcd-version-arguments.ts';
import { installProgress } from './install-progress.ts';

const EXIT_FAILURE = 1;
const EXIT_USAGE = 2;

/** Sent by Ctrl-C, by `kill`, and when the terminal is closed. */
const INTERRUPTIONS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;

const HELP = `
Tries these sources of etcd, etcdctl and etcdutl in order, and verifies each binary by running it:
  1. ETCD_BIN: a directory that contains the binaries, or the path of etcd in that directory
  2. the cache: $XDG_CACHE_HOME/quorate/etcd/VERSION, or ~/.cache/quorate/etcd/VERSION by default
  3. etcd's Go modules, which are built into the cache if go is on the PATH
  4. the official release, which is downloaded into the cache and verified against its SHA256SUMS

Exit status: 0 if all versions are installed, 1 if any version is missing, 2 for a usage error.`;

/** Defines `quorate etcd install`. */
export function etcdInstallCommand(): Command {
  return (
    new Command('install')
      .description('find the etcd binaries, and install them if they are missing')
      .argument(
        '[VERSION...]',
        `etcd versions, such as ${DEFAULT_ETCD_VERSION} (the default), or "all" for ${TESTED_ETCD_VERSIONS.join(', ')}`,
      )
      .addOption(
        new Option('-o, --output <format>', 'output format').choices(['text', 'json']).default('text'),
      )
      .addHelpText('after', HELP)
      // commander exits with 1 on a usage error by default.
      .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : EXIT_USAGE))
      .action(async (args: readonly string[], options: { readonly output: string }, command: Command) => {
        const versions = etcdVersionsOf(args);
        if ('invalid' in versions) {
          command.error(versions.invalid, { exitCode: EXIT_USAGE });
        }
        process.exitCode = await installUntilInterrupted(versions, options.output);
      })
  );
}

/** Installs all versions and returns the exit code. A signal stops the installation and leaves no partial files. */
async function installUntilInterrupted(versions: readonly EtcdVersion[], format: string): Promise<number> {
  const interruption = new AbortController();
  const interrupt = (): void => interruption.abort();
  for (const name of INTERRUPTIONS) {
    process.once(name, interrupt);
  }
  const progress = installProgress(process.stderr, process.env);
  const printError = (text: string): void => {
    progress.stop();
    process.stderr.write(`${text}\n`);
  };
  try {
    const deps = installDeps(process.env, progress.report);
    const found = await installEach(versions, deps, printError, interruption.signal);
    process.stdout.write(format === 'json' ? formatJson(found) : formatText(found));
    return found.length === versions.length ? 0 : EXIT_FAILURE;
  } catch (error) {
    if (!interruption.signal.aborted) {
      throw error;
    }
    printError('Interrupted. Partially installed files were removed.');
    return EXIT_FAILURE;
  } finally {
    progress.stop();
    for (const name of INTERRUPTIONS) {
      process.off(name, interrupt);
    }
  }
}

/** Installs the versions one at a time, because a single build already uses all cores. */
async function installEach(
  versions: readonly EtcdVersion[],
  deps: InstallDeps,
  printError: (text: string) => void,
  signal: AbortSignal,
): Promise<readonly EtcdBinaries[]> {
  // Imported lazily, because it loads an HTTP client that other commands do not need at startup.
  const { installEtcd } = await import('../install/find-etcd.ts');
  const found: EtcdBinaries[] = [];
  for (const version of versions) {
    const result = await installEtcd(version, deps, signal);
    if (isInstallProblem(result)) {
      printError(result.message);
    } else {
      found.push(result);
    }
  }
  return found;
}

function formatJson(found: readonly EtcdBinaries[]): string {
  return `${JSON.stringify(found, null, 2)}\n`;
}

function formatText(found: readonly EtcdBinaries[]): string {
  return found.map(({ version, source, etcd }) => `etcd ${version} (${source}): ${dirname(etcd)}\n`).join('');
}
