/** Runs the restore state machine for a release, whose only possible request is the value `restore`. */

import { randomUUID } from 'node:crypto';
import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { parseQuantity } from '../api/quantity.ts';
import { valueAt } from '../api/validation/value-at-field-path.ts';
import { folderOf, historyIdOf } from '../backup-catalog/backup-names.ts';
import { readCatalog } from '../backup-catalog/list-stored-backups.ts';
import { clusterStateForRestore } from '../cluster/cluster-state-for-restore.ts';
import { formatHealthGaps, healthGapsOf } from '../cluster/members/find-unhealthy-members.ts';
import { isPermanent, problemOf } from '../jobs/job-runtime/job-errors.ts';
import { openRestoreStore, prepareCopy, serveCopy } from '../jobs/restore/prepare-data-to-serve.ts';
import { QUOTA_BYTES_DEFAULT, quotaFitting } from '../model/disk-space-budget.ts';
import type { ConfigMapData } from '../model/formation-config-map.ts';
import { acceptOrRejectRequest } from '../model/restore/accept-or-reject-request.ts';
import { applyStateChange, readStoredState } from '../model/restore/config-map-state.ts';
import { memberToNotify } from '../model/restore/deliver-restored-data.ts';
import { howToStop, membersToStop } from '../model/restore/members-to-stop.ts';
import { planRestores } from '../model/restore/restore-state-machine.ts';
import type { JobFacts, RestoreFacts } from '../model/restore/state-machine-types.ts';
import type { RecordedSelection, Transaction } from '../model/restore-progress-record.ts';
import {
  entriesForBackup,
  type ObservedCluster,
  type ObservedRecord,
} from '../resources/read/observed-cluster.ts';
import type { BackupPick, RestoreJobConfig } from '../resources/restore/restore-job-config.ts';
import {
  type RestoreJobTarget,
  type RestoreProgress,
  restoreInputsOf,
  survivorPickOf,
} from '../resources/restore/restore-job-inputs.ts';
import { pause, signalWithTimeout } from '../runtime/abort-signals.ts';
import { errorText } from '../runtime/error-text.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import { type ChartConfig, ChartError, chartNamesOf, tlsModeOf } from './config.ts';
import type { ChartContext, JobStepResult } from './job-context.ts';
import { AgentReports, type ObservedRelease, writeRecordData } from './observe-release.ts';
import { findEarlierRun, NO_RESTORES, type RestoreValues, requestOf } from './restore-requests.ts';
import { storeFieldsOf } from './take-backup.ts';

/** The parts of a restore that use the backup store and etcd. */
export type RestoreEffects = {
  readonly server: Pick<RestoreDataServer, 'facts' | 'start'>;
  readonly takeSafetyBackup: (record: ObservedRecord, signal: AbortSignal) => Promise<void>;
};

/** The same limit as for the safety backup of an EtcdRestore. */
const SAFETY_BACKUP_MS_MAX = 15 * 60_000;

export class RestoreDriver {
  readonly #context: ChartContext;
  readonly #effects: RestoreEffects;
  readonly #createdAtMs: number;
  /**
   * The state of a new cluster until the data is offered, and the version of the ConfigMap that it is based on. If it
   * were stored earlier, the agents would start empty.
   */
  #unstored: { readonly data: ConfigMapData; readonly version: string | undefined } | undefined;
  #hasTriedSafetyBackup = false;

  constructor(context: ChartContext, effects: RestoreEffects) {
    this.#context = context;
    this.#effects = effects;
    this.#createdAtMs = context.nowMs();
  }

