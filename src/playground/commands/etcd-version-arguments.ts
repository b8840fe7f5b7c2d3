/** Parses etcd versions on the command line. The benchmarks' options load this file at startup. */
import type { Command } from 'commander';
import {
  DEFAULT_ETCD_VERSION,
  type EtcdVersion,
  formatEtcdVersion,
  isSupported,
  parseEtcdVersion,
  SUPPORTED_MINORS,
  TESTED_ETCD_VERSIONS,
} from '../../model/etcd-version.ts';

/**
 * Parses arguments such as `3.6.16`, `v3.5.35` and `all` into a list of unique versions, in argument order. Returns the
 * default version if there are no arguments. `invalid` is an error sentence for the user.
 */
export function etcdVersionsOf(
  args: readonly string[],
): readonly EtcdVersion[] | { readonly invalid: string } {
  const requested = args.length === 0 ? [DEFAULT_ETCD_VERSION] : args;
  const versions = new Map<string, EtcdVersion>();
  for (const text of requested.flatMap((arg) => (arg === 'all' ? TESTED_ETCD_VERSIONS : [arg]))) {
    const version = parseEtcdVersionArgument(text);
    if ('invalid' in version) {
      return { invalid: `"${text}" is not a supported etcd version; specify ${FULL_VERSION}, or "all".` };
    }
    versions.set(formatEtcdVersion(version), version);
  }
  return [...versions.values()];
}

/** Parses a single version. `invalid` is an error sentence for the user. */
export function parseEtcdVersionArgument(text: string): EtcdVersion | { readonly invalid: string } {
  const version = parseEtcdVersion(text);
  return version === undefined || !isSupported(version)
    ? { invalid: `"${text}" is not a supported etcd version; specify ${FULL_VERSION}.` }
    : version;
}

/** Parses the value of `--etcd`. Exits with a usage error if the value is invalid. */
export function etcdVersionOf(text: string, command: Command): EtcdVersion {
  const version = parseEtcdVersionArgument(text);
  return 'invalid' in version ? command.error(`--etcd ${version.invalid}`) : version;
}

const FULL_VERSION = `a full version (${SUPPORTED_MINORS.map((minor) => `3.${minor}.x`).join(', ')}), such as ${DEFAULT_ETCD_VERSION}`;
