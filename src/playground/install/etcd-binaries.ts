import { homedir } from 'node:os';
import { isAbsolute, join } from 'node:path';

/** The sources of etcd binaries, in the order in which they are tried. */
export const ETCD_SOURCES = ['ETCD_BIN', 'cache', 'go-build', 'release'] as const;

export type EtcdSource = (typeof ETCD_SOURCES)[number];

/** The three binaries of an etcd release. All three are required. */
export const ETCD_PROGRAMS = ['etcd', 'etcdctl', 'etcdutl'] as const;

export type EtcdProgram = (typeof ETCD_PROGRAMS)[number];

/** The absolute paths of binaries that were run and reported `version`. */
export type EtcdBinaries = {
  /** The version, without a leading `v`. */
  readonly version: string;
  readonly source: EtcdSource;
} & Readonly<Record<EtcdProgram, string>>;

/** No source could provide the version. `tried` has the error of each source, in order. */
export type InstallProblem = {
  readonly code: 'ETCD_NOT_INSTALLED';
  readonly version: string;
  /** The requested version, the errors, and what to do. */
  readonly message: string;
  readonly tried: readonly { readonly source: EtcdSource; readonly why: string }[];
};

/** The result from one source: the binaries, or a clause that explains why the source failed. */
export type EtcdSourceResult = EtcdBinaries | { readonly refused: string };

export function isInstallProblem(result: EtcdBinaries | InstallProblem): result is InstallProblem {
  return 'code' in result;
}

/** Returns the paths of the binaries in `directory`, under their standard names. */
export function binariesIn(directory: string, version: string, source: EtcdSource): EtcdBinaries {
  return {
    version,
    source,
    etcd: join(directory, 'etcd'),
    etcdctl: join(directory, 'etcdctl'),
    etcdutl: join(directory, 'etcdutl'),
  };
}

/** The dependencies for finding and installing etcd. */
export type InstallDeps = {
  /** ETCD_BIN, PATH, XDG_CACHE_HOME, HTTP_PROXY, HTTPS_PROXY and NO_PROXY are read. Commands inherit all variables. */
  readonly environment: Readonly<Record<string, string | undefined>>;
  /** Contains one directory for each installed version. It is created when needed. */
  readonly cacheDirectory: string;
  /** The base URL of `vX/etcd-vX-linux-ARCH.tar.gz` and `vX/SHA256SUMS`, without a trailing slash. */
  readonly releaseBaseUrl: string;
  /** The values of `process.platform` and `process.arch`. */
  readonly platform: string;
  readonly arch: string;
  /** Called for each step, in order. It must not throw. */
  readonly report: (event: InstallEvent) => void;
};

/** A progress event of the search for a version. `text` and `why` are clauses that are shown to the user. */
export type InstallEvent = { readonly version: string; readonly source: EtcdSource } & (
  | { readonly kind: 'step'; readonly text: string }
  /** This source failed. `next` is the source that is tried next, or null if none is left. */
  | { readonly kind: 'refused'; readonly why: string; readonly next: EtcdSource | null }
  | { readonly kind: 'found'; readonly directory: string }
);

const OFFICIAL_RELEASES = 'https://github.com/etcd-io/etcd/releases/download';

/** Returns the dependencies for this process. `environment` is usually `process.env`. */
export function installDeps(
  environment: InstallDeps['environment'],
  report: InstallDeps['report'],
): InstallDeps {
  return {
    environment,
    cacheDirectory: join(xdgDirectory(environment, 'XDG_CACHE_HOME', '.cache'), 'quorate', 'etcd'),
    releaseBaseUrl: OFFICIAL_RELEASES,
    platform: process.platform,
    arch: process.arch,
    report,
  };
}

/**
 * Returns the directory in `variable`, or by default `belowHome` in the home directory. A relative path in the variable is
 * ignored (XDG Base Directory 0.8).
 */
export function xdgDirectory(environment: NodeJS.ProcessEnv, variable: string, belowHome: string): string {
  const configured = environment[variable] ?? '';
  return isAbsolute(configured) ? configured : join(environment['HOME'] || homedir(), belowHome);
}
