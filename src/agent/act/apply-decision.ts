import type { Answer, ChangeOutcome, MaintenanceApi, MemberApi } from '../../adapters/etcd/member-api.ts';
import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import { type EtcdStart, renderConfig, renderTestConfig } from '../../adapters/etcd/render-config.ts';
import type { EtcdGate } from '../../adapters/etcd/startup-gate-interface.ts';
import { VolumeUnwritableError } from '../../adapters/volume/member-volume-interface.ts';
import { dataDirectoryOf, testDirectoryOf } from '../../adapters/volume/move-data-directory.ts';
import type { Decision, DecisionOf } from '../../model/agent-decision.ts';
import type { MemberView } from '../../model/agent-observed-state.ts';
import { assertNever } from '../../model/assert-never.ts';
import { clientUrlOf, peerUrlOf } from '../../model/member-names-and-urls.ts';
import { withAbortScope } from '../../runtime/abort-signals.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { AgentConfig } from '../config.ts';
import type { Rules } from '../decide/decision-functions.ts';
import { effectiveOptionsOf } from '../decide/disk-space/check-quota-fits-volume.ts';
import { markerOf } from '../decide/startup/volume-data-ownership.ts';
import type { KubernetesClient, SwapOutcome } from '../kubernetes/kubernetes-client-interface.ts';
import type { HashComparison } from '../observe/hash-comparison.ts';
import type { MemberCertificates } from '../tls/member-certificates.ts';
import { etcdTlsOf } from '../tls/tls-settings.ts';
import type { ActionResult } from './action-result.ts';
import { applyVolumeDecision, type VolumeDecisionDeps } from './apply-volume-decision.ts';
import type { MembershipCalls } from './membership-calls.ts';

export type ApplyDecisionDeps = VolumeDecisionDeps & {
  readonly rules: Pick<Rules, 'isOutdated'>;
  readonly clock: Clock;
  readonly config: AgentConfig;
  readonly gate: EtcdGate;
  readonly stopEtcd: () => Promise<void>;
  readonly members: MemberApi;
  readonly peers: Pick<PeerHttp, 'requestTransfer'>;
  readonly membershipCalls: MembershipCalls;
  readonly maintenance: MaintenanceApi;
  readonly hashes: Pick<HashComparison, 'start'>;
  readonly api: KubernetesClient;
  readonly certificates: Pick<MemberCertificates, 'recordLoadedCas'>;
};

/**
 * Applies one decision, with at most one mutating call. The agent does not rely on the outcome of a membership call;
 * the next view shows what actually happened.
 */
export async function applyDecision(
  deps: ApplyDecisionDeps,
  view: MemberView,
  decision: Decision,
  signal: AbortSignal,
): Promise<ActionResult> {
  try {
    return checkOutdated(deps, view) ?? (await dispatchDecision(deps, view, decision, signal));
  } catch (error) {
    const why = errorText(error);
    return error instanceof VolumeUnwritableError
      ? { kind: 'failed', reason: 'VolumeUnwritable', why }
      : { kind: 'failed', why };
  }
}

function checkOutdated(
  { rules, clock }: ApplyDecisionDeps,
  { askedAtMs }: MemberView,
): ActionResult | undefined {
  const nowMs = clock.nowMs();
  return rules.isOutdated(askedAtMs, nowMs) ? { kind: 'outdated', ageMs: nowMs - askedAtMs } : undefined;
}

async function dispatchDecision(
  deps: ApplyDecisionDeps,
  view: MemberView,
  decision: Decision,
  signal: AbortSignal,
): Promise<ActionResult> {
  const { config } = deps;
  switch (decision.kind) {
    case 'wait':
    case 'stay-out':
    case 'settled':
      return { kind: 'done' };
    case 'write-marker':
    case 'set-data-aside':
    case 'take-in-data':
    case 'take-back-data':
    case 'take-restored-data':
    case 'prune-quarantine':
    case 'install-snapshot':
    case 'commit-removal':
    case 'delete-temporary-files':
      return applyVolumeDecision(deps, decision, signal);
    case 'stop-etcd':
      await deps.stopEtcd();
      return { kind: 'done' };
    case 'claim-seed':
    case 'block-formation':
    case 'seal':
      return resultOfSwap(await deps.api.swapRecord(decision.record, decision.resourceVersion, signal));
    case 'resume':
    case 'seed':
    case 'test-start':
    case 'start-joined':
      return answerGate(deps, view, decision);
    case 'join-as-learner':
    case 'remove-lost-identity':
    case 'promote-self':
    case 'remove-orphan':
    case 'correct-peer-url':
    case 'hand-over':
      return changeMembership(deps, decision, signal);
    case 'compare-hashes':
      // The voters changed. The agent that changed them may have received no response, or crashed right afterwards.
      await deps.members.flushChanges(clientUrlOf(config.names, config.ordinal), signal);
      deps.hashes.start(decision, signal);
      return { kind: 'done' };
    case 'defragment':
      return resultOfAnswer(
        await abortOnEtcdRestart(deps, signal, (scope) =>
          deps.maintenance.defragment(decision.clientUrl, scope),
        ),
      );
    case 'raise-space-alarm':
      return resultOfAnswer(
        await deps.maintenance.raiseSpaceAlarm(ownUrlOf(config), decision.memberId, signal),
      );
    case 'trigger-snapshot':
      return proposeNoOpEntries(deps.members, ownUrlOf(config), decision.entries, signal);
    case 'disarm-space-alarm':
      return resultOfAnswer(await deps.maintenance.disarmAlarms(ownUrlOf(config), 'NOSPACE', signal));
    case 'disarm-corrupt-alarm':
      return resultOfAnswer(await deps.maintenance.disarmAlarms(ownUrlOf(config), 'CORRUPT', signal));
    default:
      return assertNever(decision);
  }
}