  /**
   * Takes one step. `initial` is the content of the formation ConfigMap, with the record to create if there is none.
   * @throws ChartError if the requested restore has failed
   */
  async advance(
    observed: ObservedRelease,
    initial: ConfigMapData,
    signal: AbortSignal,
  ): Promise<JobStepResult> {
    const version = observed.liveRecord?.metadata.resourceVersion;
    const data =
      this.#unstored !== undefined && this.#unstored.version === version ? this.#unstored.data : initial;
    const facts = this.#factsOf(observed, data);
    const action = planRestores(facts);
    if (action.kind === 'write') {
      const changed = applyStateChange(data, action.change);
      if (observed.record.kind === 'absent' && action.change.source === undefined) {
        this.#unstored = { data: changed, version };
      } else {
        await writeRecordData(this.#context, observed, changed, signal);
      }
      return { kind: 'again' };
    }

    const { config } = this.#context;
    await this.#stopMembers(observed, facts, signal);
    const recipient = observed.pods.find(({ uid }) => uid === memberToNotify(facts)?.uid);
    if (recipient !== undefined) {
      await new AgentReports(this.#context).recheck(recipient, signal);
    }

    const { restores, formation } = facts.stored;
    if (action.kind === 'start-job' && config.restore !== null && restores?.active !== undefined) {
      this.#effects.server.start(config.restore, restores.active, formation.maxLearners, observed);
    }

    const progress = action.kind === 'wait' ? action.progress : undefined;
    if (progress?.reason === 'BackingUp') {
      await this.#takeSafetyBackup(observed, signal);
      return { kind: 'again' };
    }
    return restores?.active === undefined
      ? resultOf(facts)
      : { kind: 'again', why: progress?.message || 'Starting the restore.' };
  }

  async #stopMembers({ pods }: ObservedRelease, facts: RestoreFacts, signal: AbortSignal): Promise<void> {
    const {
      api,
      config: { namespace },
    } = this.#context;
    for (const member of membersToStop(facts)) {
      const { name, uid } = member;
      const pod = pods.find((each) => each.uid === uid);
      if (howToStop(member, facts) === 'delete-pod') {
        valueOrRetry(`Pod ${name}`, await api.remove(POD, { namespace, name }, { uid }, signal));
      } else if (pod !== undefined) {
        await new AgentReports(this.#context).recheck(pod, signal);
      }
    }
  }

  #factsOf(observed: ObservedRelease, data: ConfigMapData): RestoreFacts {
    const stored = readStoredState(data);
    if ('invalid' in stored) {
      throw new ChartError(`the formation ConfigMap cannot be parsed: ${stored.invalid}`);
    }
    const { restore } = this.#context.config;
    const gaps = healthGapsOf(observed);
    return {
      nowMs: observed.nowMs,
      stored: { ...stored, restores: stored.restores ?? NO_RESTORES },
      requests:
        restore === null
          ? []
          : [requestOf(restore, observed.record.kind === 'absent', this.#createdAtMs, observed.nowMs)],
      // The leader's agent sets up authentication after the restore.
      cluster: {
        ...clusterStateForRestore(observed),
        incomplete: gaps.length === 0 ? undefined : formatHealthGaps(gaps),
      },
      job: this.#effects.server.facts,
      isSafetyBackupRunning: !this.#hasTriedSafetyBackup,
    };
  }

  async #takeSafetyBackup({ record }: ObservedRelease, signal: AbortSignal): Promise<void> {
    const { logger } = this.#context;
    logger.info('Backing up the current data before it is replaced.');
    const scope = signalWithTimeout(signal, SAFETY_BACKUP_MS_MAX);
    await this.#effects
      .takeSafetyBackup(record, scope)
      .catch((error: unknown) =>
        logger.warn(
          { why: errorText(error) },
          'the safety backup failed; the old data stays in quarantine/ on the volumes',
        ),
      );
    // A Job that is being deleted must not continue to the cutover without its backup.
    signal.throwIfAborted();
    this.#hasTriedSafetyBackup = true;
  }
}

/** Returns the state of the request while no restore is running. */
function resultOf(facts: RestoreFacts): JobStepResult {
  const [request] = facts.requests;
  const { restores, formation, source } = facts.stored;
  // The state machine keeps such a cluster from ever forming, so that it cannot start empty.
  if (source !== undefined && formation.phase !== 'Formed' && source.replaces === undefined) {
    const { name } = facts.cluster;
    const reason = restores?.history.find(({ uid }) => uid === source.by)?.reason;
    throw new ChartError(
      `The restore that was creating ${name} was aborted (${reason}), and so this cluster cannot start. It has never served data. Uninstall the release, delete its PVCs and the ConfigMap ${name}-formation, and install again.`,
      'CHART_RESTORE_FAILED',
    );
  }
  if (request === undefined || restores === undefined) {
    return { kind: 'done' };
  }
  const admission = acceptOrRejectRequest(request, restores, facts);
  if (admission.kind === 'pending') {
    return { kind: 'again', why: admission.progress.message };
  }
  const result = restores.history.findLast(({ uid }) => uid === request.uid);
  if (result?.outcome !== 'Completed') {
    throw new ChartError(
      `The restore ${request.name} failed (${result?.reason}). ${result?.message ?? ''} To try again, set another restore.name. Otherwise, remove that value.`,
      'CHART_RESTORE_FAILED',
    );
  }
  return { kind: 'done' };
}

/** The retries outlast the restart of a store or a Pod. */
const ATTEMPTS_MAX = 6;
const RETRY_MS = 10_000;

const DOWNLOADING = {
  kind: 'working',
  progress: { reason: 'Downloading', message: 'Downloading and verifying the data to restore.' },
} as const;

/** Prepares and serves the data of a restore inside the setup Job. For an EtcdRestore, a separate Job does this. */
export class RestoreDataServer {
  readonly #context: ChartContext;
  readonly #stop = new AbortController();
  #facts: JobFacts = { kind: 'absent' };
  #attempts = 0;

  constructor(context: ChartContext) {
    this.#context = context;
  }

  get facts(): JobFacts {
    return this.#facts;
  }

  /** A failed attempt makes the server absent again, until the last attempt. */
  start(
    restore: RestoreValues,
    active: Transaction,
    maxLearners: number,
    observed: Pick<ObservedCluster, 'pods' | 'record'>,
  ): void {
    const { config, logger } = this.#context;
    const { signal } = this.#stop;
    this.#facts = DOWNLOADING;
    // The survivor's Pod has just been replaced, so DNS caches may still have its old address.
    const address = observed.pods.find(({ name }) => name === active.survivor?.name)?.podIP;
    const clusterUid = entriesForBackup(observed.record)?.record.clusterUid;
    const job = jobConfigOf(config, restore, active, { maxLearners, address, clusterUid });
    const refuseRepetition = async ({ history }: RecordedSelection): Promise<void> => {
      const folder = folderOf(config);
      await using opened = await openRestoreStore(job);
      const { histories } = await readCatalog(opened.store, folder, signal);
      const earlier = findEarlierRun(restore, active, { histories, folder }, history);
      if (earlier !== undefined) {
        throw new ChartError(earlier, 'CHART_RESTORE_FAILED');
      }
    };

    this.#serve(job, refuseRepetition, signal).catch(async (error: unknown) => {
      this.#attempts += 1;
      if (isPermanent(error) || this.#attempts >= ATTEMPTS_MAX) {
        this.#facts = { kind: 'failed', failure: problemOf(error) };
        return;
      }
      logger.warn({ why: errorText(error) }, 'failed to prepare the data; retrying');
      await pause(RETRY_MS, signal);
      this.#facts = { kind: 'absent' };
    });
  }

