/** The faults of a campaign on the test cluster. */

import { execFile } from 'node:child_process';
import { promisify } from 'node:util';
import { type Fault, PLATFORM_FAULTS } from '../../campaign/draw-campaign.ts';
import type { Member } from '../../campaign/target.ts';
import type { Kubectl } from '../support/kubectl.ts';
import { type NodeAction, nodeCommand } from '../support/nodes.ts';
import { signalContainer } from '../support/signal-container.ts';
import type { TestCluster } from '../support/test-cluster.ts';

type End = () => Promise<void>;
type Place = Pick<TestCluster, 'testbed' | 'space'> & { readonly kubectl: Kubectl };

/** All campaigns of a run share the platform, which has at most one fault at a time. */
export const platform: { fault: Fault | undefined } = { fault: undefined };

export async function injectFault(
  place: Place,
  fault: Fault,
  victims: readonly Member[],
): Promise<End | undefined> {
  if (platform.fault !== undefined && fault !== 'deletePod') {
    return undefined;
  }
  if (!PLATFORM_FAULTS.some((each) => each === fault)) {
    return injectMemberFault(place, fault, victims);
  }

  const node = victims[0]?.pod.spec.nodeName;
  if (node === undefined) {
    return undefined;
  }
  platform.fault = fault;
  const end = await injectPlatformFault(place, fault, node);
  return async () => {
    await end();
    platform.fault = undefined;
  };
}

async function injectMemberFault(
  place: Place,
  fault: Fault,
  victims: readonly Member[],
): Promise<End | undefined> {
  const { kubectl, space } = place;
  const names = victims.map(({ pod }) => pod.metadata.name);
  const [name = ''] = names;
  // A container that is not running, or that is replaced meanwhile, cannot be signaled.
  const signal = async (
    signal: 'SIGKILL' | 'SIGSTOP' | 'SIGCONT',
    ...containers: string[]
  ): Promise<boolean> => {
    const sent = await Promise.allSettled(
      containers.map((each) => signalContainer(place, name, each, signal)),
    );
    return sent.some(({ status }) => status === 'fulfilled');
  };

  if (fault === 'orphanPods') {
    await kubectl.must(['delete', 'statefulsets', '--all', '--cascade=orphan', '--wait=false']);
    return async () => undefined;
  }
  if (fault === 'killEtcd') {
    return (await signal('SIGKILL', 'etcd')) ? async () => undefined : undefined;
  }
  if (fault === 'freeze') {
    return (await signal('SIGSTOP', 'etcd', 'agent'))
      ? async () => void (await signal('SIGCONT', 'etcd', 'agent'))
      : undefined;
  }
  const claims = fault === 'deletePod' ? [] : names.filter((pod) => space.view.claims().has(`data-${pod}`));
  const objects = [...claims.map((pod) => `pvc/data-${pod}`), ...names.map((pod) => `pod/${pod}`)];
  await kubectl.must(['delete', '--wait=false', '--ignore-not-found', ...objects]);
  return async () => undefined;
}

async function injectPlatformFault({ testbed, kubectl }: Place, fault: Fault, node: string): Promise<End> {
  const { nodectl = [], restartApi = [], deployment } = testbed.facts;
  const run = async ([program = '', ...args]: readonly string[]): Promise<void> =>
    void (await promisify(execFile)(program, args));
  const actOnNode = (action: NodeAction): Promise<void> => run(nodeCommand(nodectl, node, action));
  const selectDns = async (app: string): Promise<void> => {
    const patch = JSON.stringify({ spec: { selector: { 'k8s-app': app } } });
    await kubectl.must(['--namespace=kube-system', 'patch', 'service/kube-dns', '--patch', patch]);
  };

  switch (fault) {
    case 'stopNode':
      await actOnNode('stop');
      return () => actOnNode('start');
    case 'cutNode':
      await actOnNode('cut');
      return () => actOnNode('heal');
    case 'failDns':
      await selectDns('none');
      return () => selectDns('kube-dns');
    case 'restartApiServer': {
      const restarted = run(restartApi);
      return () => restarted;
    }
    default: {
      const flags = ['--selector=app.kubernetes.io/component=operator', '--grace-period=1', '--wait=false'];
      await kubectl.must([`--namespace=${deployment?.namespace}`, 'delete', 'pods', ...flags]);
      return async () => undefined;
    }
  }
}