function ownUrlOf({ names, ordinal }: AgentConfig): string {
  return clientUrlOf(names, ordinal);
}

/**
 * Reports an unsuccessful swap as a failure, so that it is not retried immediately: either the API has a problem, or
 * another client wrote first.
 */
function resultOfSwap(outcome: SwapOutcome): ActionResult {
  switch (outcome.kind) {
    case 'written':
      return { kind: 'done' };
    case 'conflict':
      return recordWriteFailure('another client changed it concurrently');
    case 'unknown':
      return recordWriteFailure(outcome.why);
  }
}

function recordWriteFailure(why: string): ActionResult {
  return {
    kind: 'failed',
    reason: 'FormationUnwritable',
    why: `failed to write the formation record (ConfigMap): ${why}`,
  };
}

type StartDecision = DecisionOf<'resume'> | DecisionOf<'seed'> | DecisionOf<'start-joined'>;

/** Starts etcd by answering the gate. First marks the volume as used, because the member may vote from then on. */
async function answerGate(
  deps: ApplyDecisionDeps,
  view: MemberView,
  decision: StartDecision | DecisionOf<'test-start'>,
): Promise<ActionResult> {
  const { config } = deps;
  const marker = markerOf(view);
  const options = effectiveOptionsOf(view, config.etcdOptions);
  const quotaBytes =
    options.quotaBackendBytes === config.etcdOptions.quotaBackendBytes
      ? undefined
      : options.quotaBackendBytes;
  // An etcd older than `logCleanFor` may write the old WAL entries that this field rules out.
  const isLogCleanInvalid = (marker?.logCleanFor ?? 0) > config.etcdVersion.minor;
  if (marker !== undefined && (!marker.released || isLogCleanInvalid || marker.quotaBytes !== quotaBytes)) {
    const { volumeId: _volumeId, logCleanFor, quotaBytes: _before, ...fields } = marker;
    const logClean = logCleanFor === undefined || isLogCleanInvalid ? {} : { logCleanFor };
    const quota = quotaBytes === undefined ? {} : { quotaBytes };
    await deps.volume.writeMarker({ ...fields, ...logClean, ...quota, released: true });
  }
  const input = {
    names: config.names,
    ordinal: config.ordinal,
    etcdVersion: config.etcdVersion,
    listenAddress: config.listenAddress,
    metricsPort: config.metricsPort,
    options,
    tls: etcdTlsOf(config.tls),
  };
  const document =
    decision.kind === 'test-start'
      ? renderTestConfig({ ...input, dataDirectory: testDirectoryOf(config.volume) })
      : renderConfig({ ...input, dataDirectory: dataDirectoryOf(config.volume), start: startOf(decision) });

  await deps.certificates.recordLoadedCas();
  // A full or slow disk may have delayed the writes above for a long time.
  const tooLate = checkOutdated(deps, view);
  if (tooLate !== undefined) {
    return tooLate;
  }
  const answer = await deps.gate.answer(document);
  return answer.kind === 'answered' ? { kind: 'answered-gate' } : { kind: 'done' };
}

function startOf(decision: StartDecision): EtcdStart {
  switch (decision.kind) {
    case 'resume':
      return {
        kind: 'resume',
        maxLearners: decision.maxLearners,
        initialCorruptCheck: decision.initialCorruptCheck,
        snapshotCount: decision.snapshotCount,
        defragFromBytes: decision.defragFromBytes,
      };
    case 'seed':
      return { kind: 'seed', token: decision.token, maxLearners: decision.maxLearners };
    case 'start-joined':
      return {
        kind: 'join',
        token: decision.token,
        maxLearners: decision.maxLearners,
        initialCluster: decision.initialCluster,
      };
  }
}

