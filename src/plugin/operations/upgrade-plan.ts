/** Plans the intermediate versions of an upgrade, using the same rules as the operator. */

import { checkVersionChange } from '../../model/allowed-version-changes.ts';
import {
  type EtcdVersion,
  formatEtcdVersion,
  parseEtcdVersion,
  TESTED_ETCD_VERSIONS,
} from '../../model/etcd-version.ts';

export type UpgradePlan =
  | { readonly kind: 'steps'; readonly steps: readonly UpgradeStep[] }
  /** `why` is a sentence that says what to do instead. */
  | { readonly kind: 'blocked'; readonly why: string };

type UpgradeStep = {
  readonly from: string;
  readonly to: string;
  /** Sentences about what the step involves in addition to one restart of each member. */
  readonly notes: readonly string[];
};

/**
 * Plans a path through the newest tested patch release of each minor version. It has no steps if the versions match.
 */
export function planUpgrade(running: EtcdVersion, target: EtcdVersion, hasSchedule: boolean): UpgradePlan {
  const steps: UpgradeStep[] = [];
  let from = running;
  for (;;) {
    const direct = checkVersionChange(from, target);
    if (direct.kind === 'none') {
      return { kind: 'steps', steps };
    }
    const to = direct.kind === 'allowed' ? target : nextIntermediateVersion(from, target);
    if (to === undefined) {
      return { kind: 'blocked', why: direct.kind === 'blocked' ? direct.message : '' };
    }
    steps.push({
      from: formatEtcdVersion(from),
      to: formatEtcdVersion(to),
      notes: notesOn(from, to, hasSchedule),
    });
    from = to;
  }
}

/** Returns the next intermediate version: the next minor version, or first a patch release that allows that upgrade. */
function nextIntermediateVersion(from: EtcdVersion, target: EtcdVersion): EtcdVersion | undefined {
  const tested = TESTED_ETCD_VERSIONS.flatMap((text) => parseEtcdVersion(text) ?? []);
  return target.minor <= from.minor
    ? undefined
    : tested.find(({ minor, patch }) =>
        minor === from.minor
          ? patch > from.patch &&
            checkVersionChange(from, { ...from, minor: minor + 1, patch: 0 }).kind === 'blocked'
          : minor === from.minor + 1 && minor < target.minor,
      );
}

function notesOn(from: EtcdVersion, to: EtcdVersion, hasSchedule: boolean): readonly string[] {
  if (from.minor === to.minor) {
    return [];
  }
  return [
    hasSchedule
      ? 'A backup is taken first.'
      : 'The cluster has no active backup schedule. Take a backup first, because quorate does not downgrade etcd to an earlier minor version.',
    ...(to.minor === 7
      ? [
          'Members whose WAL still contains etcd 3.5 requests are first restarted once on 3.6, before they are upgraded to 3.7.',
        ]
      : []),
  ];
}
