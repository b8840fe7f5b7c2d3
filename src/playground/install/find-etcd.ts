import { dirname } from 'node:path';
import { type EtcdVersion, formatEtcdVersion } from '../../model/etcd-version.ts';
import { binariesFromCache } from './binary-cache.ts';
import { buildEtcdFromSource } from './build-etcd-from-source.ts';
import { downloadRelease } from './download-release.ts';
import {
  ETCD_SOURCES,
  type EtcdBinaries,
  type EtcdSource,
  type EtcdSourceResult,
  type InstallDeps,
  type InstallProblem,
} from './etcd-binaries.ts';
import { binariesFromEnvironment } from './verify-binaries.ts';

/**
 * Finds an installed `version` in `$ETCD_BIN` or else in the cache. It does not build or download anything.
 * @internal Tests use it, because they must not install etcd.
 * @throws the signal's reason if it is aborted
 */
export function findEtcd(
  version: EtcdVersion,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdBinaries | InstallProblem> {
  return tryInTurn(version, ['ETCD_BIN', 'cache'], deps, signal);
}

/**
 * Finds `version`, or installs it into the cache by building its Go modules or else downloading the official archive.
 * This can take minutes, and `deps.report` is called for each step.
 * @throws the signal's reason if it is aborted; no partial files are left in the cache
 */
export function installEtcd(
  version: EtcdVersion,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdBinaries | InstallProblem> {
  return tryInTurn(version, ETCD_SOURCES, deps, signal);
}

type Source = (
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
) => Promise<EtcdSourceResult | undefined>;

const SOURCES: Readonly<Record<EtcdSource, Source>> = {
  ETCD_BIN: binariesFromEnvironment,
  cache: binariesFromCache,
  'go-build': buildEtcdFromSource,
  release: downloadRelease,
};

async function tryInTurn(
  etcdVersion: EtcdVersion,
  sources: readonly EtcdSource[],
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdBinaries | InstallProblem> {
  const version = formatEtcdVersion(etcdVersion);
  const tried: { readonly source: EtcdSource; readonly why: string }[] = [];
  for (const [index, source] of sources.entries()) {
    const answer = await trySource(source, version, deps, signal);
    if (answer === undefined) {
      continue;
    }
    if (!('refused' in answer)) {
      deps.report({ kind: 'found', version, source, directory: dirname(answer.etcd) });
      return answer;
    }
    tried.push({ source, why: answer.refused });
    deps.report({ kind: 'refused', version, source, why: answer.refused, next: sources[index + 1] ?? null });
  }
  return problemOf(version, tried);
}

/** Tries one source. A system error, such as a full disk or a read-only cache, fails only that source. */
async function trySource(
  source: EtcdSource,
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult | undefined> {
  signal.throwIfAborted();
  try {
    return await SOURCES[source](version, deps, signal);
  } catch (error) {
    signal.throwIfAborted();
    if (error instanceof Error && 'code' in error) {
      return { refused: error.message };
    }
    throw error;
  }
}

const INSTALL_REMEDY =
  'Do one of the following: put Go on the PATH and allow access to its module proxy; allow access to github.com; ' +
  'or set ETCD_BIN to a directory that contains etcd, etcdctl and etcdutl of that version.';

function problemOf(version: string, tried: InstallProblem['tried']): InstallProblem {
  const errors = tried.map(({ why }) => why).join('; ');
  const remedy = tried.some(({ source }) => source === 'release')
    ? INSTALL_REMEDY
    : `Run: quorate etcd install ${version}`;
  const message = `etcd ${version} is not available: ${errors}. ${remedy}`;
  return { code: 'ETCD_NOT_INSTALLED', version, message, tried };
}
