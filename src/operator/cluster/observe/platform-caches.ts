/** The caches of objects that belong to no cluster: Nodes, and the NetworkPolicies of other owners. */

import { isDeepStrictEqual } from 'node:util';
import type { ReflectorNotification } from '../../../adapters/controller-runtime/cache/list-watch.ts';
import { createReflector } from '../../../adapters/controller-runtime/cache/reflector.ts';
import type {
  LiveObject,
  NetworkPolicy,
  NetworkPolicyPeer,
} from '../../../adapters/kube/kubernetes-models.ts';
import type { ObjectReader } from '../../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../../adapters/kube/resource-type.ts';
import { NETWORK_POLICY, NODE } from '../../../resources/kubernetes-resource-kinds.ts';
import { MANAGED_BY } from '../../../resources/labels.ts';
import type { ObservedNode } from '../../../resources/read/node-placement.ts';
import { readNode } from '../../../resources/read/node-placement.ts';
import type { Clock } from '../../../runtime/clock.ts';

/** What every controller needs in order to watch objects. */
export type WatchOptions = {
  readonly reader: ObjectReader;
  /** Undefined means all namespaces. */
  readonly namespaces: readonly string[] | undefined;
  readonly clock: Clock;
  readonly random: () => number;
  readonly onNotification: (type: ResourceType, notification: ReflectorNotification) => void;
};

export type PodSelector = NonNullable<NetworkPolicyPeer['podSelector']>;

export function followEgressPolicies(options: WatchOptions, onChange: (namespace: string) => void) {
  const byNamespace = new Map<string, Map<string, PodSelector>>();
  const reflector = createReflector<PodSelector | undefined>({
    ...options,
    type: NETWORK_POLICY,
    transform: ({ metadata, spec }: LiveObject<NetworkPolicy>) =>
      metadata.labels?.['app.kubernetes.io/managed-by'] !== MANAGED_BY &&
      spec?.policyTypes?.includes('Egress')
        ? (spec.podSelector ?? {})
        : undefined,
    onChange: (change) => {
      const [namespace = '', name = ''] = change.key.split('/');
      const selectors = byNamespace.get(namespace) ?? new Map<string, PodSelector>();
      const selector = 'now' in change ? change.now.value : undefined;
      if (selector !== undefined) {
        byNamespace.set(namespace, selectors.set(name, selector));
      } else if (!selectors.delete(name)) {
        return;
      } else if (selectors.size === 0) {
        byNamespace.delete(namespace);
      }
      onChange(namespace);
    },
    onNotification: (notification) => options.onNotification(NETWORK_POLICY, notification),
  });
  return { reflector, selectorsIn: (namespace: string) => [...(byNamespace.get(namespace)?.values() ?? [])] };
}

/** Nodes change in bursts, and each notification reconciles every cluster. */
const NODE_CHANGES_MS = 15_000;

/** Only the status uses the Nodes, so nothing waits for them. An operator for some namespaces may not read them. */
export function followNodes(options: WatchOptions, onChange: () => void) {
  let nodes: readonly ObservedNode[] | undefined;
  const reflector = createReflector({
    ...options,
    type: NODE,
    transform: readNode,
    onChange: () => undefined,
    onNotification: (notification) => options.onNotification(NODE, notification),
  });

  const publishChanges = async (signal: AbortSignal): Promise<void> => {
    for (
      await reflector.whenSynced(signal);
      !signal.aborted;
      await options.clock.pause(NODE_CHANGES_MS, signal)
    ) {
      const current = reflector.all().map(({ value }) => value);
      if (!isDeepStrictEqual(current, nodes)) {
        nodes = current;
        onChange();
      }
    }
  };
  return {
    all: () => nodes,
    run: (signal: AbortSignal) =>
      Promise.all(options.namespaces === undefined ? [reflector.run(signal), publishChanges(signal)] : []),
  };
}
