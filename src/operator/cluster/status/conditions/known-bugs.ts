/** Serious bugs of etcd that a newer patch does not have, each with its source. */
import { EXTRA_ARGS } from '../../../../model/etcd-extra-args.ts';
import { type EtcdVersion, formatEtcdVersion } from '../../../../model/etcd-version.ts';
import type { ObservedCluster } from '../../../../resources/read/observed-cluster.ts';
import { isPlain, PLAIN } from '../../../../resources/tls-mode.ts';
import { isAuthAnnounced, isAuthWanted } from '../../plan/auth-intent.ts';
import { tlsGoalOf } from '../../plan/plan-tls.ts';

/** What a cluster has to use for a bug to matter to it. */
type Feature = 'authentication' | 'TLS' | `extraArgs: ${string}`;

type KnownBug = {
  /** What etcd does by it, as the end of a sentence. */
  readonly what: string;
  /** Undefined: it matters to every cluster. */
  readonly in?: Feature;
  /** The first patch of each minor without it. Minors that are not named never had it. */
  readonly cured: Readonly<Partial<Record<5 | 6 | 7, number>>>;
  readonly source: string;
};

const ADVISORIES = 'https://github.com/etcd-io/etcd/security/advisories';
const CHANGES = 'https://github.com/etcd-io/etcd/pull';
const CONFIGURATION = 'https://github.com/etcd-io/etcd/blob';

const KNOWN_BUGS: readonly KnownBug[] = [
  {
    what: 'can lose or change data when it is killed while it writes',
    cured: { 5: 3 },
    source: `${CHANGES}/13908`,
  },
  {
    what: 'can have other data than its peers after it was killed while it defragmented',
    cured: { 5: 6 },
    source: `${CHANGES}/14733`,
  },
  {
    what: 'lets whoever has a certificate for clients in at the peer port',
    in: 'TLS',
    cured: { 5: 14 },
    source: `${CHANGES}/18063`,
  },
  {
    what: 'can fail to start again after a learner was promoted',
    cured: { 6: 4 },
    source: `${CHANGES}/20387`,
  },
  {
    what: 'can corrupt data that is defragmented while a snapshot is applied',
    cured: { 5: 23, 6: 5 },
    source: `${CHANGES}/20650`,
  },
  {
    what: 'can bring removed members back, and learners that were promoted',
    cured: { 5: 26 },
    source: `${CHANGES}/20995`,
  },
  {
    what: 'can answer reads with old data after its process was paused',
    cured: { 5: 28, 6: 9 },
    source: `${CHANGES}/21417`,
  },
  {
    what: 'answers some calls without asking whether the user may make them (CVE-2026-33413)',
    in: 'authentication',
    cured: { 5: 28, 6: 9 },
    source: `${ADVISORIES}/GHSA-q8m4-xhhv-38mg`,
  },
  {
    what: 'lets users do in nested transactions what their roles do not allow (CVE-2026-33343)',
    in: 'authentication',
    cured: { 5: 28, 6: 9 },
    source: `${ADVISORIES}/GHSA-rfx7-8w68-q57q`,
  },
  {
    what: 'lets users read in nested transactions what their roles do not allow (CVE-2026-44283)',
    in: 'authentication',
    cured: { 5: 30, 6: 11 },
    source: `${ADVISORIES}/GHSA-x35m-3gp4-4fh5`,
  },
  {
    what: 'lets a user who may read one key watch all keys after it (GHSA-xg4h-6gfc-h4m8)',
    in: 'authentication',
    cured: { 5: 33, 6: 14, 7: 1 },
    source: `${ADVISORIES}/GHSA-xg4h-6gfc-h4m8`,
  },
  {
    what: 'can be filled up by whoever opens connections and says nothing (CVE-2026-73500)',
    in: 'TLS',
    cured: { 5: 33, 6: 14, 7: 1 },
    source: `${ADVISORIES}/GHSA-6vch-q96h-7gc3`,
  },
  {
    what: 'does not compare its data with that of its peers after compactions',
    cured: { 5: 5 },
    source: `${CONFIGURATION}/v3.5.5/server/embed/config.go`,
  },
  ...[...EXTRA_ARGS].flatMap(([name, { patchOfMinor5 }]): readonly KnownBug[] =>
    patchOfMinor5 === undefined
      ? []
      : [
          {
            what: `passes over ${name}, which spec.etcd.extraArgs sets`,
            in: `extraArgs: ${name}`,
            cured: { 5: patchOfMinor5 },
            source: `${CONFIGURATION}/v3.5.${patchOfMinor5}/server/embed/config.go`,
          },
        ],
  ),
];

/** What a cluster uses now, or shall use. */
export function featuresOf(observed: ObservedCluster): ReadonlySet<Feature> {
  const modes = [observed.statefulSet?.tls ?? PLAIN, tlsGoalOf(observed.cluster.spec.security)];
  return new Set([
    ...(modes.every(isPlain) ? [] : ['TLS' as const]),
    ...(isAuthWanted(observed) || isAuthAnnounced(observed) ? ['authentication' as const] : []),
    ...Object.keys(observed.cluster.spec.etcd?.extraArgs ?? {}).map((name) => `extraArgs: ${name}` as const),
  ]);
}

/** Known bugs of a version that matter where `used` is in use, and the patch to take instead; undefined if there are none. */
export function knownBugsOf(version: EtcdVersion, used: ReadonlySet<Feature>): string | undefined {
  const bugs = KNOWN_BUGS.flatMap(({ what, cured, in: feature }) => {
    const patch = Object.entries(cured).find(([minor]) => Number(minor) === version.minor)?.[1] ?? 0;
    return version.patch < patch && (feature === undefined || used.has(feature)) ? [{ what, patch }] : [];
  });
  const patch = Math.max(...bugs.map((bug) => bug.patch));
  return bugs.length === 0
    ? undefined
    : `etcd ${formatEtcdVersion(version)} ${bugs.map(({ what }) => what).join('; it ')}. Set spec.version to 3.${version.minor}.${patch} or newer.`;
}