type MembershipDecision =
  | DecisionOf<'join-as-learner'>
  | DecisionOf<'remove-lost-identity'>
  | DecisionOf<'promote-self'>
  | DecisionOf<'remove-orphan'>
  | DecisionOf<'correct-peer-url'>
  | DecisionOf<'hand-over'>;

async function changeMembership(
  deps: ApplyDecisionDeps,
  decision: MembershipDecision,
  signal: AbortSignal,
): Promise<ActionResult> {
  const outcome = await sendMembershipCall(deps, decision, signal);
  if (outcome.kind === 'unknown' && decision.kind === 'hand-over' && decision.slowLeader !== undefined) {
    const { names, ordinal } = deps.config;
    await deps.peers.requestTransfer(peerUrlOf(names, ordinal), decision.slowLeader, decision.target, signal);
  }

  switch (outcome.kind) {
    case 'done':
      return { kind: 'done' };
    case 'refused':
      return { kind: 'refused', refusal: outcome.refusal };
    case 'unknown':
      return { kind: 'failed', why: outcome.why };
  }
}

function sendMembershipCall(
  deps: ApplyDecisionDeps,
  decision: MembershipDecision,
  signal: AbortSignal,
): Promise<ChangeOutcome> {
  switch (decision.kind) {
    case 'join-as-learner': {
      const { peerUrl, voterUrl } = decision;
      return deps.membershipCalls.count('MemberAdd', { peerUrl }, () =>
        deps.members.addLearner(voterUrl, peerUrl, signal),
      );
    }
    case 'hand-over':
      return deps.membershipCalls.count('MoveLeader', { target: decision.target }, () =>
        deps.members.moveLeader(decision.leaderUrl, decision.target, signal),
      );
    case 'promote-self':
      return deps.membershipCalls.count('MemberPromote', { memberId: decision.memberId }, () =>
        deps.members.promote(decision.leaderUrl, decision.memberId, signal),
      );
    case 'correct-peer-url': {
      const { memberId, peerUrl, leaderUrl } = decision;
      return deps.membershipCalls.count('MemberUpdate', { memberId, peerUrl }, () =>
        deps.members.updatePeerUrl(leaderUrl, memberId, peerUrl, signal),
      );
    }
    case 'remove-lost-identity':
    case 'remove-orphan': {
      const url = decision.kind === 'remove-orphan' ? decision.voterUrl : decision.leaderUrl;
      return deps.membershipCalls.count('MemberRemove', { memberId: decision.memberId }, () =>
        deps.members.remove(url, decision.memberId, signal),
      );
    }
  }
}

function resultOfAnswer(answer: Answer<void>): ActionResult {
  return answer.kind === 'answered' ? { kind: 'done' } : { kind: 'failed', why: answer.why };
}

/** etcd writes concurrent proposals with one disk sync. */
const PROPOSALS_AT_ONCE = 50;

/** Proposes `count` no-op raft entries through the member at `clientUrl`, and stops at the first failure. */
async function proposeNoOpEntries(
  members: Pick<MemberApi, 'flushChanges'>,
  clientUrl: string,
  count: number,
  signal: AbortSignal,
): Promise<ActionResult> {
  for (let left = count; left > 0; left -= PROPOSALS_AT_ONCE) {
    const length = Math.min(left, PROPOSALS_AT_ONCE);
    const written = await Promise.all(Array.from({ length }, () => members.flushChanges(clientUrl, signal)));
    if (written.includes(false)) {
      return { kind: 'failed', why: 'etcd did not acknowledge a no-op raft entry' };
    }
  }
  return { kind: 'done' };
}

type AbortOnRestartDeps = { readonly gate: Pick<EtcdGate, 'state'>; readonly clock: Pick<Clock, 'pause'> };

/** The polling interval, which is also the longest that `work` can delay a restart of etcd. */
const POLL_MS = 500;

/**
 * Runs `work`, which may take minutes, and aborts it as soon as the local etcd waits at the gate for its configuration.
 */
export function abortOnEtcdRestart<T>(
  { gate, clock }: AbortOnRestartDeps,
  signal: AbortSignal,
  work: (scope: AbortSignal) => Promise<T>,
): Promise<T> {
  return withAbortScope(signal, async (scope, stop) => {
    const watch = async (): Promise<void> => {
      while (!scope.aborted && gate.state().kind !== 'asked') {
        await clock.pause(POLL_MS, scope);
      }
      stop();
    };
    const [done] = await Promise.all([work(scope).finally(() => stop()), watch()]);
    return done;
  });
}
