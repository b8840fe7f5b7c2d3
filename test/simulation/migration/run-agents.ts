/**
 * A migration in the agents' simulator. The state machine runs directly on the agents' latest decisions, and the agents
 * also crash, pause and read stale records.
 */

import { nextTick } from 'node:process';
import { RULES } from '../../../src/agent/decide/decision-functions.ts';
import type { FormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { ordinalListed } from '../../../src/model/member-names-and-urls.ts';
import { checkSource } from '../../../src/model/migration/check-source.ts';
import type {
  MigrationFacts,
  MigrationStep,
  NewMember,
} from '../../../src/model/migration/migration-facts.ts';
import { newMigrationRecord } from '../../../src/model/migration/migration-record.ts';
import { nextMigrationStep } from '../../../src/model/migration/migration-state-machine.ts';
import { withoutSourceMark } from '../../../src/model/migration/source-members.ts';
import type { Agent } from '../agent-state.ts';
import { schedule, step, writeTrace } from '../base-world.ts';
import { createWorld } from '../create-world.ts';
import { armTimers } from '../etcd-election.ts';
import { changeApi } from '../kube-api.ts';
import type { World } from '../world.ts';
import { NAMES } from '../world.ts';
import { MigrationChecker, MigrationViolation } from './migration-checker.ts';
import { injectSoon, PAUSE_EVENTS, pauseEventOf, preparePauseEvent, retire } from './migration-faults.ts';
import { SourceCluster } from './source-cluster.ts';

export type MigrationResult = {
  readonly steps: number;
  /** The states that occurred. */
  readonly seen: readonly string[];
  readonly violation?: { readonly invariant: string; readonly message: string };
};

const FAULTS_MS = 180_000;
const END_MS = 800_000;

export async function runAgentMigration(
  seed: number,
  trace?: (line: string) => void,
): Promise<MigrationResult> {
  const world = createWorld({
    seed,
    version: { major: 3, minor: seed % 2 === 0 ? 5 : 6, patch: 35 },
    replicas: 3,
    writeWeight: 1,
    writeEveryMs: 700,
    code: RULES,
    wrapAdapters: (ports) => ports,
    onFact: (fact) => checker.onFact(fact),
    checkedInvariants: ['newOnlyBySeed', 'noEmptyUnderOldId', 'writesSurvive', 'oneClusterId'],
    ...(trace === undefined ? {} : { trace }),
  });
  const source = new SourceCluster(world, seed % 3 === 0 ? 1 : 3);
  const checker = new MigrationChecker(world, source);
  changeApi(world, { migration: newMigrationRecord(source.endpoints, 1, timeOf(world)) });
  world.agentCrashes = world.random.pick([0, 0.0005]);
  world.kube.staleMs = world.random.pick([0, 2_000]);
  world.kube.lostAnswers = world.random.pick([0, 0.1]);
  const { seen, status } = operate(world, source, checker);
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
    checker.afterStep(status);
  }
  const stuck = `the state is ${world.kube.api.migration?.state}: ${status.message} ${world.kube.pods.map(({ agent }) => agent?.decision?.message).join(' ')}`;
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

/** Plays the operator and the user. Returns the states that occur, and the latest message. */
function operate(world: World, source: SourceCluster, checker: MigrationChecker) {
  const seen = new Set<string>();
  const status = { message: '', wayBack: '' };
  const { random } = world;
  const final = random.pick(['CutOver', 'CutOver', 'Abort'] as const);
  const event = pauseEventOf(world);
  const startEvent = preparePauseEvent(world, source, event);
  let decidesAtMs = event === 'nothing' ? random.below(final === 'Abort' ? 40_000 : 90_000) : END_MS;
  const backedUpAtMs = random.below(15_000);
  const [named, released] = [new Set<string>(), [] as string[]];
  const requestFor = (lost: string | undefined) =>
    world.nowMs < decidesAtMs ? 'Join' : lost === undefined ? final : 'Abort';
  const write = ({ migration, formation }: Extract<MigrationStep, { kind: 'write' }>): void => {
    const { state, lost } = migration;
    writeTrace(world, () => `STATE ${state} ${lost ?? ''}`);
    changeApi(world, { migration, record: formation, recordVersion: world.kube.api.recordVersion + 1 });
    if (state === 'Paused' && !seen.has(state) && event !== 'nothing') {
      decidesAtMs = world.nowMs + PAUSE_EVENTS[event].forMs;
      startEvent();
    }
    seen.add(state).add(lost === undefined ? state : 'SourceDataLost');
    checker.onRecord(migration);
    injectSoon(world, source);
  };
  const tick = (): void => {
    const { migration, record } = world.kube.api;
    if (migration === undefined || record === null) {
      return;
    }
    const facts = factsOf(world, record, {
      released,
      endpoints: source.endpoints,
      request: requestFor(migration.lost),
      backup: world.nowMs < backedUpAtMs ? { reason: 'BackingUp', message: '' } : undefined,
    });
    const next = nextMigrationStep(migration, facts);
    const { message = '', memberToStop = '' } = next.kind === 'wait' ? next.awaited : {};
    status.message = message;
    if (next.kind === 'write') {
      write(next);
    } else if (memberToStop !== '' && !named.has(memberToStop)) {
      named.add(memberToStop);
      retire(world, source, memberToStop, () => released.push(memberToStop));
    }
    if (random.chance(0.02)) {
      injectSoon(world, source);
    }
    schedule(world, random.between(100, 1_000), 'operator', tick);
  };
  tick();
  return { seen, status };
}

function factsOf(
  world: World,
  formation: FormationRecord,
  user: Pick<MigrationFacts, 'request' | 'endpoints' | 'backup' | 'released'>,
): MigrationFacts {
  const agents = [0, 1, 2].map(
    (ordinal) => world.kube.pods.find((pod) => pod.ordinal === ordinal && pod.stage === 'running')?.agent,
  );
  const members = agents.map(memberOf);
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
  return {
    ...user,
    formation,
    members,
    nowMs: world.nowMs,
    minor: world.version.minor,
    isDeleting: false,
    revision: 0,
    source:
      isFit && report?.kind === 'surveyed' ? { passed: report } : { reason: 'SourceUnchecked', message: '' },
    listed: listedBy(agents),
  };
}

/** Returns the newest list that a quorum has confirmed to an agent. */
function listedBy(agents: readonly (Agent | undefined)[]): MigrationFacts['listed'] {
  const [newest] = agents
    .flatMap((agent) =>
      agent?.view?.voters.kind === 'linearizable' && agent.view.record.known ? [agent.view.voters] : [],
    )
    .toSorted((a, b) => b.observedAtMs - a.observedAtMs);
  return newest?.members.map((member) => ({
    name: withoutSourceMark(member.name),
    peerUrl: member.peerUrls[0] ?? '',
    clientUrl: member.clientUrls[0] ?? '',
    isLearner: member.isLearner,
    ordinal: ordinalListed(NAMES, member),
    isLeader: member.id === newest.leader?.id,
    responds: member.contact.kind === 'answers',
  }));
}

function memberOf(agent: Agent | undefined): NewMember {
  const { view, decision } = agent ?? {};
  const status = view?.etcd.kind === 'running' ? view.etcd.status : undefined;
  const votes = status?.isLearner === false && view?.voters.kind === 'linearizable';
  const byReason = (
    { MigrationAborted: 'out', CutoverAwaited: 'ready-learner', SourceDataLost: 'source-lost' } as Record<
      string,
      NewMember['state']
    >
  )[decision?.reason ?? ''];
  const hasData = agent?.pod.volume.data != null;
  return {
    name: '',
    state:
      decision === undefined ? 'unreported' : (byReason ?? (votes ? 'voter' : hasData ? 'joining' : 'empty')),
    hasData,
    isAgentOutdated: false,
    mayHaveVoted: hasData && status?.isLearner !== true,
    report: '',
  };
}

function timeOf({ nowMs }: World): string {
  return new Date(nowMs).toISOString();
}
