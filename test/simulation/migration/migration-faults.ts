/** The faults that both simulators inject into a migration. None of them destroys the data of more than one voter. */
import { schedule, writeTrace } from '../base-world.ts';
import { isServing } from '../etcd-calls.ts';
import { disturb, truthOf } from '../etcd-state.ts';
import { killPod } from '../kubelet.ts';
import { setCut } from '../network.ts';
import { deletePod, forceDeletePod, replaceVolume } from '../stateful-set.ts';
import type { World } from '../world.ts';
import { SOURCE_ORDINALS } from '../world.ts';
import type { SourceCluster } from './source-cluster.ts';

type Fault = (world: World, source: SourceCluster) => void;

const FAULTS: Readonly<Record<string, Fault>> = {
  evictMember: (world) => deletePod(world, world.random.below(3)),
  restartSourceMember: (world, source) => source.stop(world.random.pick(source.names), false),
  // A lost vote counts against the quorum, so only a cluster whose members all serve can spare a volume.
  loseVolume: (world, source) => {
    const pod = world.kube.pods[world.random.below(3)];
    const { voterIds } = truthOf(world, source.clusterId).membership;
    const serving = world.etcd.procs.filter((proc) => voterIds.includes(proc.id) && isServing(proc));
    const isRetiring = world.kube.api.migration?.state === 'Retiring';
    if (
      pod?.stage === 'running' &&
      serving.length === voterIds.length &&
      voterIds.length !== 2 &&
      !isRetiring
    ) {
      forceDeletePod(world, pod.ordinal, 0);
      killPod(world, pod);
      replaceVolume(world, pod.ordinal);
    }
  },
  cutLink: (world) => {
    const nodes = [...world.kube.pods.map(({ node }) => node), ...SOURCE_ORDINALS];
    const [from, to] = [world.random.pick(nodes), world.random.pick(nodes)];
    const setBoth = (isCut: boolean): void => {
      setCut(world.network, from, to, isCut, world.nowMs);
      setCut(world.network, to, from, isCut, world.nowMs);
      disturb(world);
    };
    setBoth(true);
    schedule(world, world.random.between(1_000, 20_000), 'link heals', () => setBoth(false));
  },
  apiOutage: (world) => {
    world.kube.isApiDown = true;
    schedule(world, world.random.between(1_000, 20_000), 'API returns', () =>
      Object.assign(world.kube, { isApiDown: false }),
    );
  },
};

/** Injects a random fault soon, unless the run has healed by then. */
export function injectSoon(world: World, source: SourceCluster): void {
  const [name, fault] = world.random.pick(Object.entries(FAULTS));
  schedule(world, world.random.below(4_000), name, () => {
    if (!world.isHealed) {
      writeTrace(world, () => `FAULT ${name}`);
      fault(world, source);
    }
  });
}
