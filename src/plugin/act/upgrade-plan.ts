/** The versions between the one that runs and the one that is wanted, by the operator's own rules. */
import {
  type EtcdVersion,
  formatEtcdVersion,
  parseEtcdVersion,
  TESTED_ETCD_VERSIONS,
} from '../../model/etcd-version.ts';
import { versionStep } from '../../model/version-step.ts';

export type UpgradePlan =
  | { readonly kind: 'steps'; readonly steps: readonly UpgradeStep[] }
  /** `why`: a sentence that says what to do instead. */
  | { readonly kind: 'blocked'; readonly why: string };

type UpgradeStep = {
  readonly from: string;
  readonly to: string;
  /** What happens in it beside one restart a member, in sentences. */
  readonly notes: readonly string[];
};

/** The way goes over the newest tested patch of each minor. Empty where nothing is to be done. */
export function planUpgrade(running: EtcdVersion, wanted: EtcdVersion, hasSchedule: boolean): UpgradePlan {
  const steps: UpgradeStep[] = [];
  let from = running;
  for (;;) {
    const direct = versionStep(from, wanted);
    if (direct.kind === 'none') {
      return { kind: 'steps', steps };
    }
    const to = direct.kind === 'allowed' ? wanted : stopBetween(from, wanted);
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

/** The next stop towards a version that cannot follow at once: the next minor, or first a patch that it may follow. */
function stopBetween(from: EtcdVersion, wanted: EtcdVersion): EtcdVersion | undefined {
  const tested = TESTED_ETCD_VERSIONS.flatMap((text) => parseEtcdVersion(text) ?? []);
  return wanted.minor <= from.minor
    ? undefined
    : tested.find(({ minor, patch }) =>
        minor === from.minor
          ? patch > from.patch &&
            versionStep(from, { ...from, minor: minor + 1, patch: 0 }).kind === 'blocked'
          : minor === from.minor + 1 && minor < wanted.minor,
      );
}

function notesOn(from: EtcdVersion, to: EtcdVersion, hasSchedule: boolean): readonly string[] {
  if (from.minor === to.minor) {
    return [];
  }
  return [
    hasSchedule
      ? 'A backup is made first.'
      : 'No schedule backs the cluster up: make a backup first, since etcd never goes back a minor.',
    ...(to.minor === 7 ? ['Members whose logs hold requests of etcd 3.5 restart on 3.6 once before.'] : []),
  ];
}
