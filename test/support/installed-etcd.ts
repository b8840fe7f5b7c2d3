import { dirname, join } from 'node:path';
import { parseEtcdVersion, TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { installDeps, isInstallProblem } from '../../src/playground/install/etcd-binaries.ts';
import { findEtcd } from '../../src/playground/install/find-etcd.ts';

/** Returns the path of the installed etcd of `version`. Rejects with installation instructions if it is missing. */
export async function installedEtcd(version: string, signal: AbortSignal): Promise<string> {
  const parsed = parseEtcdVersion(version);
  if (parsed === undefined) {
    throw new Error(`"${version}" is not an etcd version`);
  }
  const found = await findEtcd(
    parsed,
    installDeps(process.env, () => {}),
    signal,
  );
  if (isInstallProblem(found)) {
    throw new Error(found.message);
  }
  return found.etcd;
}

/** Returns the path of the installed etcdctl of `version`. */
export async function installedEtcdctl(version: string, signal: AbortSignal): Promise<string> {
  return join(dirname(await installedEtcd(version, signal)), 'etcdctl');
}

/** Returns the path of the installed etcdutl of `version`. */
export async function etcdutlOf(version: string, signal: AbortSignal): Promise<string> {
  return join(dirname(await installedEtcd(version, signal)), 'etcdutl');
}

/** Returns the etcdutl that hashes data for `version`, as in a restore Job. The etcdutl of 3.5 cannot, so 3.6 is used. */
export function installedHasher(version: string, signal: AbortSignal): Promise<string> {
  return etcdutlOf(version === TESTED_ETCD_VERSIONS[0] ? TESTED_ETCD_VERSIONS[1] : version, signal);
}
