/**
 * Copies the CA of `tls.existingSecret` into the Secrets of the release, which combine it with the release's own CA. The
 * setup Job does the same, but only during an upgrade. Every agent may do this, because none may be able to reach etcd.
 */

import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import {
  USER_SECRET_REMEDIES,
  validateProvidedCertificate,
} from '../../adapters/pki/validate-user-certificates.ts';
import { connectionKeysOf } from '../../api/connection-secret-keys.ts';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import { readChartAnnotation } from '../../resources/chart-annotation.ts';
import { SECRET, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { objectNamesOf } from '../../resources/object-names.ts';
import { withEntries } from '../../resources/published-password.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';

/** @throws Error if the provided certificate is unusable, or a Secret cannot be read or written */
export async function copyProvidedCa(
  api: Pick<RecordClient, 'read' | 'update'>,
  { cluster, namespace }: Pick<ClusterNames, 'cluster' | 'namespace'>,
  nowMs: number,
  signal: AbortSignal,
): Promise<void> {
  const read = async (name: string) =>
    valueOrRetry(`Secret ${name}`, await api.read(SECRET, { namespace, name }, signal));
  const set = valueOrRetry(
    `StatefulSet ${cluster}`,
    await api.read(STATEFUL_SET, { namespace, name: cluster }, signal),
  );
  const { tlsSecret = '', connectionKeys } = readChartAnnotation(set) ?? {};
  if (tlsSecret === '') {
    return;
  }

  // The Secrets to update are read first. If another agent has copied a newer CA, the update conflicts.
  const names = objectNamesOf(cluster);
  const targets = [
    { secret: await read(names.connectionSecret), key: connectionKeysOf(connectionKeys).caCertificate },
    { secret: await read(names.clientSecret), key: TLS_FILES.ca },
    { secret: await read(names.serverSecret), key: TLS_FILES.ca },
  ];
  const [own, provided] = (await Promise.all([names.peerSecret, tlsSecret].map(read))).map(
    (each) => each && dataIn(each),
  );
  const ownCa = own?.get(TLS_FILES.ca);
  if (ownCa === undefined || provided === undefined) {
    return;
  }

  const [certificate = '', key = '', ca = ''] = [TLS_FILES.certificate, TLS_FILES.key, TLS_FILES.ca].map(
    (file) => provided.get(file),
  );
  const from = `Secret ${tlsSecret}`;
  const checked = validateProvidedCertificate(
    { certificate, key, ca, certificateFrom: from, caFrom: from, remedies: USER_SECRET_REMEDIES },
    { hosts: [], usages: ['server'], nowMs },
  );
  if (checked.kind !== 'usable') {
    throw new Error(checked.why);
  }

  const trust = `${ownCa}${checked.ca}`;
  for (const { secret, key: entry } of targets) {
    if (secret !== undefined && dataIn(secret).get(entry) !== trust) {
      valueOrRetry(
        `Secret ${secret.metadata.name}`,
        await api.update(SECRET, withEntries(secret, { [entry]: trust }), signal),
      );
    }
  }
}
