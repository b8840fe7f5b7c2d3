/** The groups of the Kubernetes benchmark, with their figures and targets. */

import { buildFigure, type Figure } from '../harness/figure.ts';
import type { FigureGroup } from '../harness/groups.ts';
import { ordinalsBelow } from '../harness/ordinals.ts';
import { mapSamples, samplesOf } from '../harness/sample.ts';
import type { RunContext, SamplesBySide } from '../harness/series.ts';
import {
  allAtMost,
  baselinePlus,
  medianAtMost,
  shareOfBaseline,
  timesBaseline,
  worstNearMedian,
} from '../harness/target.ts';
import { compare, repeat } from './compare-kinds.ts';
import type { AgentCost, KubeEnvironment } from './environment.ts';
import { type FormingResult, measureConcurrentForming, measureForming } from './measure-forming.ts';
import { measureLeaderPod, measureLostVolume } from './measure-healing.ts';
import { measureJoin } from './measure-join.ts';
import { measureRecovery, RECOVERY_STATES, type RecoveryResult } from './measure-recovery.ts';
import { measureScaling, type ScalingStep } from './measure-scaling.ts';
import { measureThroughput } from './measure-throughput.ts';
import { type ClusterKind, isManaged } from './measured-cluster.ts';
import type { OperatorCost } from './operator-cost.ts';

/** The groups, in the order in which they are measured. */
export const KUBE_GROUPS = {
  forming: measureFormingGroup,
  scaling: measureScalingGroup,
  healing: measureHealingGroup,
  recovery: measureRecoveryGroup,
  throughput: measureThroughputGroup,
  crowd: measureCrowdGroup,
  encryption: measureEncryptionGroup,
};

const CONCURRENT_CLUSTERS = 5;
const CROWD_RUNS_MAX = 3;

const WITH_SIDECAR = { floor: 'plain', sidecar: 'sidecar', product: 'quorate' } as const;
const TLS_AGAINST_PLAINTEXT = { floor: 'quorate', product: 'encrypted' } as const;

async function measureFormingGroup(environment: KubeEnvironment, context: RunContext): Promise<FigureGroup> {
  const costs: AgentCost[] = [];
  const runs = await compare(context, 'forming', WITH_SIDECAR, (kind) =>
    measureForming(environment, kind, 3, async (name) => {
      const pods = isManaged(kind) ? ordinalsBelow(3).map((ordinal) => `${name}-${ordinal}`) : [];
      costs.push(...(await Promise.all(pods.map(environment.agentCost))));
    }),
  );
  const single = await compare(context, 'forming one member', WITH_SIDECAR, (kind) =>
    measureForming(environment, kind, 1),
  );
  const agents = { product: samplesOf(costs) };
  const own = { product: runs.product };
  return {
    title: 'Forming a cluster',
    notes: [
      'Measured from the Kubernetes API request until all voters have started and a write through the Service is acknowledged. The baseline is a plain StatefulSet of the official image with a static member list.',
    ],
    figures: [
      buildFigure(
        'apply → 3 voters and a write',
        's',
        runs,
        (run) => run.healthyMs / 1e3,
        timesBaseline(1.5),
      ),
      sidecarFigure(runs, (run) => run.healthyMs / 1e3),
      outlierFigure(runs),
      buildFigure(
        'apply → 1 voter and a write',
        's',
        single,
        (run) => run.healthyMs / 1e3,
        timesBaseline(1.2),
      ),
      sidecarFigure(single, (run) => run.healthyMs / 1e3),
      buildFigure(
        'agent, CPU time until Running',
        's',
        agents,
        (cost) => cost.cpuSeconds,
        medianAtMost(0.5, 's'),
      ),
      buildFigure(
        'agent, API calls until Running',
        'calls',
        agents,
        (cost) => cost.apiCalls,
        medianAtMost(20, 'calls'),
      ),
      buildFigure('status lag', 's', own, (run) => (run.statusLagMs ?? 0) / 1e3, allAtMost(2, 's')),
    ],
  };
}

