import { stat } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import type { EtcdSourceResult } from './etcd-binaries.ts';
import type { InstallDeps } from './install-deps.ts';
import { verifyBinaries } from './verify-binaries.ts';

/**
 * Returns the binaries that `$ETCD_BIN` points to. Its value is a directory, or the path of the etcd binary with
 * etcdctl and etcdutl in the same directory. Returns undefined if the variable is not set.
 */
export async function binariesFromEnvironment(
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult | undefined> {
  const named = deps.environment['ETCD_BIN'];
  if (named === undefined || named === '') {
    return undefined;
  }
  const path = resolve(named);
  const isFolder = await stat(path).then(
    (entry) => entry.isDirectory(),
    () => undefined,
  );
  if (isFolder === undefined) {
    return { refused: `ETCD_BIN=${named} does not exist` };
  }
  return verifyBinaries(isFolder ? path : dirname(path), version, 'ETCD_BIN', deps, signal);
}
