/** Creates the Secrets of a release. A Job does this, because `helm template` would generate new values every time. */

import { X509Certificate } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, LiveObject } from '../adapters/kube/kube-object.ts';
import { dataIn } from '../adapters/kube/kube-object.ts';
import type { KeyPair } from '../adapters/pki/certificate-types.ts';
import { lazyIssuer } from '../adapters/pki/lazy-issuer.ts';
import { certificatesIn, isSignedBy, readCertificate } from '../adapters/pki/read-certificate.ts';
import { newPassword } from '../cluster/auth/passwords.ts';
import type { DesiredLeaf } from '../cluster/desired-leaves.ts';
import { desiredLeavesOf } from '../cluster/desired-leaves.ts';
import { leafSecret, pairOf } from '../cluster/tls-secrets.ts';
import { ROOT } from '../model/etcd-auth.ts';
import { ordinalsOf, podNameOf } from '../model/member-names-and-urls.ts';
import type { Connection } from '../resources/connection-secret.ts';
import { connectionSecret, opaqueSecret } from '../resources/connection-secret.ts';
import { SECRET } from '../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../resources/labels.ts';
import { TLS_FILES } from '../runtime/tls-material.ts';
import type { ChartConfig } from './config.ts';
import { ChartError, chartNamesOf, hasTls, keptMetadataOf, memberHostIn } from './config.ts';
import type { ChartContext } from './job-context.ts';
import { mustSucceed, readObject } from './job-context.ts';

/** The chart has no controller that could rotate its CA or renew certificates. */
const LIFE_MS = 10 * 365 * 86_400_000;

/** Set if the values contain the root password. */
const PASSWORD_VARIABLE = 'QUORATE_ROOT_PASSWORD';

/** The limit of bcrypt, which etcd uses to hash passwords. */
const PASSWORD_BYTES_MAX = 72;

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

/** `areCertificatesInUse` says whether Pods are running with the certificates of the current CA. */
export async function writeSecrets(
  context: ChartContext,
  areCertificatesInUse: boolean,
  signal: AbortSignal,
): Promise<void> {
  const { config } = context;
  const names = chartNamesOf(config.name);
  const issues = config.security !== 'none' && config.security !== 'tls-cert-manager';
  const client = issues ? await writeCertificates(context, areCertificatesInUse, signal) : undefined;
  const password = await writeRootPassword(context, signal);
  const connection: Connection = {
    ...{ ...config, names, size: Math.max(1, config.size), scheme: hasTls(config) ? 'https' : 'http' },
    ...(password === undefined ? {} : { username: ROOT, password }),
    tlsFiles: hasTls(config) ? client : undefined,
  };
  const secret = connectionSecret(
    keptMetadataOf(config, names.connectionSecret),
    connection,
    config.connectionKeys,
  );
  await store(context, await readOwn(context, names.connectionSecret, signal), secret, signal);
}