async function measureScalingGroup(environment: KubeEnvironment, context: RunContext): Promise<FigureGroup> {
  const runs = await repeat(context, 'scaling', () => measureScaling(environment));
  const seconds = (step: number) => (run: readonly ScalingStep[]) =>
    (run[step] as ScalingStep).listedMs / 1e3;
  const worst = (select: (step: ScalingStep) => number) => (run: readonly ScalingStep[]) =>
    Math.max(...run.map(select));
  const serving = (step: number) => (run: readonly ScalingStep[]) =>
    (run[step] as ScalingStep).servingMs / 1e3;
  const servingAfterVoting = worst((step) => (step.servingMs - step.listedMs) / 1e3);
  const statusLag = worst((step) => step.statusLagMs / 1e3);
  const servingLag = worst((step) => step.servingLagMs / 1e3);
  const longestGap = worst((step) => step.longestGapMs);
  const gaps = {
    product: mapSamples(runs.product, (run) => (run[0] as ScalingStep).longestGapMs),
    floor: mapSamples(runs.product, (run) => (run[0] as ScalingStep).undisturbedGapMs),
  };
  return {
    floorName: 'undisturbed',
    title: 'Scaling one cluster',
    notes: [
      'Measured from the size change until etcd lists exactly that many voters and all of them have started.',
      'A learner that received a snapshot may open its client port 7 s late, and is promoted only then (ADR 0016).',
    ],
    figures: [
      buildFigure('1 → 3, last promotion', 's', runs, seconds(0), medianAtMost(5, 's')),
      buildFigure('1 → 3, all members serve', 's', runs, serving(0)),
      buildFigure('3 → 5, last promotion', 's', runs, seconds(1), medianAtMost(5, 's')),
      buildFigure('3 → 5, all members serve', 's', runs, serving(1)),
      buildFigure(
        'last promotion → all serve, worst step',
        's',
        runs,
        servingAfterVoting,
        allAtMost(1.5, 's'),
      ),
      buildFigure('5 → 3, members removed', 's', runs, seconds(2), medianAtMost(2, 's')),
      buildFigure('status lag, worst step', 's', runs, statusLag, allAtMost(2, 's')),
      buildFigure('lag until all members are ready, worst step', 's', runs, servingLag),
      buildFigure('longest write gap, 1 → 3', 'ms', gaps, Number, timesBaseline(2)),
      buildFigure('longest write gap, worst step', 'ms', runs, longestGap),
    ],
  };
}

async function measureHealingGroup(environment: KubeEnvironment, context: RunContext): Promise<FigureGroup> {
  const pod = await compare(context, 'leader Pod', WITH_SIDECAR, (kind) =>
    measureLeaderPod(environment, kind),
  );
  const volume = await repeat(context, 'lost volume', () => measureLostVolume(environment));
  return {
    title: 'Recovery of a three-member cluster',
    notes: ['A plain StatefulSet never recovers a member whose volume is lost.'],
    figures: [
      buildFigure(
        'leader Pod deleted → voter again',
        's',
        pod,
        (run) => run.backMs / 1e3,
        timesBaseline(1.4),
      ),
      sidecarFigure(pod, (run) => run.backMs / 1e3),
      buildFigure(
        'longest write gap meanwhile',
        'ms',
        pod,
        (run) => run.longestGapMs,
        medianAtMost(100, 'ms'),
      ),
      buildFigure(
        'volume lost: Pod gone → 3 voters',
        's',
        volume,
        (run) => run.votingMs / 1e3,
        allAtMost(10, 's'),
      ),
      buildFigure('volume lost: Pod gone → all serve', 's', volume, (run) => run.servingMs / 1e3),
    ],
  };
}

async function measureRecoveryGroup(environment: KubeEnvironment, context: RunContext): Promise<FigureGroup> {
  const measure = async (kind: ClusterKind): Promise<RecoveryResult> =>
    kind === 'quorate'
      ? measureRecovery(environment)
      : { writableMs: (await measureForming(environment, kind, 3)).healthyMs, stateMs: {} };
  const runs = await compare(context, 'recovery', { floor: 'plain', product: 'quorate' }, measure);
  const own = { product: runs.product };
  return {
    title: 'Recovery from quorum loss',
    notes: [
      'Two of three volumes are lost. The time before the first state is for the command and the operator. The baseline is the creation of a plain StatefulSet.',
    ],
    figures: [
      buildFigure(
        'kubectl etcd recover → a write',
        's',
        runs,
        (run) => run.writableMs / 1e3,
        timesBaseline(3),
      ),
      ...RECOVERY_STATES.map((state) =>
        buildFigure(`state ${state}`, 's', own, (run) => (run.stateMs[state] ?? 0) / 1e3),
      ),
    ],
  };
}

