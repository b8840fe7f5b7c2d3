import { join } from 'node:path';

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
