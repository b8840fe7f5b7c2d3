/**
 * A migration in the agents' simulator. The state machine runs directly on the agents' latest decisions, and the agents
 * also crash, pause and read stale records.
 */

import { nextTick } from 'node:process';
import { RULES } from '../../../src/agent/decide/decision-functions.ts';
import type { FormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { checkSource } from '../../../src/model/migration/check-source.ts';
import { newMigrationRecord } from '../../../src/model/migration/migration-record.ts';
import type { MigrationFacts, NewMember } from '../../../src/model/migration/migration-state-machine.ts';
import { nextMigrationStep, nextToStop } from '../../../src/model/migration/migration-state-machine.ts';
import { isSourceMember, withoutSourceMark } from '../../../src/model/migration/source-members.ts';
import type { Agent } from '../agent-state.ts';
import { schedule, step, writeTrace } from '../base-world.ts';
import { createWorld } from '../create-world.ts';
import { armTimers } from '../etcd-election.ts';
import { changeApi } from '../kube-api.ts';
import type { World } from '../world.ts';
import { NAMES } from '../world.ts';
import { injectSoon } from './migration-faults.ts';
import { MigrationViolation, SourceCluster } from './source-cluster.ts';

export type MigrationResult = {
  readonly steps: number;
  /** The states that occurred. */
  readonly seen: readonly string[];
  readonly violation?: { readonly invariant: string; readonly message: string };
};

const FAULTS_MS = 120_000;
const END_MS = 600_000;

export async function runAgentMigration(
  seed: number,
  trace?: (line: string) => void,
): Promise<MigrationResult> {
  const world = createWorld({
    ...{
      seed,
      version: { major: 3, minor: seed % 2 === 0 ? 5 : 6, patch: 35 },
      replicas: 3,
      writeWeight: 1,
      writeEveryMs: 700,
      code: RULES,
    },
    wrapAdapters: (ports) => ports,
    onFact: (fact) => source.onFact(fact),
    checkedInvariants: ['newOnlyBySeed', 'noEmptyUnderOldId', 'writesSurvive', 'oneClusterId'],
    ...(trace === undefined ? {} : { trace }),
  });
  const source = new SourceCluster(world, seed % 3 === 0 ? 1 : 3);
  changeApi(world, { migration: newMigrationRecord(source.endpoints, 1, timeOf(world)) });
  world.agentCrashes = world.random.pick([0, 0.0005]);
  world.kube.staleMs = world.random.pick([0, 2_000]);
  world.kube.lostAnswers = world.random.pick([0, 0.1]);
  const seen = operate(world, source);
  schedule(world, FAULTS_MS, 'healed', () => Object.assign(world, { isHealed: true, agentCrashes: 0 }));
  while (
    world.failure === undefined &&
    !seen.has('Completed') &&
    !seen.has('Aborted') &&
    world.nowMs < END_MS
  ) {
    step(world);
    await new Promise((resolve) => nextTick(resolve));
    if (world.etcd.isDisturbed) {
      armTimers(world);
    }
  }
  const stuck = `the state is ${world.kube.api.migration?.state}: ${world.kube.pods.map(({ agent }) => agent?.decision?.message).join(' ')}`;
  const failure =
    world.failure ?? (world.nowMs < END_MS ? undefined : new MigrationViolation('everyMigrationEnds', stuck));
  return resultOf(world, seen, failure);
}

export function resultOf({ steps }: World, seen: ReadonlySet<string>, failure: unknown): MigrationResult {
  if (failure !== undefined && !(failure instanceof Error && 'invariant' in failure)) {
    throw failure;
  }
  return {
    steps,
    seen: [...seen],
    ...(failure && { violation: { invariant: String(failure.invariant), message: failure.message } }),
  };
}

/** Plays the operator and the user, and returns the states that occur. */
function operate(world: World, source: SourceCluster): ReadonlySet<string> {
  const seen = new Set<string>();
  const { random } = world;
  const final = random.pick(['CutOver', 'CutOver', 'Abort'] as const);
  const decidesAtMs = random.below(final === 'Abort' ? 40_000 : 90_000);
  const backedUpAtMs = random.below(15_000);
  const tick = (): void => {
    const { migration, record, recordVersion } = world.kube.api;
    if (migration === undefined || record === null) {
      return;
    }
    const facts = factsOf(world, record, {
      request: world.nowMs < decidesAtMs ? 'Join' : final,
      endpoints: source.endpoints,
      backup: world.nowMs < backedUpAtMs ? { reason: 'BackingUp', message: '' } : undefined,
    });
    const next = nextMigrationStep(migration, facts);
    const member = nextToStop(facts.listedSource ?? []);
    if (next.kind === 'write') {
      writeTrace(world, () => `STATE ${next.migration.state}`);
      changeApi(world, {
        migration: next.migration,
        record: next.formation,
        recordVersion: recordVersion + 1,
      });
      seen.add(next.migration.state);
      source.checkEnd(next.migration.state);
      injectSoon(world, source);
    } else if (
      migration.state === 'Retiring' &&
      member !== undefined &&
      facts.members.every(({ state }) => state === 'voter')
    ) {
      source.stop(member.name, true);
    }
    if (random.chance(0.02)) {
      injectSoon(world, source);
    }
    schedule(world, random.between(100, 1_000), 'operator', tick);
  };
  tick();
  return seen;
}

function factsOf(
  world: World,
  formation: FormationRecord,
  user: Pick<MigrationFacts, 'request' | 'endpoints' | 'backup'>,
): MigrationFacts {
  const agents = [0, 1, 2].map(
    (ordinal) => world.kube.pods.find((pod) => pod.ordinal === ordinal && pod.stage === 'running')?.agent,
  );
  const members = agents.map(memberOf);
  const voters = agents.find((_, ordinal) => members[ordinal]?.state === 'voter')?.view?.voters;
  const reports = agents.map((agent) => agent?.view?.source);
  const [report] = reports;
  const target = {
    minor: world.version.minor,
    hasClientTls: false,
    peers: 'plain',
    quotaBytes: 2 ** 31,
    missingAuth: undefined,
  } as const;
  const isFit = reports.every(
    (each) => each !== undefined && checkSource(each, target).every(({ isPassed }) => isPassed),
  );
  const listed =
    voters?.kind === 'linearizable'
      ? voters.members.filter((member) => isSourceMember(NAMES, member))
      : undefined;
  return {
    ...{ ...user, formation, members, nowMs: world.nowMs, minor: world.version.minor },
    source:
      isFit && report?.kind === 'surveyed' ? { passed: report } : { reason: 'SourceUnchecked', message: '' },
    listedSource: listed?.map(({ name }) => ({ name: withoutSourceMark(name), peerUrl: '', clientUrl: '' })),
  };
}

function memberOf(agent: Agent | undefined): NewMember {
  const { view, decision } = agent ?? {};
  const status = view?.etcd.kind === 'running' ? view.etcd.status : undefined;
  const votes = status?.isLearner === false && view?.voters.kind === 'linearizable';
  const byReason = (
    { MigrationAborted: 'out', CutoverAwaited: 'ready-learner' } as Record<string, NewMember['state']>
  )[decision?.reason ?? ''];
  const hasData = agent?.pod.volume.data != null;
  return {
    name: '',
    state:
      decision === undefined ? 'unreported' : (byReason ?? (votes ? 'voter' : hasData ? 'joining' : 'empty')),
    isLeader: votes && status.leaderId === status.memberId,
    mayHaveVoted: hasData && status?.isLearner !== true,
    report: '',
  };
}

function timeOf({ nowMs }: World): string {
  return new Date(nowMs).toISOString();
}
