/** Serious etcd bugs that are fixed in a newer patch release, each with its source. */

import { isAuthAnnounced, isAuthDesired } from '../../../../cluster/desired-auth-state.ts';
import { EXTRA_ARGS } from '../../../../model/etcd-extra-args.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../../../model/etcd-version.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { isPlain, PLAIN, tlsGoalOf } from '../../../../resources/tls-mode.ts';

/** A feature that a cluster must use to be affected by a bug. */
type Feature = 'authentication' | 'TLS' | `extraArgs: ${string}`;

type KnownBug = {
  /** The effect of the bug, as a predicate whose subject is etcd. */
  readonly effect: string;
  /** Undefined if the bug affects every cluster. */
  readonly in?: Feature;
  /** The first fixed patch release of each minor version. Minor versions that are not listed never had the bug. */
  readonly fixedIn: Readonly<Partial<Record<5 | 6 | 7, number>>>;
  readonly source: string;
};

const ADVISORIES = 'https://github.com/etcd-io/etcd/security/advisories';
const CHANGES = 'https://github.com/etcd-io/etcd/pull';
const CONFIGURATION = 'https://github.com/etcd-io/etcd/blob';

const KNOWN_BUGS: readonly KnownBug[] = [
  {
    effect: 'can lose or corrupt data if killed during a write',
    fixedIn: { 5: 3 },
    source: `${CHANGES}/13908`,
  },
  {
    effect: 'can diverge from its peers if killed during defragmentation',
    fixedIn: { 5: 6 },
    source: `${CHANGES}/14733`,
  },
  {
    effect: 'accepts client certificates on the peer port',
    in: 'TLS',
    fixedIn: { 5: 14 },
    source: `${CHANGES}/18063`,
  },
  {
    effect: 'can fail to restart after a learner is promoted',
    fixedIn: { 6: 4 },
    source: `${CHANGES}/20387`,
  },
  {
    effect: 'can corrupt data if defragmented while applying a snapshot',
    fixedIn: { 5: 23, 6: 5 },
    source: `${CHANGES}/20650`,
  },
  {
    effect: 'can bring back removed members and revert promoted learners',
    fixedIn: { 5: 26 },
    source: `${CHANGES}/20995`,
  },
  {
    effect: 'can serve stale reads after its process is paused',
    fixedIn: { 5: 28, 6: 9 },
    source: `${CHANGES}/21417`,
  },
  {
    effect: 'skips authorization for some API calls (CVE-2026-33413)',
    in: 'authentication',
    fixedIn: { 5: 28, 6: 9 },
    source: `${ADVISORIES}/GHSA-q8m4-xhhv-38mg`,
  },
  {
    effect: 'lets users bypass their roles in nested transactions (CVE-2026-33343)',
    in: 'authentication',
    fixedIn: { 5: 28, 6: 9 },
    source: `${ADVISORIES}/GHSA-rfx7-8w68-q57q`,
  },
  {
    effect: 'allows unauthorized reads in nested transactions (CVE-2026-44283)',
    in: 'authentication',
    fixedIn: { 5: 30, 6: 11 },
    source: `${ADVISORIES}/GHSA-x35m-3gp4-4fh5`,
  },
  {
    effect: 'lets a user with read access to one key watch all later keys (GHSA-xg4h-6gfc-h4m8)',
    in: 'authentication',
    fixedIn: { 5: 33, 6: 14, 7: 1 },
    source: `${ADVISORIES}/GHSA-xg4h-6gfc-h4m8`,
  },
  {
    effect: 'can be overloaded by connections that send no data (CVE-2026-73500)',
    in: 'TLS',
    fixedIn: { 5: 33, 6: 14, 7: 1 },
    source: `${ADVISORIES}/GHSA-6vch-q96h-7gc3`,
  },
  {
    effect: 'does not compare data with its peers after compaction',
    fixedIn: { 5: 5 },
    source: `${CONFIGURATION}/v3.5.5/server/embed/config.go`,
  },
  ...[...EXTRA_ARGS].flatMap(([name, { patchOfMinor5 }]): readonly KnownBug[] =>
    patchOfMinor5 === undefined
      ? []
      : [
          {
            effect: `ignores ${name} in spec.etcd.extraArgs`,
            in: `extraArgs: ${name}`,
            fixedIn: { 5: patchOfMinor5 },
            source: `${CONFIGURATION}/v3.5.${patchOfMinor5}/server/embed/config.go`,
          },
        ],
  ),
];

/** Returns the features that a cluster uses now or that its spec requests. */
export function featuresOf(observed: ObservedCluster): ReadonlySet<Feature> {
  const modes = [observed.statefulSet?.tls ?? PLAIN, tlsGoalOf(observed.cluster.spec.security)];
  return new Set([
    ...(modes.every(isPlain) ? [] : ['TLS' as const]),
    ...(isAuthDesired(observed) || isAuthAnnounced(observed) ? ['authentication' as const] : []),
    ...Object.keys(observed.cluster.spec.etcd?.extraArgs ?? {}).map((name) => `extraArgs: ${name}` as const),
  ]);
}

/**
 * Returns a message with the known bugs of a version that affect the `used` features, and the patch release that fixes
 * them. Returns undefined if there are none.
 */
export function knownBugsOf(version: EtcdVersion, used: ReadonlySet<Feature>): string | undefined {
  const bugs = KNOWN_BUGS.flatMap(({ effect, fixedIn, in: feature }) => {
    const patch = Object.entries(fixedIn).find(([minor]) => Number(minor) === version.minor)?.[1] ?? 0;
    return version.patch < patch && (feature === undefined || used.has(feature)) ? [{ effect, patch }] : [];
  });
  const patch = Math.max(...bugs.map((bug) => bug.patch));
  return bugs.length === 0
    ? undefined
    : `etcd ${formatEtcdVersion(version)} has ${bugs.length === 1 ? 'a known bug' : 'known bugs'}: it ${bugs.map(({ effect }) => effect).join('; it ')}. Set spec.version to 3.${version.minor}.${patch} or newer.`;
}
