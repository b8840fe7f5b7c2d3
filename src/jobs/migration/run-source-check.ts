/**
 * The task of the Pod that `kubectl etcd migrate --plan` creates. It contacts the source as a new member would, logs
 * what it finds, and then logs each connection to its own peer port.
 */

import { once } from 'node:events';
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:net';
import { join } from 'node:path';
import * as v from 'valibot';
import { resolveUrlHost } from '../../adapters/dns/resolve-url-host.ts';
import { createEtcd3MaintenanceApi } from '../../adapters/etcd/etcd3-maintenance-api.ts';
import { createEtcd3MemberApi } from '../../adapters/etcd/etcd3-member-api.ts';
import { createEtcd3SourceApi } from '../../adapters/etcd/etcd3-source-api.ts';
import { createSourceClients, readSourceCredentials } from '../../adapters/etcd/etcd3-source-clients.ts';
import { createPeerHttp } from '../../adapters/etcd/peer-http.ts';
import { fetchMetrics, QUOTA_METRIC } from '../../adapters/etcd/startup-status-reader.ts';
import { surveySource } from '../../adapters/etcd/survey-source.ts';
import { lazyIssuer } from '../../adapters/pki/lazy-issuer.ts';
import { ROOT } from '../../model/etcd-auth.ts';
import type { SourceReport } from '../../model/migration/source-report.ts';
import { SOURCE_PATH } from '../../resources/container-paths.ts';
import { PORTS } from '../../resources/ports.ts';
import {
  CHECK_CA_PATH,
  CHECK_CERTIFICATE_PATH,
  SOURCE_CHECK_VARIABLE,
  type SourceCheckResult,
  sourceCheckConfigSchema,
} from '../../resources/source-check-pod.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { createHttpClient } from '../../runtime/http-client.ts';
import type { Logger } from '../../runtime/logger.ts';
import { TLS_FILES, type TlsMaterial } from '../../runtime/tls-material.ts';
import { openResolver } from '../job-runtime/connect-to-etcd-cluster.ts';
import type { JobEnvironment } from '../job-runtime/status-writer.ts';
import { findSourceCa } from './find-source-ca.ts';

/** The first attempt also opens connections and authenticates, which can exceed the timeouts on a busy node. */
const ATTEMPTS_MAX = 3;
const TIMEOUT_MS = 5_000;
const CERTIFICATE_MS = 3_600_000;

export async function runSourceCheck(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const { endpoints, hasPeerAutoTls, caFile } = v.parse(
    sourceCheckConfigSchema,
    JSON.parse(environment[SOURCE_CHECK_VARIABLE] ?? ''),
  );
  const search = /^search\s+([^.\s]+)\.svc\.(\S+)/m.exec(await readFile('/etc/resolv.conf', 'utf8'));
  const [, namespace = 'default', clusterDomain = 'cluster.local'] = search ?? [];

  const resolver = await openResolver({ namespace, clusterDomain });
  const { identity, ...caEntries } = await memberIdentity(caFile);
  const credentials = await readSourceCredentials(SOURCE_PATH);
  const clients = createSourceClients(
    credentials,
    (url, scope) => resolveUrlHost(resolver, url, scope),
    () => identity,
  );
  const deps = {
    source: createEtcd3SourceApi(clients, { host: '::', port: PORTS.peer }),
    members: createEtcd3MemberApi(clients, TIMEOUT_MS),
    maintenance: createEtcd3MaintenanceApi(clients, TIMEOUT_MS),
    peers: createPeerHttp(createHttpClient({ identity: () => identity, acceptsSelfSigned: hasPeerAutoTls })),
  };

  let report = await surveySource(deps, endpoints, () => true, signal);
  for (let attempt = 1; attempt < ATTEMPTS_MAX && hasProblem(report); attempt++) {
    report = await surveySource(deps, endpoints, () => true, signal);
  }

  const http = createHttpClient({ identity: () => credentials.material ?? identity });
  const quota = await readQuota(http, endpoints, signal);

  await listenOnPeerPort(logger);

  const result: SourceCheckResult = {
    report,
    clusterDomain,
    ...(quota === undefined ? {} : { quotaBytes: Number(quota) }),
    ...caEntries,
  };
  logger.info({ result }, 'source checked');
  await once(signal, 'abort');
}

async function readQuota(
  http: HttpClient,
  endpoints: readonly string[],
  signal: AbortSignal,
): Promise<string | undefined> {
  return (await fetchMetrics(http, endpoints[0] ?? '', signal)).get(QUOTA_METRIC);
}

/** Logs each connection, from which the plugin learns whether the source can reach a new Pod. */
async function listenOnPeerPort(logger: Logger): Promise<void> {
  const server = createServer((socket) => {
    logger.info({ connectionFrom: socket.remoteAddress }, 'peer port reached');
    socket.destroy();
  });
  await once(server.listen(PORTS.peer), 'listening');
}

function hasProblem(report: SourceReport): boolean {
  return (
    report.kind !== 'surveyed' ||
    report.members.some(({ peerProblem, status }) => peerProblem !== undefined || 'problem' in status)
  );
}

/** Returns the certificate that a new member would present: the user's, or a temporary one from the user's CA. */
async function memberIdentity(
  caFile: string,
): Promise<{ readonly identity?: TlsMaterial } & Pick<SourceCheckResult, 'caKey' | 'caFiles'>> {
  if (!existsSync(CHECK_CA_PATH)) {
    return {};
  }
  const [entries, provided] = [readEntries(CHECK_CA_PATH), readEntries(CHECK_CERTIFICATE_PATH)];
  const [ca, certificate, key] = [
    entries.get(caFile),
    provided.get(TLS_FILES.certificate),
    provided.get(TLS_FILES.key),
  ];
  if (ca !== undefined && certificate !== undefined && key !== undefined) {
    return { identity: { certificate, key, ca } };
  }

  const found = findSourceCa(entries, caFile);
  if (ca === undefined || found === undefined) {
    throw new Error(
      `the CA Secret does not have both ${caFile} and the unencrypted private key of that CA. Specify a Secret that has both with --ca-secret, or a certificate for the new members (tls.crt and tls.key) with --certificate-secret`,
    );
  }

  // Without subject alternative names, etcd does not compare the certificate with the address of this Pod.
  const request = {
    commonName: ROOT,
    dnsNames: [],
    ipAddresses: [],
    usages: ['client'] as const,
    lifeMs: CERTIFICATE_MS,
  };
  const leaf = await lazyIssuer.leaf(found.pair, request, Date.now());
  return { identity: { ...leaf, ca }, caKey: found.caKey, caFiles: [...found.caFiles] };
}

/** Returns the entries of a mounted Secret. The kubelet's own directories start with two dots. */
function readEntries(directory: string): ReadonlyMap<string, string> {
  const names = existsSync(directory) ? readdirSync(directory).filter((name) => !name.startsWith('..')) : [];
  return new Map(names.map((name) => [name, readFileSync(join(directory, name), 'utf8')]));
}
