import { type EtcdVersion, formatEtcdVersion, isSupported, SUPPORTED_MINORS } from './etcd-version.ts';

/** Whether a running cluster may change from one version to another and, if not, what to do instead. */
type VersionStep =
  | { readonly kind: 'none' }
  | { readonly kind: 'allowed' }
  | { readonly kind: 'blocked'; readonly message: string };

/**
 * The lowest patch of each minor version that can be upgraded to the next minor version. Older 3.5 patches keep the
 * membership in the v2 store, which 3.6 no longer reads, so removed members can reappear as voters. etcd's upgrade
 * guides require 3.5.26 for 3.6, and 3.6.11 for 3.7.
 */
const LEAST_PATCH_BEFORE_NEXT_MINOR: ReadonlyMap<number, number> = new Map([
  [5, 26],
  [6, 11],
]);

/** Checks the change from the oldest version that any member runs to the desired version. */
export function checkVersionChange(running: EtcdVersion, desired: EtcdVersion): VersionStep {
  if (running.minor === desired.minor) {
    return running.patch === desired.patch ? { kind: 'none' } : { kind: 'allowed' };
  }
  const from = formatEtcdVersion(running);
  const to = formatEtcdVersion(desired);
  if (!isSupported(desired)) {
    const minors = SUPPORTED_MINORS.map((minor) => `3.${minor}`).join(', ');
    return blocked(
      `etcd ${to} is not supported. Set spec.version to a release of a supported minor version (${minors}).`,
    );
  }
  if (desired.minor < running.minor) {
    return blocked(
      `quorate does not downgrade etcd from ${from} to ${to}. The data is already in the format of the newer minor version. Set spec.version to ${from} or later. To return to the older version, restore a backup from before the upgrade into a new cluster.`,
    );
  }
  if (desired.minor > running.minor + 1) {
    return blocked(
      `etcd cannot be upgraded directly from ${from} to ${to}, because upgrades must not skip a minor version. Set spec.version to a 3.${running.minor + 1} release first.`,
    );
  }
  const least = LEAST_PATCH_BEFORE_NEXT_MINOR.get(running.minor) ?? 0;
  return running.patch < least
    ? blocked(
        `The upgrade to ${to} is safe only from 3.${running.minor}.${least} or later, but a member runs ${from}. Set spec.version to 3.${running.minor}.${least} or later first.`,
      )
    : { kind: 'allowed' };
}

function blocked(message: string): VersionStep {
  return { kind: 'blocked', message };
}
