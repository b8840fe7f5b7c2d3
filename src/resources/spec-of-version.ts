import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import { DEFAULT_ETCD_VERSION, type EtcdVersion, formatEtcdVersion } from '../model/etcd-version.ts';

/**
 * The spec as it is for etcd `version`, which the cluster may have to keep for now while its spec asks for another one.
 * `spec.image` holds the version that is asked for, so the one that is kept keeps its image as well.
 * @param runningImage etcd's image in the Pod template as it exists
 */
export function specOfVersion(
  spec: EtcdClusterSpec,
  version: EtcdVersion,
  runningImage: string | undefined,
): EtcdClusterSpec {
  const written = formatEtcdVersion(version);
  const isAsked = (spec.version ?? DEFAULT_ETCD_VERSION).replace(/^v/, '') === written;
  return {
    ...spec,
    version: written,
    ...(isAsked || spec.image === undefined || runningImage === undefined ? {} : { image: runningImage }),
  };
}
