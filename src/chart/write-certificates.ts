/** Issues the certificates of a release, and checks a server certificate that the user provides. */

import { X509Certificate } from 'node:crypto';
import { dataIn } from '../adapters/kube/kube-object.ts';
import type { LiveObject, Secret } from '../adapters/kube/kubernetes-models.ts';
import type { KeyPair } from '../adapters/pki/certificate-types.ts';
import { lazyIssuer } from '../adapters/pki/lazy-issuer.ts';
import { isCompleteChainOf, readCertificate } from '../adapters/pki/read-certificate.ts';
import {
  USER_SECRET_REMEDIES,
  validateProvidedCertificate,
} from '../adapters/pki/validate-user-certificates.ts';
import { type DesiredLeaf, desiredLeavesOf } from '../cluster/desired-leaves.ts';
import { leafSecret, pairOf } from '../cluster/tls-secrets.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import { SECRET } from '../resources/kubernetes-resource-kinds.ts';
import { isPlain } from '../resources/tls-mode.ts';
import { TLS_FILES } from '../runtime/tls-material.ts';
import { type ChartConfig, ChartError, chartNamesOf, keptMetadataOf, memberHostIn } from './config.ts';
import { type ChartContext, readObject, readOwnSecret, storeSecret, type WriteMode } from './job-context.ts';
import type { ObservedRelease } from './observe-release.ts';

/** The chart has no controller that could rotate its CA or renew certificates. */
const LIFE_MS = 10 * 365 * 86_400_000;

/** A Secret with one of these annotations can be replaced by the same release. */
const MANAGER_ANNOTATIONS = [
  'meta.helm.sh/release-name',
  'argocd.argoproj.io/tracking-id',
  'cert-manager.io/certificate-name',
];

/** Returns the certificates of a release. The client certificate has no common name, so that gateway clients can use it. */
export function chartLeavesOf({
  name,
  namespace,
  clusterDomain,
  extraSANs,
}: Pick<ChartConfig, 'name' | 'namespace' | 'clusterDomain' | 'extraSANs'>): readonly DesiredLeaf[] {
  return desiredLeavesOf(chartNamesOf(name), namespace, [clusterDomain], { extraSANs }).map((leaf) =>
    leaf.name === 'client' ? { ...leaf, request: { ...leaf.request, commonName: '' } } : leaf,
  );
}

/**
 * Returns why the provided certificate is unusable, if it is. The server's own Secret is then not written, and so no new
 * Pod starts with that certificate.
 */
export async function writeCertificates(
  context: ChartContext,
  { pods, liveSet }: Pick<ObservedRelease, 'pods' | 'liveSet'>,
  mode: WriteMode,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { config } = context;
  if (config.security === 'none' || config.security === 'tls-cert-manager') {
    return undefined;
  }
  const { ca: providedCa = '', why } = await checkProvidedCertificate(context, signal);
  const isInUse = pods.some(({ etcdRuns, deleting, tls }) => etcdRuns && !deleting && !isPlain(tls));
  const policy = liveSet?.spec?.persistentVolumeClaimRetentionPolicy;
  const losesDataWhenStopped = config.isEphemeral === true || policy?.whenScaled === 'Delete';
  const ca = await ensureCa(context, { isInUse, losesDataWhenStopped }, signal);
  for (const { name, secret, request } of chartLeavesOf(config)) {
    const isClientSide = name === 'server' || name === 'client';
    if (isClientSide && why !== undefined) {
      continue;
    }
    const before = await readOwnSecret(context, secret, signal);
    const stored = pairOf(before);
    const pair =
      stored !== undefined && isUsable(stored, ca, request)
        ? stored
        : await lazyIssuer.leaf(ca, { ...request, lifeMs: LIFE_MS }, context.nowMs());
    const trust = isClientSide ? `${ca.certificate}${providedCa}` : ca.certificate;
    await storeSecret(context, before, leafSecret(keptMetadataOf(config, secret), pair, trust), signal, mode);
  }
  return why;
}

