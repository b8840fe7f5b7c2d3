/**
 * Determines the Kubernetes cluster DNS domain, which is the suffix of every member's name. With a wrong domain,
 * members cannot find each other, so the flag is checked against DNS before it is used.
 */
import type { Lookup, Resolver } from '../adapters/dns/resolver.ts';

/** The default value of `--cluster-domain`. */
const AUTO = 'auto';
const DEFAULT_DOMAIN = 'cluster.local';

export type ClusterDomain = {
  readonly name: string;
  /** A message that says the flag is wrong and how to fix it. Undefined if the flag is correct. */
  readonly advice?: string;
};

type ClusterDomainDeps = {
  readonly resolver: Pick<Resolver, 'addressesOf'>;
  /** The contents of this Pod's resolv.conf, in which the kubelet lists the domain. */
  readonly resolvConf: string;
  readonly onFailure: (why: string) => void;
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
};

/** DNS may still be starting, like the operator. */
const TRIES_MAX = 20;
const TRY_AGAIN_MS = 3_000;

/**
 * Returns the domain from `flag`, or the Pod's own domain if the API server's Service resolves only there. Returns a
 * message if DNS does not answer, because a guess could rename every member.
 */
export async function findClusterDomain(
  flag: string,
  { resolver, resolvConf, onFailure, pause }: ClusterDomainDeps,
  signal: AbortSignal,
): Promise<ClusterDomain | string> {
  const name = flag === AUTO ? DEFAULT_DOMAIN : flag;
  const own = domainIn(resolvConf);
  if (own === undefined || own === name) {
    return { name };
  }

  const [unconfirmed, confirmed] =
    flag === AUTO
      ? [{ name: own }, { name: own }]
      : [{ name }, { name: own, advice: wrongFlagMessage(flag, own) }];
  let failure = '';
  let answersForOwn = 0;
  for (let tries = 0; tries < TRIES_MAX && !signal.aborted; tries++) {
    const resolve = (domain: string) => resolver.addressesOf(apiServerIn(domain), signal, 'fresh');
    const [configured, inPodDomain] = await Promise.all([resolve(name), resolve(own)]);
    // The cluster's DNS forwards a domain that it does not serve, and the next server may never answer.
    answersForOwn = inPodDomain.kind === 'found' && configured.kind === 'unknown' ? answersForOwn + 1 : 0;
    if (answersForOwn >= TRIES_MAX / 2) {
      return unconfirmed;
    }
    if (resolvesOnlyInPodDomain(configured, inPodDomain)) {
      return confirmed;
    }
    if (configured.kind === 'found' && inPodDomain.kind !== 'unknown') {
      return { name };
    }

    const why =
      [configured, inPodDomain].find((lookup) => lookup.kind === 'unknown')?.why ?? 'neither name exists';
    failure = `could not determine from DNS whether the cluster domain is ${name} or ${own} (${why})`;
    onFailure(failure);
    await pause(TRY_AGAIN_MS, signal);
  }
  return `${failure}. Allow the operator to reach DNS, or set --cluster-domain=${own} (clusterDomain in the Helm chart values) if the members use that domain`;
}

/** Returns the DNS name of the API server's Service, which exists in every Kubernetes cluster. */
function apiServerIn(domain: string): string {
  return `kubernetes.default.svc.${domain}`;
}

/**
 * Returns whether the API server resolves in the Pod's domain but not in the configured domain. The configured name may
 * still resolve to an unrelated host.
 */
function resolvesOnlyInPodDomain(configured: Lookup, inPodDomain: Lookup): boolean {
  return (
    configured.kind !== 'unknown' &&
    inPodDomain.kind === 'found' &&
    !(
      configured.kind === 'found' &&
      configured.addresses.some((address) => inPodDomain.addresses.includes(address))
    )
  );
}

/**
 * Extracts the domain from the `svc.DOMAIN` search entry, which the kubelet adds to every Pod that uses cluster DNS.
 */
function domainIn(resolvConf: string): string | undefined {
  return /^search[ \t].*?(?<=\s)svc\.([^\s;#]+?)\.?(?=\s|$)/m.exec(resolvConf)?.[1];
}

function wrongFlagMessage(flag: string, own: string): string {
  return `The operator was started with --cluster-domain=${flag}, and ${apiServerIn(flag)} does not resolve to the API server. The operator uses ${own} instead. Correct the flag (clusterDomain in the Helm chart values).`;
}
