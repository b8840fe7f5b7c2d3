/** Detects settings that old etcd 3.5 patch releases silently ignore in their configuration file. */
import { EXTRA_ARGS } from '../../model/etcd-extra-args.ts';
import type { EtcdOptions } from '../../model/etcd-options.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../model/etcd-version.ts';

type Settings = {
  readonly extraArgs: EtcdOptions['extraArgs'];
  /** See `EtcdTls`. */
  readonly peerName: string | undefined;
};

/** The first 3.5 patch release whose configuration file supports `allowed-cn` (etcd-io/etcd#18063). */
const PEER_NAME_SINCE_PATCH = 14;

/** Returns a warning for each setting that etcd `version` ignores, with the first release that supports it. */
export function describeIgnoredSettings(
  version: EtcdVersion,
  { extraArgs, peerName }: Settings,
): readonly string[] {
  const isOlder = (patch: number): boolean => version.minor === 5 && version.patch < patch;
  const etcd = `etcd ${formatEtcdVersion(version)}`;
  return [
    ...(peerName !== undefined && isOlder(PEER_NAME_SINCE_PATCH)
      ? [
          `${etcd} accepts client certificates on the peer port, so a client could pose as a member; 3.5.${PEER_NAME_SINCE_PATCH} and later require the common name ${peerName}.`,
        ]
      : []),
    ...Object.keys(extraArgs).flatMap((name) => {
      const patch = EXTRA_ARGS.get(name)?.patchOfMinor5 ?? 0;
      return isOlder(patch) ? [`${etcd} ignores ${name}; 3.5.${patch} and later support it.`] : [];
    }),
  ];
}
