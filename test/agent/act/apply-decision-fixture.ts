import type { ActionResult } from '../../../src/agent/act/action-result.ts';
import { type ApplyDecisionDeps, applyDecision } from '../../../src/agent/act/apply-decision.ts';
import { createMembershipCalls } from '../../../src/agent/act/membership-calls.ts';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { RULES } from '../../../src/agent/decide/decision-functions.ts';
import type { Decision } from '../../../src/model/agent-decision.ts';
import type { MemberView } from '../../../src/model/agent-observed-state.ts';
import { anAgentConfig } from '../../support/agent-config-fixture.ts';
import { captureLog } from '../../support/captured-log.ts';
import { aFakeClusterApi } from '../../support/fake-cluster-api.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { aFakeGate } from '../../support/fake-gate.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aMemberView, memberId } from '../../support/member-view-fixture.ts';
import { noCertificates } from '../../support/no-certificates.ts';

export const BECAUSE = { stage: 'starting', reason: 'OwnData', message: 'Because.' } as const;
export const RESUME: Extract<Decision, { kind: 'resume' }> = {
  ...BECAUSE,
  kind: 'resume',
  memberId: memberId(1),
  maxLearners: 8,
  initialCorruptCheck: true,
};
export const SEED: Decision = { ...BECAUSE, kind: 'seed', token: 'uid-1-g1-a1', maxLearners: 8 };

export function anAgent() {
  const clock = aManualClock();
  const gate = aFakeGate();
  const etcd = aFakeEtcd(2);
  const cluster = aFakeClusterApi();
  const volume = aFakeVolume();
  const log = captureLog();
  const compared: (readonly string[])[] = [];
  const fetched: string[] = [];
  const stopped: string[] = [];
  const deps: ApplyDecisionDeps = {
    rules: RULES,
    clock,
    config: anAgentConfig(),
    gate,
    members: etcd.members,
    membershipCalls: createMembershipCalls(log.logger, createAgentMetrics(), clock),
    maintenance: etcd.maintenance,
    peers: etcd.peers,
    hashes: { start: ({ membershipKey, clientUrls }) => compared.push([membershipKey, ...clientUrls]) },
    api: cluster.api,
    volume: volume.store,
    fetchRestored: async (source) => {
      fetched.push(source.url);
      return { kind: 'fetched', place: 'restored' };
    },
    stopEtcd: async () => void stopped.push('etcd'),
    certificates: noCertificates(),
    logger: log.logger,
  };
  const act = (
    t: { signal: AbortSignal },
    decision: Decision,
    view: MemberView = aMemberView(),
  ): Promise<ActionResult> => applyDecision(deps, view, decision, t.signal);
  return { deps, clock, gate, etcd, cluster, volume, log, act, compared, stopped, fetched };
}
