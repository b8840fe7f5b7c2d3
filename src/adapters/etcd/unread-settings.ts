/** What old patches of etcd 3.5 pass over in their configuration file without a word. */
import { EXTRA_ARGS } from '../../model/etcd-extra-args.ts';
import type { EtcdOptions } from '../../model/etcd-options.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../model/etcd-version.ts';

type Settings = {
  readonly extraArgs: EtcdOptions['extraArgs'];
  /** See `EtcdTls`. */
  readonly peerName: string | undefined;
};

/** The first patch of 3.5 whose configuration file knows `allowed-cn` (etcd-io/etcd#18063). */
const PEER_NAME_SINCE_PATCH = 14;

/** A sentence for each of `settings` that etcd `version` does not heed, with the patch that does. */
export function unreadSettings(version: EtcdVersion, { extraArgs, peerName }: Settings): readonly string[] {
  const isOlder = (patch: number): boolean => version.minor === 5 && version.patch < patch;
  const etcd = `etcd ${formatEtcdVersion(version)}`;
  return [
    ...(peerName !== undefined && isOlder(PEER_NAME_SINCE_PATCH)
      ? [
          `${etcd} lets whoever has a certificate for clients in at the peer port; 3.5.${PEER_NAME_SINCE_PATCH} and newer ask for the name ${peerName}.`,
        ]
      : []),
    ...Object.keys(extraArgs).flatMap((name) => {
      const patch = EXTRA_ARGS.get(name)?.patchOfMinor5 ?? 0;
      return isOlder(patch) ? [`${etcd} passes over ${name}; 3.5.${patch} and newer heed it.`] : [];
    }),
  ];
}
