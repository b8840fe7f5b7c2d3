import { readCertificate } from '../../adapters/pki/read-certificate.ts';
import type { ClusterCertificateOptions } from './certificate-options.ts';
import type { StoredSecrets } from './read-secrets.ts';
import { pairOf } from './secret-contents.ts';

/**
 * Returns the cluster DNS domains that member certificates must cover. If `--cluster-domain` changes, running members
 * use their old names until they are replaced, and must stay reachable until then. A member that has not reported is
 * assumed to use the names in the stored certificate.
 */
export function domainsInUse(
  { names, namespace, clusterDomain, statuses, isInUse }: ClusterCertificateOptions,
  { leaves }: Pick<StoredSecrets, 'leaves'>,
): readonly string[] {
  if (!isInUse) {
    return [clusterDomain];
  }
  const infix = `.${names.peerService}.${namespace}.svc.`;
  const domainIn = (host: string): readonly string[] => {
    const at = host.indexOf(infix);
    return at < 0 ? [] : [host.slice(at + infix.length)];
  };
  const reported = statuses.flatMap((status) =>
    status === undefined ? [] : domainIn(hostIn(status.peerUrl)),
  );
  const inCertificate = statuses.includes(undefined)
    ? (readCertificate(pairOf(leaves.get('agent'))?.certificate ?? '')?.dnsNames ?? [])
    : [];
  return [...new Set([clusterDomain, ...reported, ...inCertificate.flatMap(domainIn)])];
}

function hostIn(url: string): string {
  return URL.canParse(url) ? new URL(url).hostname : '';
}