/** Returns the files of the client certificate. */
async function writeCertificates(
  context: ChartContext,
  isInUse: boolean,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, string>> {
  const { config } = context;
  const providedCa = config.security === 'tls-secret' ? await readProvidedCa(context, signal) : '';
  const ca = await ensureCa(context, isInUse, signal);
  let files = new Map<string, string>();
  for (const { name, secret, request } of chartLeavesOf(config)) {
    const before = await readOwn(context, secret, signal);
    const stored = pairOf(before);
    const facts = readCertificate(stored?.certificate ?? '');
    const isUsable =
      stored !== undefined &&
      isSignedBy(stored.certificate, ca.certificate) &&
      request.dnsNames.every((host) => facts?.dnsNames.includes(host)) &&
      request.ipAddresses.every(
        (address) => new X509Certificate(stored.certificate).checkIP(address) !== undefined,
      );
    const pair = isUsable ? stored : await lazyIssuer.leaf(ca, { ...request, lifeMs: LIFE_MS }, Date.now());
    const trust = name === 'server' || name === 'client' ? `${ca.certificate}${providedCa}` : ca.certificate;
    await store(context, before, leafSecret(keptMetadataOf(config, secret), pair, trust), signal);
    if (name === 'client') {
      files = new Map([
        [TLS_FILES.ca, trust],
        [TLS_FILES.certificate, pair.certificate],
        [TLS_FILES.key, pair.key],
      ]);
    }
  }
  return files;
}

async function ensureCa(context: ChartContext, isInUse: boolean, signal: AbortSignal): Promise<KeyPair> {
  const { name, namespace } = context.config;
  const { caSecret } = chartNamesOf(name);
  const before = await readOwn(context, caSecret, signal);
  const stored = pairOf(before);
  if (stored !== undefined) {
    return stored;
  }
  if (isInUse) {
    throw new ChartError(
      `The CA in the Secret ${caSecret} is missing, and the running members would not trust a new CA. Restore that Secret. Otherwise, stop all members with \`kubectl --namespace ${namespace} scale statefulset ${name} --replicas=0\`, and upgrade again.`,
    );
  }
  const ca = await lazyIssuer.ca('etcd-ca', Date.now(), LIFE_MS);
  await store(
    context,
    before,
    leafSecret(keptMetadataOf(context.config, caSecret), ca, ca.certificate),
    signal,
  );
  return ca;
}

/** Checks the user's server certificate, and returns its CAs. */
async function readProvidedCa(context: ChartContext, signal: AbortSignal): Promise<string> {
  const { config } = context;
  const secret = await readObject(context, SECRET, config.tlsSecret, signal);
  const pair = pairOf(secret);
  const ca = certificatesIn((secret && dataIn(secret).get(TLS_FILES.ca)) ?? '').join('');
  if (pair === undefined || ca === '') {
    throw new ChartError(
      `tls.existingSecret must name a Secret with ca.crt and with a matching tls.crt and tls.key, but ${config.tlsSecret} is not such a Secret.`,
    );
  }
  const hosts = ordinalsOf(config.size).map((ordinal) =>
    memberHostIn(config, podNameOf(config.name, ordinal)),
  );
  const missing = hosts.filter((host) => new X509Certificate(pair.certificate).checkHost(host) === undefined);
  if (missing.length > 0) {
    throw new ChartError(
      `The certificate in the Secret ${config.tlsSecret} is not valid for ${missing.join(', ')}. Add the name ${memberHostIn(config, '*')}.`,
    );
  }
  return ca;
}

/** Returns the password, or undefined without authentication. A generated password is never replaced. */
async function writeRootPassword(context: ChartContext, signal: AbortSignal): Promise<string | undefined> {
  const { config, environment } = context;
  if (config.rootPasswordSecret === null) {
    return undefined;
  }
  const { name, key } = config.rootPasswordSecret;
  const before = await readObject(context, SECRET, name, signal);
  const entries = before === undefined ? {} : Object.fromEntries(dataIn(before));
  const password = config.isPasswordProvided
    ? entries[key]
    : (environment[PASSWORD_VARIABLE] ?? entries[key] ?? newPassword());
  if (password === undefined || password === '' || Buffer.byteLength(password) > PASSWORD_BYTES_MAX) {
    throw new ChartError(
      `The root password (key ${key} of the Secret ${name}, or auth.rbac.rootPassword) must exist and have 1 to ${PASSWORD_BYTES_MAX} bytes.`,
    );
  }
  if (!config.isPasswordProvided) {
    // The Bitnami chart has a Secret with this name. The new annotations stop Helm from deleting it during the switch.
    const secret = opaqueSecret(keptMetadataOf(config, name), { [key]: password });
    await store(
      context,
      before,
      { ...secret, data: { ...Object(before?.['data']), ...Object(secret['data']) } },
      signal,
    );
  }
  return password;
}

async function readOwn(
  context: ChartContext,
  name: string,
  signal: AbortSignal,
): Promise<LiveObject | undefined> {
  const secret = await readObject(context, SECRET, name, signal);
  if (secret !== undefined && secret.metadata.labels?.[CLUSTER_LABEL] !== context.config.name) {
    throw new ChartError(
      `The chart needs the name of the Secret ${name}, which belongs to another owner. Rename that Secret, or set fullnameOverride.`,
    );
  }
  return secret;
}

async function store(
  { api }: ChartContext,
  before: LiveObject | undefined,
  secret: KubeObject,
  signal: AbortSignal,
): Promise<void> {
  const what = `write Secret ${secret.metadata.name}`;
  if (before === undefined) {
    mustSucceed(what, await api.create(SECRET, secret, signal));
    return;
  }
  const labels = { ...before.metadata.labels, ...secret.metadata.labels };
  const annotations = { ...before.metadata.annotations, ...secret.metadata.annotations };
  const after = { ...before, metadata: { ...before.metadata, labels, annotations }, data: secret['data'] };
  if (!isDeepStrictEqual(before, after)) {
    mustSucceed(what, await api.update(SECRET, after, signal));
  }
}
