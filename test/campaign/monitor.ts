/** The checks that must hold at all times. They compare snapshots, and use none of the product's logic. */

import type { AnyModel } from '../support/any-object.ts';
import {
  type Check,
  describeSnapshot,
  etcdContainerOf,
  Finding,
  isOpen,
  isTrue,
  type Member,
  type Snapshot,
  versionOf,
} from './target.ts';

/** What the campaign itself has done, which the product is not blamed for. */
export type Excuses = {
  /** The number of member faults that are in effect. */
  activeFaults: number;
  /** The UIDs of the Pods that the campaign has deleted. */
  readonly deletedPods: Set<string>;
  /** Whether no member can be expected to serve until the user acts. */
  mayStayDown: boolean;
};

/** No check can see a member fail at the instant before another one is taken down. */
const RACE_MS = 3_000;
/** The Pods of a hibernation can be deleted this long after it was reverted. */
const STOPPING_MS_MAX = 15_000;
/** A restart of all members, with DNS caches and a crash backoff, takes less time. */
const OUTAGE_MS_MAX = 150_000;
/** The status may lag by the time to notice a lost node, or to elect a new operator. */
const STALE_MS_MAX = 75_000;
/** What the Pods are configured with changes only through the operator, so its status must follow at once. */
const MISCONFIGURED_MS_MAX = 5_000;
const CREDENTIALS_MS_MAX = 75_000;

export class Monitor {
  readonly #excuses: Excuses;
  /** Since when each contradiction has lasted without an excuse. */
  readonly #sinceMs = new Map<string, number>();
  /** When each version was last in the spec, or could not have been seen to leave it. */
  readonly #requestedMs = new Map<string, number>();
  #hibernatedMs = Number.NEGATIVE_INFINITY;
  #previous: Snapshot | undefined;

  constructor(excuses: Excuses) {
    this.#excuses = excuses;
  }

  /** @throws Finding */
  check(now: Snapshot): void {
    this.#hibernatedMs = now.cluster.spec.size === 0 ? now.atMs : this.#hibernatedMs;
    this.#checkDeletions(now);
    this.#checkVersions(now);

    const isDisturbed = this.#excuses.activeFaults > 0 || now.platformFault !== undefined;
    const isServing = now.members.some(({ serves }) => serves);
    const { size, pause } = now.cluster.spec;
    const isHibernated = size === 0 || (pause === true && now.statefulSet?.spec.replicas === 0);
    const isOutage = !isServing && !isHibernated && !isDisturbed && !this.#excuses.mayStayDown;
    this.#limit(now, 'outageEnds', OUTAGE_MS_MAX, isOutage && 'no member serves');
    this.#limit(
      now,
      'credentialsWork',
      CREDENTIALS_MS_MAX,
      isServing && !isDisturbed && now.credentialsProblem,
    );