function isUsable({ certificate }: KeyPair, ca: KeyPair, request: DesiredLeaf['request']): boolean {
  const facts = readCertificate(certificate);
  return (
    isCompleteChainOf(certificate, ca.certificate) &&
    request.dnsNames.every((host) => facts?.dnsNames.includes(host)) &&
    request.ipAddresses.every((address) => new X509Certificate(certificate).checkIP(address) !== undefined)
  );
}

async function ensureCa(
  context: ChartContext,
  { isInUse, losesDataWhenStopped }: { readonly isInUse: boolean; readonly losesDataWhenStopped: boolean },
  signal: AbortSignal,
): Promise<KeyPair> {
  const { name, namespace } = context.config;
  const { caSecret } = chartNamesOf(name);
  const before = await readOwnSecret(context, caSecret, signal);
  const stored = pairOf(before);
  if (stored !== undefined) {
    return stored;
  }
  if (isInUse) {
    const remedy = losesDataWhenStopped
      ? 'restore a backup into a new release, because stopping the members would delete their data'
      : `stop all members with \`kubectl --namespace ${namespace} scale statefulset ${name} --replicas=0\`, and upgrade again`;
    throw new ChartError(
      `The CA in the Secret ${caSecret} is missing, and the running members would not trust a new CA. Restore that Secret. Otherwise, ${remedy}.`,
    );
  }
  const ca = await lazyIssuer.ca('etcd-ca', context.nowMs(), LIFE_MS);
  await storeSecret(
    context,
    before,
    leafSecret(keptMetadataOf(context.config, caSecret), ca, ca.certificate),
    signal,
  );
  return ca;
}

/**
 * Returns why the provided certificate is unusable. This release or a controller may still deliver a valid one, so a
 * missing Secret is accepted, and so is a managed Secret unless members would be restarted with it.
 */
export async function findCertificateToRefuse(
  context: ChartContext,
  restartsMembers: boolean,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { secret, why } = await checkProvidedCertificate(context, signal);
  const { annotations = {}, ownerReferences = [] } = secret?.metadata ?? {};
  const isManaged = ownerReferences.length > 0 || MANAGER_ANNOTATIONS.some((name) => name in annotations);
  return secret === undefined || (isManaged && !restartsMembers) ? undefined : why;
}

async function checkProvidedCertificate(
  context: ChartContext,
  signal: AbortSignal,
): Promise<{ readonly secret?: LiveObject<Secret>; readonly ca?: string; readonly why?: string }> {
  const { name, size, security, tlsSecret } = context.config;
  if (security !== 'tls-secret') {
    return {};
  }
  const secret = await readObject(context, SECRET, tlsSecret, signal);
  if (secret === undefined) {
    return { why: `The Secret ${tlsSecret}, which tls.existingSecret names, does not exist.` };
  }
  const data = dataIn(secret);
  const [certificate = '', key = '', ca = ''] = [TLS_FILES.certificate, TLS_FILES.key, TLS_FILES.ca].map(
    (file) => data.get(file),
  );
  const from = `Secret ${tlsSecret}`;
  // Only etcd's HTTP gateway needs the usage `client`, so an existing release may be working without it.
  const isExisting = (await readOwnSecret(context, chartNamesOf(name).serverSecret, signal)) !== undefined;
  const checked = validateProvidedCertificate(
    { certificate, key, ca, certificateFrom: from, caFrom: from, remedies: USER_SECRET_REMEDIES },
    {
      hosts: ordinalsOf(size).map((ordinal) => memberHostIn(context.config, podNameOf(name, ordinal))),
      usages: isExisting ? ['server'] : ['server', 'client'],
      nowMs: context.nowMs(),
    },
  );
  return checked.kind === 'usable' ? { secret, ca: checked.ca } : { secret, why: checked.why };
}
