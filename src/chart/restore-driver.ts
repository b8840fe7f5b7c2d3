/** Runs the restore state machine for a release, whose only possible request is the value `restore`. */

import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { clusterFactsOf } from '../cluster/cluster-state-for-restore.ts';
import { formatHealthGaps, healthGapsOf } from '../cluster/members/find-unhealthy-members.ts';
import { admit } from '../model/restore/accept-or-reject-request.ts';
import type { ConfigMapData } from '../model/restore/config-map-state.ts';
import { applyStateChange, readStoredState } from '../model/restore/config-map-state.ts';
import { membersToStop } from '../model/restore/members-to-stop.ts';
import { planRestores } from '../model/restore/restore-state-machine.ts';
import type { RestoreFacts, RestoreRequest, StateChange } from '../model/restore/state-machine-types.ts';
import { errorText } from '../runtime/error-text.ts';
import type { ChartConfig } from './config.ts';
import { ChartError } from './config.ts';
import type { ChartContext, Progress } from './job-context.ts';
import type { ObservedRelease } from './observe-release.ts';
import { writeRecordData } from './observe-release.ts';
import type { RestoreDataServer } from './restore-data-server.ts';
import { takeChartBackup } from './take-backup.ts';

export class RestoreDriver {
  readonly #context: ChartContext;
  readonly #server: Pick<RestoreDataServer, 'facts' | 'start'>;
  readonly #createdAtMs = Date.now();
  /** The state of a new cluster until the data is offered. If it were stored earlier, the agents would start empty. */
  #unstored: ConfigMapData | undefined;

  constructor(context: ChartContext, server: Pick<RestoreDataServer, 'facts' | 'start'>) {
    this.#context = context;
    this.#server = server;
  }

  /**
   * Takes one step. `initial` is the content of the formation ConfigMap, or of the one to create.
   * @throws ChartError if the requested restore has failed
   */
  async advance(observed: ObservedRelease, initial: ConfigMapData, signal: AbortSignal): Promise<Progress> {
    const data = observed.liveRecord === undefined ? (this.#unstored ?? initial) : initial;
    const facts = this.#factsOf(observed, data);
    const action = planRestores(facts);
    if (action.kind === 'write') {
      await this.#write(observed, data, action.change, signal);
      return { kind: 'again' };
    }
    const { api, config } = this.#context;
    for (const { name, uid } of membersToStop(facts)) {
      valueOrRetry(
        `Pod ${name}`,
        await api.remove(POD, { namespace: config.namespace, name }, { uid }, signal),
      );
    }
    const { restores, formation } = facts.stored;
    if (action.kind === 'start-job' && config.restore !== null && restores?.active !== undefined) {
      this.#server.start(config.restore, restores.active, formation.maxLearners, observed);
    }
    return restores?.active === undefined
      ? resultOf(facts)
      : {
          kind: 'again',
          why: (action.kind === 'wait' && action.progress?.message) || 'Starting the restore.',
        };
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
      stored: { ...stored, restores: stored.restores ?? { history: [], revisionFloor: 0 } },
      requests:
        restore === null ? [] : [requestOf(restore, observed.liveRecord === undefined, this.#createdAtMs)],
      // The setup Job sets up authentication after the restore.
      cluster: {
        ...clusterFactsOf(observed),
        incomplete: gaps.length === 0 ? undefined : formatHealthGaps(gaps),
      },
      job: this.#server.facts,
      isSafetyBackupRunning: false,
    };
  }

  async #write(
    observed: ObservedRelease,
    before: ConfigMapData,
    change: StateChange,
    signal: AbortSignal,
  ): Promise<void> {
    const { logger } = this.#context;
    const data = applyStateChange(before, change);
    if (observed.liveRecord === undefined && change.source === undefined) {
      this.#unstored = data;
      return;
    }
    if (change.restores.active?.state === 'BackingUp') {
      logger.info('Backing up the current data before it is replaced.');
      const scope = AbortSignal.any([signal, AbortSignal.timeout(SAFETY_BACKUP_MS_MAX)]);
      await takeChartBackup(this.#context, observed.record, 'safety', scope).catch((error: unknown) =>
        logger.warn(
          { why: errorText(error) },
          'the safety backup failed; the old data stays in quarantine/ on the volumes',
        ),
      );
    }
    await writeRecordData(this.#context, observed, data, signal);
  }
}

/** The same limit as for the safety backup of an EtcdRestore. */
const SAFETY_BACKUP_MS_MAX = 15 * 60_000;

/** The name alone identifies a request, so no later upgrade or rollback can run a restore a second time. */
function requestOf(
  { name, survivor }: NonNullable<ChartConfig['restore']>,
  isNew: boolean,
  createdAtMs: number,
): RestoreRequest {
  const fromBackup = isNew ? 'New' : 'Replace';
  return {
    ...{ name, uid: `chart/${name}`, specDigest: '', createdAtMs, isDryRun: false, isCancelled: false },
    ...(survivor === ''
      ? { kind: fromBackup, requiresQuorumLoss: false }
      : { kind: 'Survivor', survivor, requiresQuorumLoss: true }),
    defect:
      isNew && survivor !== ''
        ? { reason: 'NoSurvivor', message: 'All volumes are empty, so no member has survived.' }
        : undefined,
  };
}

/** Returns the state of the request while no restore is running. */
function resultOf(facts: RestoreFacts): Progress {
  const [request] = facts.requests;
  const { restores } = facts.stored;
  if (request === undefined || restores === undefined) {
    return { kind: 'done' };
  }
  const admission = admit(request, restores, facts);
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