    const isUnowned = now.statefulSet === undefined && now.members.length > 0 && pause !== true;
    this.#limit(
      now,
      'converges',
      STALE_MS_MAX,
      isUnowned && !isDisturbed && 'no StatefulSet would replace a Pod',
    );

    const isCurrent = now.cluster.status?.observedGeneration === now.cluster.metadata.generation;
    for (const [type, isAboutHealth, contradict] of CONTRADICTIONS) {
      const counts = isCurrent && isTrue(now, type) && !(isAboutHealth && now.platformFault !== undefined);
      const why = counts && contradict(now);
      const limitMs = isAboutHealth ? STALE_MS_MAX : MISCONFIGURED_MS_MAX;
      this.#limit(
        now,
        'conditionIsTrue',
        limitMs,
        why && `${type} is true, but ${why}`,
        `${type} ${isAboutHealth}`,
      );
    }
    this.#previous = now;
  }

  #limit(
    now: Snapshot,
    check: Check,
    limitMs: number,
    seen: string | false | undefined,
    key: string = check,
  ): void {
    if (this.#lastedMs(key, Boolean(seen), now.atMs) > limitMs) {
      throw new Finding(check, `for ${limitMs / 1_000} s, ${seen}${describeSnapshot(now)}`);
    }
  }

  #lastedMs(key: string, holds: boolean, nowMs: number): number {
    if (!holds) {
      this.#sinceMs.delete(key);
      return 0;
    }
    this.#sinceMs.set(key, this.#sinceMs.get(key) ?? nowMs);
    return nowMs - (this.#sinceMs.get(key) ?? nowMs);
  }

  /** The product must not delete the Pod of a serving voter that the quorum needs. */
  #checkDeletions(now: Snapshot): void {
    const before = this.#previous;
    if (before === undefined) {
      return;
    }
    const isUp = (name: string, { members } = before): boolean =>
      members.some(({ pod, serves }) => pod.metadata.name === name && serves && !isDeleting(pod));
    // A member that a scale-down removes may have left since etcd was last asked.
    const voters = before.voters.filter((name) => Number(name.at(-1)) < now.statefulSet?.spec.replicas);
    const down = voters
      .filter((name) => this.#lastedMs(`down ${name}`, !isUp(name), before.atMs) >= RACE_MS)
      .filter((name) => !isUp(name, now));
    const isRequested =
      [before, now].some(({ restores }) => restores.some(isOpen)) ||
      now.atMs - this.#hibernatedMs < STOPPING_MS_MAX;
    if (voters.length < 3 || voters.length - down.length - 1 > voters.length / 2 || isRequested) {
      return;
    }

    const victim = before.members.find(({ pod: { metadata } }) => {
      const remains = now.members.some(({ pod }) => pod.metadata.uid === metadata.uid && !isDeleting(pod));
      const isVoter = voters.includes(metadata.name) && isUp(metadata.name);
      return isVoter && !remains && !this.#excuses.deletedPods.has(metadata.uid);
    });
    if (victim !== undefined) {
      const seen = `${victim.pod.metadata.name} was deleted while ${down.join(', ')} did not serve`;
      throw new Finding('quorumIsKept', `${seen}${describeSnapshot(now)}`);
    }
  }

  /** A version that has never run must not start in a Pod that was created after the spec stopped requesting it. */
  #checkVersions(now: Snapshot): void {
    const { version } = now.cluster.spec;
    const isUnseen = mayBeUnseen(this.#previous ?? now, now);
    // A hibernated cluster gets Pods only after the operator has seen the spec that resumes it.
    for (const [each, requestedMs] of this.#previous?.statefulSet?.spec.replicas === 0
      ? this.#requestedMs
      : []) {
      if (Number.isFinite(requestedMs) && this.#previous?.members.length === 0) {
        this.#requestedMs.delete(each);
      }
    }
    for (const each of [version, ...(isUnseen ? this.#requestedMs.keys() : [])]) {
      this.#requestedMs.set(each, Math.max(now.atMs, this.#requestedMs.get(each) ?? 0));
    }

    const mislabeled = now.members.filter(
      ({ pod }) => !versionOf(pod).endsWith(pod.metadata.labels['app.kubernetes.io/version']),
    );
    const seen = namesOf(mislabeled, 'has the image of another version');
    if (seen) {
      throw new Finding('upgradeIsRequested', `${seen}${describeSnapshot(now)}`);
    }

    for (const { pod } of now.members.filter(({ serves }) => serves)) {
      const requestedMs = this.#requestedMs.get(versionOf(pod)) ?? 0;
      if (versionOf(pod) > version && Date.parse(pod.metadata.creationTimestamp) > requestedMs) {
        const seen = `${pod.metadata.name} was created with ${versionOf(pod)} after the revert to ${version}`;
        throw new Finding('upgradeIsRequested', `${seen}${describeSnapshot(now)}`);
      }
      this.#requestedMs.set(versionOf(pod), Number.POSITIVE_INFINITY);
    }
  }
}

/** Returns whether the operator may not have acted on the spec yet, or has done so only since the previous snapshot. */
function mayBeUnseen(previous: Snapshot, now: Snapshot): boolean {
  const { metadata, spec } = now.cluster;
  const hasActed = now.statefulSet !== undefined && versionOf(now.statefulSet.spec.template) === spec.version;
  return (hasActed ? [previous, now] : [now]).some(
    ({ cluster }) =>
      cluster.spec.pause === true || cluster.status?.observedGeneration !== metadata.generation,
  );
}

export function isDeleting(object: AnyModel): boolean {
  return object.metadata.deletionTimestamp !== undefined;
}

function hasClientTls({ security }: AnyModel): boolean {
  return security?.tls?.enabled === true;
}

function namesOf(members: readonly Member[], clause: string): string | false {
  return members.length > 0 && `${members.map(({ pod }) => pod.metadata.name).join(', ')} ${clause}`;
}

function findPlainText({ members, cluster }: Snapshot): string | false {
  const plain = members.filter(({ acceptsPlainText }) => acceptsPlainText === true);
  return hasClientTls(cluster.spec) && namesOf(plain, 'accepts plain text');
}

function findOutdatedPods(now: Snapshot): string | false {
  const { version, resources } = now.cluster.spec;
  const outdated = now.members.filter(
    ({ pod }) =>
      (versionOf(pod) !== version && !isTrue(now, 'UpgradeBlocked')) ||
      etcdContainerOf(pod).resources.requests.cpu !== (resources?.requests.cpu ?? '100m'),
  );
  return namesOf(outdated, 'has another version or other resources than the spec');
}

function findMissingMembers({ members, cluster }: Snapshot): string | false {
  const serving = members.filter(({ serves }) => serves).length;
  return serving !== cluster.spec.size && `${serving} of ${cluster.spec.size} members serve`;
}

function findServing({ members }: Snapshot): string | false {
  const serving = members.filter(({ serves }) => serves);
  return namesOf(serving, 'serves');
}

/** For each condition, what would show that it is not true. */
const CONTRADICTIONS: readonly (readonly [
  type: string,
  isAboutHealth: boolean,
  contradict: (now: Snapshot) => string | false,
])[] = [
  ['Available', true, (now) => !findServing(now) && 'no member serves'],
  ['Ready', true, findMissingMembers],
  ['Ready', false, (now) => findPlainText(now) || findOutdatedPods(now)],
  [
    'Degraded',
    true,
    (now) => !findMissingMembers(now) && now.voters.length === now.members.length && 'all members serve',
  ],
  ['QuorumLost', true, findServing],
  ['DataLost', true, findServing],
  ['TLSReady', false, findPlainText],
  ['AuthReady', true, ({ isOpen }) => isOpen === true && 'a client without a user name can read'],
  [
    'UpgradeBlocked',
    true,
    ({ members, cluster }) =>
      members.some(({ pod, serves }) => serves && versionOf(pod) === cluster.spec.version) &&
      members.every(({ pod }) => versionOf(pod) === cluster.spec.version) &&
      'all members run the version of the spec',
  ],
  [
    'BackupReady',
    true,
    ({ backups }) => backups.every(({ spec }) => spec.schedule === undefined) && 'there is no schedule',
  ],
];
