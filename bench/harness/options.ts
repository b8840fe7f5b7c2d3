/** Command-line options of the benchmarks. The playground loads this file at startup, so keep its imports small. */
import { InvalidArgumentError, Option } from 'commander';
import { DEFAULT_ETCD_VERSION, type EtcdVersion } from '../../src/model/etcd-version.ts';
import { parseEtcdVersionArgument } from '../../src/playground/commands/etcd-version-arguments.ts';
import { unwritableReason } from '../../src/playground/commands/write-demo-report-file.ts';
import { wholeNumber } from '../../src/runtime/cli/option-values.ts';

/** The value of `--json` that selects standard output. */
export const STDOUT = '-';

export function runsOption(defaultRuns: number, max = 1_000): Option {
  return new Option('--runs <n>', 'number of runs of each measurement')
    .argParser(wholeNumber(1, max))
    .default(defaultRuns);
}

/** Returns `--only`, which takes comma-separated groups and can be repeated. Groups keep the order of `groups`. */
export function onlyOption(groups: readonly string[]): Option {
  const choices = groups.join(', ');
  return new Option('--only <list>', `measure only these groups (comma-separated): ${choices}`).argParser(
    (text, previous: readonly string[] | undefined) => {
      const names = [...(previous ?? []), ...text.split(',').map((name) => name.trim())];
      const unknown = names.find((name) => !groups.includes(name));
      if (unknown !== undefined) {
        throw new InvalidArgumentError(`There is no group "${unknown}". Choose from: ${choices}.`);
      }
      return groups.filter((group) => names.includes(group));
    },
  );
}

export function etcdOption(): Option {
  return new Option('--etcd <version>', 'etcd version to measure')
    .argParser(parseVersion)
    .default(parseVersion(DEFAULT_ETCD_VERSION), DEFAULT_ETCD_VERSION);
}

/** Returns `--json`. The path is checked immediately, so that a typo does not discard a long measurement. */
export function jsonOption(): Option {
  return new Option('--json <file>', 'write the results as JSON to a file, or "-" for stdout').argParser(
    (path) => {
      const why = path === STDOUT ? undefined : unwritableReason(path);
      if (why !== undefined) {
        throw new InvalidArgumentError(
          `Cannot write the file: ${why}. Choose a file in a writable directory.`,
        );
      }
      return path;
    },
  );
}

/** Parses an option value that must be a number greater than 0. */
export function parsePositiveNumber(text: string): number {
  const value = Number(text);
  if (!Number.isFinite(value) || value <= 0) {
    throw new InvalidArgumentError('Specify a number greater than 0.');
  }
  return value;
}

function parseVersion(text: string): EtcdVersion {
  const version = parseEtcdVersionArgument(text);
  if ('invalid' in version) {
    throw new InvalidArgumentError(version.invalid);
  }
  return version;
}
