/** Checks the invariants of a release while it runs. `run-release.ts` checks the state after the faults have stopped. */
import { isDeepStrictEqual } from 'node:util';
import type { ChartConfig } from '../../../src/chart/config.ts';
import type { JobStep } from '../../../src/chart/job-context.ts';
import type { EtcdId } from '../../../src/model/member.ts';
import { readChartAnnotation } from '../../../src/resources/chart-annotation.ts';
import type { ObservedRecord } from '../../../src/resources/read/observed-cluster.ts';
import { readRecord } from '../../../src/resources/read/parse-kubernetes-objects.ts';
import type { Change, Json } from '../operator/object-store.ts';
import { CLUSTER, FORMATION, restoreRecordOf } from '../operator/stage.ts';
import type { WorldFact } from '../world.ts';
import { DELAY_MS_MAX } from './connections.ts';
import {
  annotationOf,
  entryOf,
  fail,
  holdOf,
  type Invariant,
  leaderOf,
  note,
  type Release,
  restoresOf,
} from './release.ts';
import { hasExpiredCertificate } from './user-secrets.ts';

/** An agent acts on a password for ten seconds after it has read it. */
const PASSWORD_AGE_MS_MAX = 10_000 + 2 * DELAY_MS_MAX;

const minorOf = (version: string): number => Number(version.split('.')[1]);

export class ReleaseChecker {
  readonly #release: Release;
  /** Restore names that a hook was run without. */
  readonly #unwanted = new Set<string>();
  /** The parameters of the restores that have reached their cutover. */
  readonly #cutOver = new Map<string, ChartConfig['restore'] | undefined>();
  /** When etcd last had each password, and when a Secret that the values name last had it. */
  readonly #heldAtMs = new Map<string | undefined, number>();
  readonly #namedAtMs = new Map<string | undefined, number>();
  readonly #retired = new Set<string | undefined>();
  /** The minor version that each member last ran, and the format of each cluster's data. */
  readonly #memberMinors = new Map<EtcdId, number>();
  readonly #dataMinors = new Map<EtcdId, number>();
  /** A known limit: the last member started the new version after a hook had accepted the earlier one. No Job records that. */
  #isConvertedLate = false;
  #desired: { readonly name: string; readonly key: string } | null | undefined;
  /** The hook drops the record of a cluster whose data was deleted on request. */
  #startsOfEarlierClusters = 0;
  /** How often etcd has started in any Pod. */
  starts = 0;

