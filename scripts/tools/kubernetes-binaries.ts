/** The version and the location of the Kubernetes binaries that the integration tests run. */
import { join } from 'node:path';
import { cacheDirectoryOf } from './cache-directory.ts';

type Environment = Readonly<Record<string, string | undefined>>;

/** conda-forge has prebuilt binaries of this version. `scripts/kube/lib.sh` reads this line. */
export const KUBERNETES_VERSION = 'v1.34.3';

/** Returns the version to test with. `KUBE_VERSION` overrides the default. */
export function kubernetesVersion(environment: Environment = process.env): string {
  return environment['KUBE_VERSION'] ?? KUBERNETES_VERSION;
}

/** Returns the directory that holds kube-apiserver and kubectl. */
export function kubernetesBinDirectory(environment: Environment = process.env): string {
  return join(cacheDirectoryOf(environment), 'quorate-kube', kubernetesVersion(environment), 'bin');
}
