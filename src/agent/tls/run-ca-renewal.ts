/** Runs the renewal of CAs in a release of the etcd chart. */

import type { AgentStatus } from '../../model/agent-status.ts';
import { hostOf } from '../../model/member-names-and-urls.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { errorText } from '../../runtime/error-text.ts';
import { createHttpClient, type HttpClientResult } from '../../runtime/http-client.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import type { Log } from '../../runtime/logger.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { stopEtcd } from '../act/stop-etcd.ts';
import { copyProvidedCa } from '../chart/copy-provided-ca.ts';
import { type CaLoaderDeps, loadRenewedCa } from '../chart/load-renewed-ca.ts';
import { openObjectApi } from '../chart/open-object-api.ts';
import type { AgentConfig } from '../config.ts';
import type { AgentHttp } from '../observe/peer-agent-http-client.ts';

export type CaRenewalDeps = {
  readonly config: AgentConfig;
  readonly agents: Pick<AgentHttp, 'status' | 'links'>;
  readonly status: () => AgentStatus;
  readonly peerMaterial: () => TlsMaterial | undefined;
  readonly logger: Log;
};

/** A check needs no request unless the CA is outdated. */
const CHECK_MS = 3_000;
/** The kubelet needs about as long to deliver the changed files. */
const COPY_MS = 60_000;
const PROBE_MS_MAX = 2_000;

/** Runs until `signal` aborts. */
export async function runCaRenewal(deps: CaRenewalDeps, signal: AbortSignal): Promise<void> {
  const { config, logger } = deps;
  const { api, transport } = openObjectApi(config);
  const loader = { ...config, api, ...portsOf(deps, signal) };

  const repeat = async (everyMs: number, step: () => Promise<string | undefined>): Promise<void> => {
    for (let last: string | undefined; !signal.aborted; await pause(everyMs, signal)) {
      const message = await step().catch(
        (error: unknown) => `The renewal of the CA has failed: ${errorText(error)}`,
      );
      if (message !== undefined && message !== last && !signal.aborted) {
        logger.warn(message);
      }
      last = message;
    }
  };
  await Promise.all([
    repeat(CHECK_MS, () => loadRenewedCa(loader, deps.status(), signal)),
    repeat(COPY_MS, () => copyProvidedCa(api, config.names, Date.now(), signal).then(() => undefined)),
  ]);
  await transport.close();
}

function portsOf(
  { config, agents, peerMaterial }: CaRenewalDeps,
  signal: AbortSignal,
): Omit<CaLoaderDeps, 'api' | 'names' | 'podUid'> {
  const { names, ordinal, podAddresses, metricsPort } = config;
  const agentOf = (pod: { readonly ordinal: number; readonly podIP: string | undefined }) => ({
    origin: `https://${urlHostOf(pod.podIP ?? '')}:${config.tls.port}`,
    serverName: hostOf(names, pod.ordinal),
  });
  // A connection that is already open proves nothing about the CAs.
  const connect = (url: string): Promise<HttpClientResult> => {
    const http = createHttpClient({ identity: peerMaterial });
    const name = url.startsWith('https:') && { serverName: hostOf(names, ordinal) };
    return http.send({ url, ...name, timeoutMs: PROBE_MS_MAX }, signal).finally(http.close);
  };

  return {
    stopEtcd: config.canStopEtcd ? () => stopEtcd(config.gate) : undefined,
    certificatesOf: async (pod) => {
      const report = pod.podIP === undefined ? undefined : await agents.status(agentOf(pod), signal);
      return report?.kind === 'answers' ? report.status.certificates : undefined;
    },
    links: (pod) => agents.links(agentOf(pod), signal),
    serves: async ({ podIP }) => {
      const answer =
        podIP && (await connect(`http://${urlHostOf(podIP)}:${metricsPort}/health?exclude=NOSPACE`));
      return typeof answer === 'object' && answer.kind === 'answered' && answer.status === 200;
    },
    // etcd sends a TLS alert only after this client has accepted the same certificate from etcd.
    rejectsPeers: async () => {
      const answer = await connect(`https://${urlHostOf(podAddresses[0])}:${names.peerPort}/version`);
      return answer.kind === 'unknown' && /\balert\b/i.test(answer.why);
    },
  };
}