async function measureThroughputGroup(
  environment: KubeEnvironment,
  context: RunContext,
): Promise<FigureGroup> {
  const { product: pairs } = await repeat(context, 'throughput', () => measureThroughput(environment));
  const runs = {
    product: mapSamples(pairs, (pair) => pair.quorate),
    floor: mapSamples(pairs, (pair) => pair.plain),
  };
  return {
    title: `Write throughput of three members on ${environment.volumeSize} volumes`,
    notes: ['Each run creates a new pair of clusters, which take turns in alternating order.'],
    figures: [
      buildFigure('64 writers', 'per second', runs, Number, shareOfBaseline(0.95)),
      buildFigure(
        '  share of the baseline in each pair',
        '%',
        { product: pairs },
        (pair) => (100 * pair.quorate) / pair.plain,
      ),
    ],
  };
}

async function measureCrowdGroup(environment: KubeEnvironment, context: RunContext): Promise<FigureGroup> {
  let cost: OperatorCost | undefined;
  const fewerRuns = { ...context, runs: Math.min(CROWD_RUNS_MAX, context.runs) };
  const runs = await compare(fewerRuns, 'five clusters', WITH_SIDECAR, (kind) =>
    measureConcurrentForming(environment, kind, CONCURRENT_CLUSTERS, async () => {
      cost ??= await environment.measureOperator();
    }),
  );
  const idle = { product: samplesOf(cost === undefined ? [] : [cost]) };
  return {
    title: 'Five three-member clusters at once',
    notes: ['The operator is measured for one minute while it manages five idle clusters.'],
    figures: [
      buildFigure('until the last cluster is healthy', 's', runs, (ms) => ms / 1e3, timesBaseline(3)),
      sidecarFigure(runs, (ms) => ms / 1e3),
      buildFigure(
        'operator, resident memory',
        'MB',
        idle,
        (op) => op.residentBytes / 1e6,
        allAtMost(100, 'MB'),
      ),
      buildFigure('operator, API calls', 'calls', idle, (op) => op.apiCalls, allAtMost(0, 'calls')),
      buildFigure('operator, Lease renewals', 'calls', idle, (op) => op.leaseCalls),
      buildFigure('operator, share of one CPU', '%', idle, (op) => op.cpuShare * 100),
    ],
  };
}

async function measureEncryptionGroup(
  environment: KubeEnvironment,
  context: RunContext,
): Promise<FigureGroup> {
  const residentBytes: number[] = [];
  const formed = await compare(context, 'forming', TLS_AGAINST_PLAINTEXT, (kind) =>
    measureForming(environment, kind, 3, async (name) => {
      if (kind === 'encrypted') {
        residentBytes.push(await environment.agentBytes(`${name}-0`));
      }
    }),
  );
  const joined = await compare(context, 'joining', TLS_AGAINST_PLAINTEXT, (kind) =>
    measureJoin(environment, kind),
  );
  const memory = { product: samplesOf(residentBytes) };
  return {
    title: 'With TLS',
    notes: [
      'Pod startup time varies by more than the allowed overhead of TLS. The time from the gate (where etcd waits for its agent) to voter includes only etcd and the agent.',
    ],
    floorName: 'quorate without TLS',
    figures: [
      buildFigure(
        'apply → 3 voters and a write',
        's',
        formed,
        (run) => run.healthyMs / 1e3,
        timesBaseline(1.2),
      ),
      outlierFigure(formed),
      buildFigure('3 → 5, last promotion', 's', joined, (run) => run.listedMs / 1e3, baselinePlus(0.3)),
      buildFigure('3 → 5, gate → voter', 's', joined, (run) => run.joinMs / 1e3, baselinePlus(0.3)),
      buildFigure('agent, resident memory', 'MB', memory, (bytes) => bytes / 1e6, allAtMost(90, 'MB')),
    ],
  };
}

/** Builds the row that shows how much of the figure above it any Node.js sidecar would cost. */
function sidecarFigure<T>(
  { sidecar, floor }: SamplesBySide<'sidecar' | 'floor', T>,
  seconds: (run: T) => number,
): Figure {
  return buildFigure('  plain with an idle sidecar', 's', { product: sidecar, floor }, seconds);
}

function outlierFigure({ product }: SamplesBySide<'product', FormingResult>): Figure {
  return buildFigure('  outliers', 's', { product }, (run) => run.healthyMs / 1e3, worstNearMedian(1.5));
}
