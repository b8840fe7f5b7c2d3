import { Command, Option } from 'commander';
import { DEFAULT_ETCD_VERSION, TESTED_ETCD_VERSIONS } from '../../model/etcd-version.ts';
import { etcdVersionsOf } from './cluster-arguments.ts';

/** Defines `quorate etcd`, which manages the etcd binaries on this machine. */
export function etcdCommand(): Command {
  return new Command('etcd')
    .description('find, build or download the etcd binaries')
    .addCommand(etcdInstallCommand());
}

const EXIT_USAGE = 2;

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
        const { installUntilInterrupted } = await import('./run-etcd-install.ts');
        process.exitCode = await installUntilInterrupted(versions, options.output);
      })
  );
}
