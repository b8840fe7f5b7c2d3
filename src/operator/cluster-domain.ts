/**
 * The domain of the cluster's DNS, which every member's name ends in. Under a wrong one no member finds another, so the
 * flag is compared with what DNS says before anything is named after it.
 */
import type { Lookup, Resolver } from '../adapters/dns/resolver.ts';

/** What the flag says where nobody has set it. */
const AUTO = 'auto';
const USUAL = 'cluster.local';

export type ClusterDomain = {
  readonly name: string;
  /** That the flag says something else, and what to do; undefined if all is well. */
  readonly advice?: string;
};

type ClusterDomainDeps = {
  readonly resolver: Pick<Resolver, 'addressesOf'>;
  /** Of this Pod; a kubelet names the domain in it. */
  readonly resolvConf: string;
  readonly onFailure: (why: string) => void;
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
};

/** DNS starts with the nodes, as the operator does; a Pod that is kept from it altogether has to do without. */
const TRIES_MAX = 20;
const TRY_AGAIN_MS = 3_000;

/** Resolves with the domain that `flag` says, or with the Pod's own where DNS knows only that one. */
export async function findClusterDomain(
  flag: string,
  { resolver, resolvConf, onFailure, pause }: ClusterDomainDeps,
  signal: AbortSignal,
): Promise<ClusterDomain> {
  const name = flag === AUTO ? USUAL : flag;
  const own = domainIn(resolvConf);
  if (own === undefined || own === name) {
    return { name };
  }
  for (let tries = 0; tries < TRIES_MAX && !signal.aborted; tries++) {
    const ask = (domain: string) => resolver.addressesOf(apiServerIn(domain), signal, 'fresh');
    const [asked, known] = await Promise.all([ask(name), ask(own)]);
    if (isElsewhere(asked, known)) {
      return flag === AUTO ? { name: own } : { name: own, advice: adviceOn(flag, own) };
    }
    if (asked.kind !== 'unknown') {
      return { name };
    }
    onFailure(`DNS does not say whether the cluster domain is ${name} or ${own} (${asked.why})`);
    await pause(TRY_AGAIN_MS, signal);
  }
  return { name };
}

/** The Service of the API server, which every cluster has. */
function apiServerIn(domain: string): string {
  return `kubernetes.default.svc.${domain}`;
}

/** Whether the API server is `known` under one name and not under the other, though that may be anybody's. */
function isElsewhere(asked: Lookup, known: Lookup): boolean {
  return (
    asked.kind !== 'unknown' &&
    known.kind === 'found' &&
    !(asked.kind === 'found' && asked.addresses.some((address) => known.addresses.includes(address)))
  );
}

/** Kubelets let every Pod that asks the cluster's DNS search `svc.DOMAIN`. */
function domainIn(resolvConf: string): string | undefined {
  return /^search[ \t].*?(?<=\s)svc\.([^\s;#]+?)\.?(?=\s|$)/m.exec(resolvConf)?.[1];
}

function adviceOn(flag: string, own: string): string {
  return `The operator was started with --cluster-domain=${flag}, and ${apiServerIn(flag)} does not resolve here, so it goes by ${own}. Correct the flag, which is clusterDomain in the values of the chart.`;
}
