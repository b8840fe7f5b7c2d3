/**
 * Makes a renewed CA take effect in a release of the etcd chart, which has no operator. etcd reads its CAs only when it
 * starts, so each agent restarts its own member. The highest ordinal goes first, as in a rollout of Kubernetes.
 */

import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectWriter, RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { takeDownMember, whyReplacementMayNotStart } from '../../cluster/take-down-member.ts';
import { type AgentStatus, hasOutdatedCa } from '../../model/agent-status.ts';
import {
  type ClusterNames,
  ordinalOfPeerUrl,
  ordinalsOf,
  podNameOf,
} from '../../model/member-names-and-urls.ts';
import type { PeerLinks } from '../../model/peer-links.ts';
import { readRollbackHold } from '../../resources/chart-annotation.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import type { ObservedPod } from '../../resources/read/observed-cluster.ts';
import { readPod, readStatefulSet } from '../../resources/read/parse-kubernetes-objects.ts';

export type CaLoaderDeps = {
  readonly api: Pick<RecordClient, 'read'> & Pick<ObjectWriter, 'remove'>;
  readonly names: ClusterNames;
  readonly podUid: string;
  /** Set if the data would be deleted with the Pod. */
  readonly stopEtcd: (() => Promise<void>) | undefined;
  /** Each of these asks a Pod now, and returns undefined or false if there is no response. */
  readonly certificatesOf: (pod: ObservedPod) => Promise<AgentStatus['certificates'] | undefined>;
  readonly serves: (pod: ObservedPod) => Promise<boolean>;
  readonly links: (pod: ObservedPod) => Promise<PeerLinks | undefined>;
  /** Returns whether this member rejects the certificate that its peers present, although the mounted CA accepts it. */
  readonly rejectsPeers: () => Promise<boolean>;
};

/** Restarts this member if that is due and safe. Returns a sentence that says what happens, or undefined if nothing is due. */
export async function loadRenewedCa(
  deps: CaLoaderDeps,
  {
    name,
    ordinal,
    certificates,
    members,
  }: Pick<AgentStatus, 'name' | 'ordinal' | 'certificates' | 'members'>,
  signal: AbortSignal,
): Promise<string | undefined> {
  if (!hasOutdatedCa(certificates)) {
    return undefined;
  }
  const { api, names, podUid, stopEtcd } = deps;
  const { statefulSet, pods, isHeld } = await observe(deps, signal);
  // While a rollback is held, a new Pod gets a template that has served.
  const replacementProblem =
    stopEtcd || isHeld ? undefined : whyReplacementMayNotStart({ statefulSet, pods }, false);
  const stop = async (): Promise<void> => {
    const own = { namespace: names.namespace, name };
    await (stopEtcd?.() ??
      api.remove(POD, own, { uid: podUid }, signal).then((done) => valueOrRetry(`Pod ${name}`, done)));
  };

  // Every connection that breaks is lost, and a member that restarts cannot connect to those that wait.
  if (replacementProblem === undefined && (await deps.rejectsPeers())) {
    await stop();
    return 'Restarting etcd at once, because it already rejects the certificates of its peers.';
  }

  const others = pods.filter((pod) => pod.ordinal !== ordinal);
  const voters = ordinalsOf(statefulSet?.replicas ?? 0).map((each) => podNameOf(names.cluster, each));
  const isMembershipSettled =
    members.length === voters.length &&
    members.every(({ peerUrl }) => ordinalOfPeerUrl(names, peerUrl) !== undefined);
  const first = isMembershipSettled
    ? await findEarlierTurn(deps, { ordinal, certificates }, others)
    : 'the membership to settle';
  const ask = async <T>(
    member: string,
    question: (pod: ObservedPod) => Promise<T>,
  ): Promise<T | undefined> => {
    // Clients reach a member through the Service only after the kubelet has seen it serve.
    const pod = others.find((each) => each.name === member && each.ready && !each.deleting);
    return pod && question(pod);
  };
  const result =
    first === undefined
      ? await takeDownMember(
          { member: name, voters, isNeeded: true, replacementProblem },
          {
            serves: async (member) => (await ask(member, deps.serves)) === true,
            links: (member) => ask(member, deps.links),
            stop,
          },
        )
      : { awaited: first };
  return 'awaited' in result
    ? `etcd must restart to load the renewed CA. Waiting for ${result.awaited}.`
    : 'Restarting etcd to load the renewed CA.';
}

async function observe({ api, names }: CaLoaderDeps, signal: AbortSignal) {
  const { cluster, namespace } = names;
  const set = valueOrRetry(
    `StatefulSet ${cluster}`,
    await api.read(STATEFUL_SET, { namespace, name: cluster }, signal),
  );
  const statefulSet = readStatefulSet(set);
  const found = await Promise.all(
    ordinalsOf(statefulSet?.replicas ?? 0).map(async (ordinal) => {
      const name = podNameOf(cluster, ordinal);
      return valueOrRetry(`Pod ${name}`, await api.read(POD, { namespace, name }, signal));
    }),
  );
  const parts = { cluster, claims: '', etcdContainer: ETCD_CONTAINER };
  const pods: ObservedPod[] = found
    .flatMap((pod) => readPod(pod, parts) ?? [])
    .map((pod) => ({ ...pod, agent: { kind: 'never' } }));
  return { statefulSet, pods, isHeld: readRollbackHold(set)?.isInEffect === true };
}

/**
 * Returns what must happen before this member's turn. Once all Pods have the same files, they agree on which members
 * are outdated, so that only one of them has its turn.
 */
async function findEarlierTurn(
  { certificatesOf }: CaLoaderDeps,
  own: Pick<AgentStatus, 'ordinal' | 'certificates'>,
  others: readonly ObservedPod[],
): Promise<string | undefined> {
  const mountedIn = (certificates: AgentStatus['certificates'] | undefined) =>
    certificates?.map(({ authorities }) => authorities).join();
  for (const pod of others.toReversed()) {
    const certificates = await certificatesOf(pod);
    if (mountedIn(certificates) !== mountedIn(own.certificates)) {
      return `${pod.name} to report the same CAs`;
    }
    if (pod.ordinal > own.ordinal && hasOutdatedCa(certificates)) {
      return `${pod.name} to restart first`;
    }
  }
  return undefined;
}
