/** The faults that both simulators inject into a migration. None of them destroys the data of more than one voter. */
import { schedule, writeTrace } from '../base-world.ts';
import { disturb } from '../etcd-state.ts';
import { killPod } from '../kubelet.ts';
import { setCut } from '../network.ts';
import { deletePod, forceDeletePod, replaceVolume } from '../stateful-set.ts';
import type { World } from '../world.ts';
import { SOURCE_ORDINALS } from '../world.ts';
import type { SourceCluster } from './source-cluster.ts';

type Fault = (world: World, source: SourceCluster) => void;

const FAULTS: Readonly<Record<string, Fault>> = {
  evictMember: (world) => deletePod(world, world.random.below(3)),
  restartSourceMember: (world, source) => {
    if (source.isEveryVoterServing) {
      source.stop(world.random.pick(source.names), world.random.pick([0, 10_000]));
    }
  },
  // Established raft streams are not affected.
  hideSourceName: (world) => {
    const ordinal = world.random.pick(
      SOURCE_ORDINALS.filter((each) => world.dns.published[each] !== undefined),
    );
    world.dns.hidden.add(ordinal);
    schedule(world, 10_000, 'DNS returns', () => world.dns.hidden.delete(ordinal));
  },
  // A lost vote counts against the quorum, so only a cluster whose members all serve can spare a volume.
  loseVolume: (world, source) => {
    const pod = world.kube.pods[world.random.below(3)];
    const { voterIds } = source.membership;
    const isRetiring = world.kube.api.migration?.state === 'Retiring';
    // A cluster that was scaled down to one member after the migration has no other copy.
    const keepsQuorum =
      voterIds.length > 2 || (voterIds.length === 1 && voterIds.every((id) => source.has(id)));
    if (pod?.stage === 'running' && source.isEveryVoterServing && keepsQuorum && !isRetiring) {
      forceDeletePod(world, pod.ordinal, 0);
      killPod(world, pod);
      replaceVolume(world, pod.ordinal);
    }
  },
  cutLink: (world) => {
    const nodes = [...world.kube.pods.map(({ node }) => node), ...SOURCE_ORDINALS];
    cutFor(world, world.random.pick(nodes), world.random.pick(nodes), world.random.between(1_000, 20_000));
  },
  apiOutage: (world) => {
    world.kube.isApiDown = true;
    schedule(world, world.random.between(1_000, 20_000), 'API returns', () =>
      Object.assign(world.kube, { isApiDown: false }),
    );
  },
};

function cutFor(world: World, from: number, to: number, forMs: number): void {
  const setBoth = (isCut: boolean): void => {
    setCut(world.network, from, to, isCut, world.nowMs);
    setCut(world.network, to, from, isCut, world.nowMs);
    disturb(world);
  };
  setBoth(true);
  schedule(world, forMs, 'link heals', () => setBoth(false));
}

/** Injects a random fault soon, unless the run has healed by then. */
export function injectSoon(world: World, source: SourceCluster): void {
  const [name, fault] = world.random.pick(Object.entries(FAULTS));
  schedule(world, world.random.below(4_000), name, () => {
    if (!world.isHealed && !source.hasLostData) {
      writeTrace(world, () => `FAULT ${name}`);
      fault(world, source);
    }
  });
}

/** What the source suffers while the migration is paused. The user waits for `forMs` before going on. */
export const PAUSE_EVENTS = {
  nothing: { forMs: 0 },
  memberIsDownForLong: { forMs: 130_000 },
  managerScalesDown: { forMs: 170_000 },
  returnsEmpty: { forMs: 60_000 },
  returnsOlder: { forMs: 80_000 },
} as const;

export type PauseEvent = keyof typeof PAUSE_EVENTS;

/** Must be called at the start of the run. Returns the function that starts the event. */
export function preparePauseEvent(world: World, source: SourceCluster, event: PauseEvent): () => void {
  const emptied = source.takeDiskSnapshot();
  const trace = (): void => writeTrace(world, () => `EVENT ${event}`);
  const loseData = (rollBack: () => void): void => {
    if (world.kube.api.migration?.state === 'Paused' && source.isEveryVoterServing) {
      trace();
      rollBack();
      // A source that lists the member is recognized by its position, until its new writes have passed that position.
      world.writer.isOn = event === 'returnsEmpty';
      if (world.random.chance(0.5)) {
        deletePod(world, 0);
      }
      // The source elects a leader first. Otherwise a new voter can win, and give the source its data back.
      for (const [{ node }, ordinal] of world.kube.pods.flatMap((pod) =>
        SOURCE_ORDINALS.map((each) => [pod, each] as const),
      )) {
        cutFor(world, node, ordinal, 8_000);
      }
    } else if (['Joining', 'Paused'].includes(world.kube.api.migration?.state ?? '')) {
      schedule(world, 1_000, 'source loses data', () => loseData(rollBack));
    }
  };
  return () => {
    if (event === 'memberIsDownForLong' && source.isEveryVoterServing) {
      trace();
      source.stop(world.random.pick(source.names), 120_000);
    } else if (event === 'managerScalesDown') {
      trace();
      source.shrink();
    } else if (event === 'returnsEmpty') {
      schedule(world, 5_000, 'source loses data', () => loseData(emptied));
    } else if (event === 'returnsOlder') {
      const rollBack = source.takeDiskSnapshot();
      schedule(world, 20_000, 'disks roll back', () => loseData(rollBack));
    }
  };
}

/** Half of the runs have an event. */
export function pauseEventOf(world: World): PauseEvent {
  return world.random.chance(0.5)
    ? 'nothing'
    : world.random.pick(Object.keys(PAUSE_EVENTS).slice(1) as PauseEvent[]);
}

/** Releases the member and stops it, in either order and with a pause in between. */
export function retire(world: World, source: SourceCluster, name: string, release: () => void): void {
  const [releaseMs, stopMs] = [world.random.below(15_000), world.random.below(20_000)];
  schedule(world, releaseMs, 'user releases', () => {
    source.dismissed.add(name);
    release();
  });
  schedule(world, stopMs, 'user stops', () => source.stop(name));
  injectSoon(world, source);
}