  constructor(release: Release) {
    this.#release = release;
    release.store.listeners.add((change, before) => this.#onChange(change, before));
  }

  /** The minor version that the current data needs. */
  get dataMinor(): number | undefined {
    const { record } = this.#release.world.kube.api;
    return record?.phase === 'Formed' ? this.#dataMinors.get(record.clusterId) : undefined;
  }

  afterStep(): void {
    const { world, authStores, applied } = this.#release;
    for (const { dir, isLeader } of world.etcd.procs) {
      if (isLeader) {
        this.#heldAtMs.set(authStores.get(dir.clusterId)?.users.get('root')?.password, world.nowMs);
        // etcd converts its data once all members run the new minor version.
        const minors = dir.membership.members.map(({ id }) =>
          world.etcd.procs.some((proc) => proc.id === id) ? (this.#memberMinors.get(id) ?? 0) : 0,
        );
        const minor = Math.min(...minors);
        if (minor > (this.#dataMinors.get(dir.clusterId) ?? 0)) {
          this.#dataMinors.set(dir.clusterId, minor);
          this.#isConvertedLate = minor > minorOf(applied.at(-1)?.values.version ?? '');
        }
      }
    }
  }

  onFact(fact: WorldFact): void {
    if (fact.kind !== 'joined') {
      return;
    }
    const release = this.#release;
    const { labels } = release.store.get('Pod', `${CLUSTER}-${fact.pod.ordinal}`)?.metadata ?? {};
    const minor = minorOf(labels?.['app.kubernetes.io/version'] ?? '');
    this.#memberMinors.set(fact.dir.memberId, minor || 0);
    this.#dataMinors.set(fact.dir.clusterId, this.#dataMinors.get(fact.dir.clusterId) ?? minor);
    if (this.starts === 0 && release.values.hasOwnTls && hasExpiredCertificate(release)) {
      fail(release, 'certificateIsUsable', 'the first member starts with an expired certificate');
    }
    this.starts += 1;
  }

  /** Judges the verdict of a hook by the facts at the start of its last step, which are all that it can know. */
  checkHook(config: ChartConfig, step: JobStep): JobStep {
    const release = this.#release;
    const { store } = release;
    for (const name of [annotationOf(release)?.restore?.name, restoresOf(release)?.active?.name]) {
      if (name !== undefined && name !== config.restore?.name) {
        this.#unwanted.add(name);
      }
    }
    return async (signal) => {
      const objection = this.#findObjection(config);
      const isFirst = store.get('ConfigMap', FORMATION) === undefined;
      const isLate = (name: string | undefined): boolean => !!name && store.get('Secret', name) === undefined;
      const lacksSecret =
        isLate(config.tlsSecret) || (config.isPasswordProvided && isLate(config.desiredPassword?.name));
      const progress = await step(signal).catch((error: Error) => {
        if ('code' in error && isFirst && lacksSecret && config.restore === null && objection === undefined) {
          fail(release, 'lateSecretsWork', error.message);
        }
        if (objection !== undefined) {
          note(release, `refused for ${objection[0]}`);
        }
        throw error;
      });
      const isHeld = holdOf(release)?.setupJobs.includes(config.setupJob);
      if (progress.kind === 'done' && isHeld) {
        note(release, 'rollback held');
      } else if (
        progress.kind === 'done' &&
        objection !== undefined &&
        this.#findObjection(config) !== undefined
      ) {
        fail(release, objection[0], `the hook accepts ${objection[1]}`);
      }
      return progress;
    };
  }

  #findObjection({
    restore,
    version,
    setupJob,
    revision,
    tlsSecret,
  }: ChartConfig): readonly [Invariant, string] | undefined {
    const release = this.#release;
    const live = annotationOf(release);
    const used = restore === null ? undefined : this.#cutOver.get(restore.name);
    const { dataMinor = minorOf(version) } = this;
    if (live?.setupJob === setupJob && !holdOf(release)?.isInEffect) {
      return undefined;
    }
    if (used !== undefined && !isDeepStrictEqual(used, restore)) {
      return ['usedNameIsRefused', `other parameters for ${restore?.name}`];
    }
    const isOver = restoresOf(release)?.history.some(({ name }) => name === restore?.name);
    if (
      isOver &&
      this.dataMinor !== undefined &&
      release.store.all('PersistentVolumeClaim').length === 0 &&
      !live
    ) {
      return ['usedNameIsRefused', `the used name ${restore?.name} although the PVCs are gone`];
    }
    const isNew = version !== release.applied.at(-1)?.values.version;
    const isKnown = !this.#isConvertedLate || leaderOf(release) !== undefined;
    if (isNew && ((isKnown && minorOf(version) < dataMinor) || minorOf(version) > dataMinor + 1)) {
      return ['versionFitsData', `${version} for data of 3.${dataMinor}`];
    }
    // A rollback can also return to a later revision, and is refused only if data is at risk.
    const isRollback =
      revision < (live?.revision ?? 0) || release.history.at(-1)?.status === 'pending-rollback';
    return tlsSecret !== '' && hasExpiredCertificate(release) && !isRollback
      ? ['certificateIsUsable', 'an expired certificate']
      : undefined;
  }

  #onChange({ kind, object }: Change, before: Json): void {
    const release = this.#release;
    const { name } = object.metadata;
    // The password that the values named until this change.
    const source =
      name === this.#desired?.name && object.kind === 'Secret'
        ? before
        : release.store.get('Secret', this.#desired?.name ?? '');
    this.#recordNamed(source);
    if (object.kind === 'StatefulSet') {
      const [was, is] = [before && readChartAnnotation(before), readChartAnnotation(object)];
      this.#desired = is?.desiredPassword;
      if (was?.restore && was.restore.name !== is?.restore?.name && !this.#cutOver.has(was.restore.name)) {
        note(release, 'restore withdrawn');
        release.withdrawn.add(was.restore.name);
      }
    } else if (object.kind === 'ConfigMap') {
      this.#onRestores(restoreRecordOf(object), restoreRecordOf(before));
      this.#onRecord(readRecord(object), readRecord(before));
    } else if (name === `${CLUSTER}-connection` && kind !== 'deleted') {
      this.#onPublished(entryOf(object, 'password'), entryOf(before, 'password'));
    }
  }

  #onRecord(now: ObservedRecord, before: ObservedRecord): void {
    const release = this.#release;
    if (now.kind !== 'present') {
      this.#startsOfEarlierClusters = this.starts;
    }
    if (
      now.kind !== 'present' ||
      before.kind !== 'present' ||
      before.record.phase !== 'Formed' ||
      now.record.phase !== 'Forming'
    ) {
      return;
    }
    note(release, 'started empty');
    const { clusterId } = before.record;
    const copies = release.world.kube.volumes.flatMap((volume) => [
      volume?.data,
      ...(volume?.discarded ?? []).map(({ data }) => data),
    ]);
    if (!release.isEphemeral || copies.some((data) => data?.clusterId === clusterId)) {
      fail(release, 'survivingDataIsKept', `an empty cluster replaces ${clusterId}`);
    }
  }

