/**
 * The entry point of the defragmentation Job, which defragments one voter at a time and skips voters that would gain
 * little.
 */

import { isSendingSnapshot } from '../../adapters/etcd/count-snapshots-in-progress.ts';
import type { PodEvictor, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { takeDownMember } from '../../cluster/take-down-member.ts';
import type { EtcdId, Member } from '../../model/member.ts';
import { type DefragCandidate, type DefragStep, planDefrag } from '../../model/plan-defrag.ts';
import {
  DEFRAG_CONFIG_VARIABLE,
  type DefragJobConfig,
  parseDefragJobConfig,
} from '../../resources/maintenance/defrag-settings.ts';
import { PORTS } from '../../resources/ports.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';
import type { Logger } from '../../runtime/logger.ts';
import { queryVoters, urlOf } from '../backup/query-snapshot-candidates.ts';
import { type ClusterAccess, connectToEtcdCluster } from '../job-runtime/connect-to-etcd-cluster.ts';
import { type JobEnvironment, openJobApi } from '../job-runtime/status-writer.ts';
import { checkReplacement, replacePod } from './replace-pod.ts';

/** A member recovers within this time from a leadership transfer or a defragmentation. */
const POLL_MS = 1_000;
/** Backing up or rewriting the largest database takes less time. After this timeout, Kubernetes retries the Job. */
const WAIT_MS_MAX = 30 * 60_000;
/** How long DNS caches usually keep the old address of a Pod. */
const DNS_CACHE_MS = 30_000;

class DefragDelayedError extends Error {
  readonly code = 'DEFRAG_DELAYED';
}

/** Runs the Job. @throws DefragDelayedError if some member is unavailable for 30 minutes */
export async function runDefrag(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseDefragJobConfig(environment[DEFRAG_CONFIG_VARIABLE] ?? '');
  const { cluster, namespace, members } = config;
  using access = await connectToEtcdCluster({ cluster: { name: cluster }, backup: { namespace }, members });
  const http = createHttpClient();
  await using connection = openJobApi(environment);
  await new DefragRun({ config, access, http, api: connection.apiOf('quorate-defrag'), logger })
    .run(signal)
    .finally(() => http.close());
}

type DefragRunDeps = {
  readonly config: DefragJobConfig;
  readonly access: ClusterAccess;
  readonly http: HttpClient;
  readonly api: PodEvictor & Pick<RecordClient, 'read'>;
  readonly logger: Logger;
};

class DefragRun {
  readonly #deps: DefragRunDeps;
  readonly #defragmented = new Set<EtcdId>();
  readonly #restarted = new Set<EtcdId>();
  readonly #led = new Set<EtcdId>();
  readonly #replacedAtMs = new Map<EtcdId, number>();
  #lastWait = '';
  #waitingSinceMs = performance.now();

  constructor(deps: DefragRunDeps) {
    this.#deps = deps;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { config, logger } = this.#deps;
    const progress = { defragmented: this.#defragmented, restarted: this.#restarted, led: this.#led };
    while (!signal.aborted) {
      const candidates = await queryCandidates(this.#deps, signal);
      const justRestarted = [...this.#replacedAtMs].flatMap(([id, atMs]) =>
        performance.now() - atMs < DNS_CACHE_MS ? [id] : [],
      );
      const step = planDefrag(candidates, { ...progress, justRestarted }, config);
      if (step.kind === 'done') {
        const members = new Set([...this.#defragmented, ...this.#restarted]).size;
        logger.info({ members }, 'nothing more to defragment');
        return;
      }
      await this.#execute(
        step,
        candidates.map(({ member }) => member),
        signal,
      );
      await pause(POLL_MS, signal);
    }
    throw new Error('the Job was stopped before it had defragmented all members');
  }

  async #execute(
    step: Exclude<DefragStep, { kind: 'done' }>,
    voters: readonly Member[],
    signal: AbortSignal,
  ): Promise<void> {
    const { access, logger } = this.#deps;
    switch (step.kind) {
      case 'wait':
        this.#wait(step.why);
        return;
      case 'hand-over':
        logger.info(
          { leader: step.leader.name },
          'transferring leadership, so that the leader is defragmented last',
        );
        await access.members.moveLeader(urlOf(step.leader), step.target, signal);
        this.#led.add(step.leader.id);
        return;
      default:
        await this.#takeDown(step, voters, signal);
    }
  }

  /** A member also does not serve while it is defragmented online. */
  async #takeDown(
    { kind, member }: Extract<DefragStep, { kind: 'restart' | 'defragment' }>,
    voters: readonly Member[],
    signal: AbortSignal,
  ): Promise<void> {
    const { access, api, config } = this.#deps;
    const names = voters.map(({ name }) => name);
    const replacementProblem =
      kind === 'restart' ? await checkReplacement(api, config, names, signal) : undefined;
    const serves = async (name: string): Promise<boolean> => {
      const voter = voters.find((each) => each.name === name);
      return (
        voter !== undefined &&
        (await access.members.listMembers(urlOf(voter), true, signal)).kind === 'answered'
      );
    };
    const stop = () =>
      kind === 'restart' ? this.#restart(member, signal) : this.#defragment(member, signal);

    const result = await takeDownMember(
      { member: member.name, voters: names, isNeeded: true, replacementProblem },
      { serves, stop },
    );
    if ('awaited' in result) {
      this.#wait(`waiting for ${result.awaited}`);
    }
  }

  async #defragment(member: Member, signal: AbortSignal): Promise<void> {
    const { access, logger } = this.#deps;
    if (this.#restarted.has(member.id)) {
      logger.warn(
        { member: member.name },
        'the member was restarted so that etcd would defragment at startup, but the restart did not defragment the member; defragmenting it online, which blocks its clients',
      );
    }
    const answer = await access.maintenance.defragment(urlOf(member), signal);
    logger.info({ member: member.name, answer: answer.kind }, 'defragmented');
    this.#defragmented.add(member.id);
    this.#waitingSinceMs = performance.now();
  }

  async #restart({ name, id }: Member, signal: AbortSignal): Promise<void> {
    const { api, config, logger } = this.#deps;
    const pod = { namespace: config.namespace, name };
    const outcome = await replacePod(api, pod, WAIT_MS_MAX, signal);
    switch (outcome.kind) {
      case 'replaced':
        logger.info({ member: name }, 'defragmented by a restart');
        this.#restarted.add(id);
        this.#replacedAtMs.set(id, performance.now());
        this.#waitingSinceMs = performance.now();
        return;
      case 'refused':
        logger.warn(
          { member: name, why: outcome.why },
          'the Pod eviction was denied, so the member cannot be defragmented by a restart; defragmenting the member online, which blocks its clients',
        );
        this.#restarted.add(id);
        return;
      case 'refused-for-now':
        this.#wait(outcome.why);
        return;
      case 'not-ready':
        throw new DefragDelayedError(`${name} was restarted for defragmentation, but ${outcome.why}`);
    }
  }

  #wait(why: string): void {
    if (why !== this.#lastWait) {
      this.#deps.logger.info({ why }, 'waiting');
      this.#lastWait = why;
    }
    if (performance.now() - this.#waitingSinceMs > WAIT_MS_MAX) {
      throw new DefragDelayedError(`defragmentation made no progress for 30 minutes: ${why}`);
    }
  }
}

async function queryCandidates(
  { access, http, config }: DefragRunDeps,
  signal: AbortSignal,
): Promise<readonly DefragCandidate[]> {
  const { candidates } = await queryVoters(access, access.clientUrls, signal);
  return Promise.all(
    candidates.map(async (each) => ({
      ...each,
      isSendingSnapshot: await isSendingSnapshot(http, metricsUrlOf(each.member, config), signal),
    })),
  );
}

/** Returns the metrics URL, which always uses plain HTTP. */
function metricsUrlOf(member: Member, { metricsPort = PORTS.metrics }: DefragJobConfig): string {
  const url = new URL(urlOf(member));
  return `http://${url.hostname}:${metricsPort}`;
}