  [Symbol.dispose](): void {
    this.#stop.abort();
  }

  async #serve(
    job: RestoreJobConfig,
    check: (selection: RecordedSelection) => Promise<void>,
    signal: AbortSignal,
  ): Promise<void> {
    const identity = job.isSecure ? await this.#context.loadIdentity(signal) : undefined;
    // Each attempt produces a different cluster ID, so the ID shows which copy the seed downloaded.
    const onSelected = async (selection: RecordedSelection): Promise<void> => {
      await check(selection);
      this.#facts = { ...DOWNLOADING, selection };
    };
    const prepared = await prepareCopy(job, randomUUID(), identity, onSelected, signal);
    const { dataDirectory: _, manifest, selection, remarks, ...copy } = prepared;
    const { server, url, listSha256, bytes } = await serveCopy(prepared, identity, this.#context.environment);
    signal.addEventListener('abort', () => server.close());
    const summary = [
      `Revision ${copy.revision} was prepared${manifest ? ` from ${manifest.stored.name}` : ''}.`,
      ...remarks,
    ].join(' ');
    this.#context.logger.info(summary);
    this.#facts = {
      kind: 'serving',
      listSha256,
      summary,
      selection,
      url,
      data: { ...copy, bytes, ...(manifest && { parent: historyIdOf(manifest.cluster) }) },
    };
  }
}

type RestoredRelease = {
  readonly maxLearners: number;
  /** The address of the survivor. */
  readonly address: string | undefined;
  /** Undefined for a new release. */
  readonly clusterUid: string | undefined;
};

type Selected = RestoreValues & { readonly revision?: number | undefined };

export function jobConfigOf(
  config: ChartConfig,
  restore: Selected,
  active: RestoreProgress,
  { maxLearners, address, clusterUid }: RestoredRelease,
): RestoreJobConfig {
  const { name, namespace, backup, security, volumeSize } = config;
  const quotaBytes = Number(valueAt(config.options, 'quotaBackendBytes') ?? QUOTA_BYTES_DEFAULT);
  const target: RestoreJobTarget = {
    ...config,
    names: chartNamesOf(name),
    tls: tlsModeOf(security),
    quotaBytes: Math.min(quotaFitting(parseQuantity(volumeSize) ?? 0), quotaBytes),
    missingAuth: config.rootPasswordSecret === null ? 'set auth.rbac.create=true' : undefined,
  };
  return {
    restore: { name: restore.name, namespace, uid: active.uid, generation: 1 },
    ...(backup === null ? { store: null, isEncrypted: false } : storeFieldsOf(backup)),
    pick:
      active.survivor === undefined
        ? pickOf(config, restore, clusterUid)
        : survivorPickOf(target, active.survivor.name, maxLearners, address && urlHostOf(address)),
    ...restoreInputsOf(target, active, { bumpsRevision: true, skipsHashCheck: false }),
    selectWith: '--set restore.history=',
    targetFolder: folderOf(config),
    isSecure: security !== 'none',
    replaces: null,
  };
}

function pickOf(
  config: ChartConfig,
  { path, time, history, revision }: Selected,
  clusterUid: string | undefined,
): BackupPick {
  const selected = history === '' ? {} : { history };
  if (path !== '' && !path.endsWith('/')) {
    return { kind: 'named', name: path, ...selected };
  }
  const own = folderOf(config);
  const folder = path || own;
  return {
    kind: 'newest',
    folder,
    ...selected,
    ...(folder === own ? { schedule: config.name, ...(clusterUid && { clusterUid }) } : {}),
    ...(time === '' ? {} : { untilMs: Date.parse(time) }),
    ...(revision === undefined ? {} : { untilRevision: revision }),
  };
}
