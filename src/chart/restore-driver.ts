/** Runs the restore state machine for a release, whose only possible request is the value `restore`. */

import { valueOrRetry } from '../adapters/kube/api-call-outcome.ts';
import { POD } from '../adapters/kube/resource-type.ts';
import { clusterFactsOf } from '../cluster/cluster-state-for-restore.ts';
import { formatHealthGaps, healthGapsOf } from '../cluster/members/find-unhealthy-members.ts';
import type { ConfigMapData } from '../model/formation-config-map.ts';
import { admit } from '../model/restore/accept-or-reject-request.ts';
import { applyStateChange, readStoredState } from '../model/restore/config-map-state.ts';
import { howToStop, membersToStop } from '../model/restore/members-to-stop.ts';
import { planRestores } from '../model/restore/restore-state-machine.ts';
import type { RestoreFacts } from '../model/restore/state-machine-types.ts';
import type { ObservedRecord } from '../resources/read/observed-cluster.ts';
import { errorText } from '../runtime/error-text.ts';
import { ChartError } from './config.ts';
import type { ChartContext, Progress } from './job-context.ts';
import type { ObservedRelease } from './observe-release.ts';
import { AgentReports, writeRecordData } from './observe-release.ts';
import type { RestoreDataServer } from './restore-data-server.ts';
import { NO_RESTORES, requestOf } from './restore-requests.ts';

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
  async advance(observed: ObservedRelease, initial: ConfigMapData, signal: AbortSignal): Promise<Progress> {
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
        restore === null ? [] : [requestOf(restore, observed.record.kind === 'absent', this.#createdAtMs)],
      // The leader's agent sets up authentication after the restore.
      cluster: {
        ...clusterFactsOf(observed),
        incomplete: gaps.length === 0 ? undefined : formatHealthGaps(gaps),
      },
      job: this.#effects.server.facts,
      isSafetyBackupRunning: !this.#hasTriedSafetyBackup,
    };
  }

  async #takeSafetyBackup({ record }: ObservedRelease, signal: AbortSignal): Promise<void> {
    const { logger } = this.#context;
    logger.info('Backing up the current data before it is replaced.');
    const scope = AbortSignal.any([signal, AbortSignal.timeout(SAFETY_BACKUP_MS_MAX)]);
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
function resultOf(facts: RestoreFacts): Progress {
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
