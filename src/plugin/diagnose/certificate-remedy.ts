import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { type Programs, patchCommand } from './patch-command.ts';

/**
 * Renews the certificate of a cluster at whoever issues it; undefined where that is done by itself. A Secret of
 * somebody's own gets the `tls.crt` and `tls.key` of the folder where this is typed.
 */
export function renewCertificate(
  { kubectl }: Programs,
  name: string,
  { security }: EtcdClusterSpec,
): string | undefined {
  const { certificateSecret, issuerRef, autoRotate } = security?.tls ?? {};
  if (certificateSecret !== undefined) {
    const files = ['tls.crt', 'tls.key'].map((file) => `\\"${file}\\":\\"$(base64 -w0 ${file})\\"`);
    return `${kubectl} patch secret ${certificateSecret} -p "{\\"data\\":{${files.join(',')}}}"`;
  }
  if (issuerRef !== undefined) {
    return `${kubectl} describe certificates`;
  }
  return autoRotate === false
    ? patchCommand(kubectl, name, { security: { tls: { autoRotate: true } } })
    : undefined;
}