  #recordNamed(source: Json): void {
    if (this.#desired && this.#desired.name !== CLUSTER) {
      this.#namedAtMs.set(entryOf(source, this.#desired.key), this.#release.world.nowMs);
    }
  }

  #onRestores(record: ReturnType<typeof restoreRecordOf>, before: typeof record): void {
    const release = this.#release;
    const { active, history = [] } = record ?? {};
    if (active !== undefined) {
      release.seen.add(active.state);
    }
    if (active?.cutover !== undefined && !this.#cutOver.has(active.name)) {
      this.#cutOver.set(active.name, release.copies.get(active.offered[0]?.clusterId as EtcdId)?.restore);
      if (release.withdrawn.has(active.name)) {
        fail(release, 'withdrawnRestoreNeverRuns', `${active.name} reaches its cutover`);
      }
    }
    for (const { name, reason, message = '' } of history.slice(before?.history.length ?? 0)) {
      note(release, `restore ${reason}`, name);
      if (/was cancelled|was removed/.test(message) && !this.#unwanted.has(name)) {
        fail(release, 'currentRestoreRuns', `${name} is in the values, but: ${message}`);
      }
    }
  }

  #onPublished(password: string | undefined, before: string | undefined): void {
    const release = this.#release;
    const isRecent = (atMs = Number.NEGATIVE_INFINITY): boolean =>
      release.world.nowMs - atMs < PASSWORD_AGE_MS_MAX;
    if (password === undefined || password === before) {
      return;
    }
    note(release, before === undefined ? 'password published' : 'password replaced');
    const hasCluster = this.starts > this.#startsOfEarlierClusters;
    if (hasCluster && !isRecent(this.#heldAtMs.get(password))) {
      fail(release, 'publishedPasswordWorks', `etcd does not have the published password ${password}`);
    }
    if (this.#retired.delete(password) && !isRecent(this.#namedAtMs.get(password))) {
      fail(release, 'retiredPasswordStaysRetired', `the password ${password} has returned`);
    }
    if (hasCluster) {
      this.#retired.add(before);
    }
  }
}
