import { readCertificate } from '../../adapters/pki/read-certificate.ts';
import type { CertificatesOf } from './certificate-request.ts';
import { pairOf } from './secret-contents.ts';
import type { Stock } from './stock.ts';

/**
 * The domains of Kubernetes' DNS under which members are dialled. When `--cluster-domain` is corrected, or set wrong, those
 * that run go by their old names until they are replaced, and must not be silenced meanwhile. Who does not say what he
 * goes by goes by what his certificate is for.
 */
export function domainsInUse(
  { names, namespace, clusterDomain, statuses, isInUse }: CertificatesOf,
  { leaves }: Pick<Stock, 'leaves'>,
): readonly string[] {
  if (!isInUse) {
    return [clusterDomain];
  }
  const behind = `.${names.peerService}.${namespace}.svc.`;
  const domainIn = (host: string): readonly string[] => {
    const at = host.indexOf(behind);
    return at < 0 ? [] : [host.slice(at + behind.length)];
  };
  const said = statuses.flatMap((status) => (status === undefined ? [] : domainIn(hostIn(status.peerUrl))));
  const shown = statuses.includes(undefined)
    ? (readCertificate(pairOf(leaves.get('agent'))?.certificate ?? '')?.dnsNames ?? [])
    : [];
  return [...new Set([clusterDomain, ...said, ...shown.flatMap(domainIn)])];
}

function hostIn(url: string): string {
  return URL.canParse(url) ? new URL(url).hostname : '';
}
