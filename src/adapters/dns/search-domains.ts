/** Resolves short names as a Pod does. The members of another etcd cluster often advertise names such as `etcd-0.etcd`. */
import type { Resolver } from './resolver.ts';

export function withSearchDomains(resolver: Resolver, namespace: string, clusterDomain: string): Resolver {
  const suffixes = [`.${namespace}.svc.${clusterDomain}`, `.svc.${clusterDomain}`, `.${clusterDomain}`];
  return {
    addressesOf: async (name, signal, age) => {
      const isComplete = name.endsWith('.') || name.endsWith(`.${clusterDomain}`) || /^[\d.]+$|:/.test(name);
      for (const suffix of isComplete ? [] : suffixes) {
        const found = await resolver.addressesOf(`${name}${suffix}`, signal, age);
        if (found.kind === 'found' || found.kind === 'unknown') {
          return found;
        }
      }
      return resolver.addressesOf(name, signal, age);
    },
  };
}
