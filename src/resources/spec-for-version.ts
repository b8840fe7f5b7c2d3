import type { EtcdClusterSpec } from '../api/types/etcd-cluster.ts';
import { DEFAULT_ETCD_VERSION, type EtcdVersion, formatEtcdVersion } from '../model/etcd-version.ts';

/**
 * Returns the spec for running etcd `version`, which can differ from `spec.version` while an upgrade is held back.
 * `spec.image` contains the desired version, so a cluster that stays on its version also keeps its running image.
 * @param runningImage the etcd image in the existing Pod template
 */
export function specForVersion(
  spec: EtcdClusterSpec,
  version: EtcdVersion,
  runningImage: string | undefined,
): EtcdClusterSpec {
  const versionText = formatEtcdVersion(version);
  const isDesired = (spec.version ?? DEFAULT_ETCD_VERSION).replace(/^v/, '') === versionText;
  return {
    ...spec,
    version: versionText,
    ...(isDesired || spec.image === undefined || runningImage === undefined ? {} : { image: runningImage }),
  };
}
