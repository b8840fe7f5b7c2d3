/** Defines what each group of the local benchmark measures, and how its table is labeled. */

import type { FigureGroup } from '../harness/groups.ts';
import { measuredValues } from '../harness/sample.ts';
import type { RunContext } from '../harness/series.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import type { BenchGroup } from './bench-group.ts';
import { LOST_DISK_STEPS, ROLL_STEPS, SCALING_STEPS } from './bench-step.ts';
import {
  agentStartFigures,
  formingFigures,
  gapFigures,
  lostDiskFigures,
  rollFigures,
  scalingFigures,
  settledFigures,
} from './figures.ts';
import type { JoinTimeline } from './join-timeline.ts';
import { measureAgentStart } from './measure-agent-start.ts';
import { measureForming } from './measure-forming.ts';
import { measureSettled } from './measure-settled.ts';
import { FAULT_MS, measureSickLeader } from './measure-sick-leader.ts';
import { createStepRunners, measureSteps } from './measure-steps.ts';
import { SETTLE_MS } from './step-runner.ts';

const BASELINE_NOTE =
  'The baseline is bare etcd on loopback addresses, managed directly in the fastest order that is safe.';
const GAP_NOTE =
  'A write gap is the longest time between two acknowledged writes. The client sends one put at a time, every 5 ms, with a timeout of 300 ms. It runs in the benchmark process, which also starts all other processes, so a stall of the benchmark process also stalls the client.';
const SETTLED_NOTE = `Each cluster is idle for ${SETTLE_MS / 1000} s before a step, which is not counted: etcd rejects membership changes until its peer connections are 5 s old.`;
const ONE_LEARNER_NOTE =
  "This etcd version allows only one learner at a time, so a scale-up waits for etcd's own checks and has no target.";

/** Returns the function that measures each group. `onJoins` receives the join timelines of each 1→3 run. */
export function defineGroups(
  config: LocalBenchConfig,
  onJoins: (joins: readonly JoinTimeline[]) => void,
): Readonly<Record<BenchGroup, (context: RunContext) => Promise<FigureGroup>>> {
  return {
    form: async (context) => ({
      title:
        'New three-member cluster: from the first process start to three voters and an acknowledged write',
      notes: [BASELINE_NOTE],
      figures: formingFigures(await measureForming(config, context)),
    }),
    scale: async (context) => {
      const runs = await measureSteps(createStepRunners(config), SCALING_STEPS, context);
      for (const { joins } of measuredValues(runs.find(({ step }) => step.name === '1→3')?.product ?? [])) {
        onJoins(joins);
      }
      const joinsInParallel = config.maxLearners > 1;
      return {
        title: 'Scaling: from the size change until the member list matches the new size',
        notes: [
          BASELINE_NOTE,
          SETTLED_NOTE,
          'Every scale-down removes the leader.',
          GAP_NOTE,
          ...(joinsInParallel ? [] : [ONE_LEARNER_NOTE]),
        ],
        figures: [...scalingFigures(runs, joinsInParallel), ...gapFigures(runs)],
      };
    },
    roll: async (context) => ({
      title: 'Rolling restart: every Pod is replaced, the leader last',
      notes: ['The baseline only stops etcd with SIGTERM and restarts it with the same data.', GAP_NOTE],
      figures: rollFigures(await measureSteps(createStepRunners(config), ROLL_STEPS, context)),
    }),
    'lost-disk': async (context) => ({
      title: 'Lost disk: from killing the member until its replacement is a voter',
      notes: [
        BASELINE_NOTE,
        SETTLED_NOTE,
        'Losing the leader includes an election, which takes etcd 1 to 2 s.',
      ],
      figures: lostDiskFigures(await measureSteps(createStepRunners(config), LOST_DISK_STEPS, context)),
    }),
    'sick-leader': async (context) => ({
      title: "A leader's disk fails: until another member leads",
      notes: [
        `The fault lasts ${FAULT_MS / 1000} s, which is the result if the leader stays. A client writes, and renews a 30 s lease through a follower.`,
        "In the baseline, the leader's agent is frozen.",
      ],
      figures: await measureSickLeader(config, context),
    }),
    'agent-start': async (context) => ({
      title: 'Agent startup, with etcd already running on an otherwise idle machine',
      notes: ['The agent is killed and restarted immediately.'],
      figures: agentStartFigures(await measureAgentStart(config, context)),
    }),
    settled: async (context) => ({
      title: 'Agents of an idle three-member cluster without clients',
      notes: ['1 MB is 10⁶ bytes. CPU is a percentage of one core, averaged over 60 s.'],
      figures: settledFigures(await measureSettled(config, context)),
    }),
  };
}
