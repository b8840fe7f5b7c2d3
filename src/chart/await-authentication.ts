/** The setup Job's part in authentication. The leader's agent does the rest, also between upgrades. */

import type { AuthApi } from '../adapters/etcd/auth-api.ts';
import type { LiveObject } from '../adapters/kube/kube-object.ts';
import { AuthCache } from '../cluster/auth/auth-cache.ts';
import { syncAuth } from '../cluster/auth/sync-auth.ts';
import { clusterIdOf } from '../cluster/members/cluster-formation-state.ts';
import { isMember, leaderIdOf } from '../cluster/members/member-health.ts';
import { portsOf } from '../resources/chart-annotation.ts';
import { SECRET } from '../resources/kubernetes-resource-kinds.ts';
import {
  AUTH_SYNCED_ANNOTATION,
  authSyncedValue,
  publishedPasswordOf,
  withPublishedPassword,
} from '../resources/published-password.ts';
import type { ObservedCluster } from '../resources/read/observed-cluster.ts';
import { isPlain } from '../resources/tls-mode.ts';
import { urlHostOf } from '../runtime/ip-address.ts';
import { chartNamesOf } from './config.ts';
import { type ChartContext, mustSucceed, readObject } from './job-context.ts';
import type { AgentReports } from './observe-release.ts';
import { readDesiredPassword } from './write-secrets.ts';

/** Opens plain-text connections that authenticate as root. */
export type OpenAuthApi = (password: string) => AuthApi & Disposable;

/** Returns a sentence until the leader's agent has given etcd the desired password, and has published it. */
export async function awaitAuthentication(
  context: ChartContext,
  agents: AgentReports,
  observed: ObservedCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  const { config } = context;
  const connection = await readConnection(context, signal);
  const { password, why } = await readDesiredPassword(context, signal);
  const synced = authSyncedValue(clusterIdOf(observed) ?? '', config);
  const isSynced = connection?.metadata.annotations?.[AUTH_SYNCED_ANNOTATION] === synced;
  if (why !== undefined || (isSynced && publishedPasswordOf(connection, config) === password)) {
    return why;
  }
  const leader = observed.pods.find((pod) => isMember(observed, pod, leaderIdOf(observed)));
  if (leader === undefined) {
    return 'Waiting for a leader to set up authentication.';
  }
  await agents.recheck(leader, signal);
  return `Waiting for the leader to set up authentication. Run \`kubectl --namespace ${config.namespace} logs ${leader.name} -c agent\` for details.`;
}

/**
 * Disables authentication in a release without TLS, and returns a sentence until that is done. The new Pods have no
 * certificate, so their agents cannot do this.
 */
export async function disableAuthentication(
  context: ChartContext,
  open: OpenAuthApi,
  observed: ObservedCluster,
  signal: AbortSignal,
): Promise<string | undefined> {
  const connection = await readConnection(context, signal);
  // A password is published before authentication is enabled.
  const password = publishedPasswordOf(connection, context.config);
  if (connection === undefined || password === undefined) {
    return undefined;
  }
  const { client } = portsOf(context.config);
  const clientUrls = observed.pods
    .toSorted((a, b) => Number(b.ready) - Number(a.ready))
    .flatMap(({ podIP }) => (podIP === undefined ? [] : `http://${urlHostOf(podIP)}:${client}`));
  using api = open(password);
  const outcome = await syncAuth(
    {
      api,
      clientUrls,
      auth: undefined,
      mayEnable: false,
      onChange: () => {},
      passwords: { byUser: new Map(), problems: [] },
      cache: new AuthCache(clusterIdOf(observed) ?? ''),
    },
    signal,
  );
  if (outcome.kind !== 'off') {
    return `Disabling authentication${outcome.kind === 'unanswered' ? ` (${outcome.why})` : ''}.`;
  }
  // An agent that still has a certificate may enable authentication again, if it read the earlier values just before.
  if (observed.pods.some(({ tls }) => !isPlain(tls))) {
    return 'Authentication is disabled. Waiting for Kubernetes to replace the Pods.';
  }
  const unpublished = withPublishedPassword(connection, context.config, undefined);
  mustSucceed(
    'remove the password from the connection Secret',
    await context.api.update(SECRET, unpublished, signal),
  );
  return undefined;
}

function readConnection(context: ChartContext, signal: AbortSignal): Promise<LiveObject | undefined> {
  return readObject(context, SECRET, chartNamesOf(context.config.name).connectionSecret, signal);
}
