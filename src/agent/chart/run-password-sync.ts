/** Runs the password sync while this member is the leader. Only the etcd chart enables it. */

import type { AuthApi } from '../../adapters/etcd/auth-api.ts';
import type { AgentStatus } from '../../model/agent-status.ts';
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import { clientUrlOf, ordinalOfPeerUrl, podNameOf } from '../../model/member-names-and-urls.ts';
import { systemClock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import type { Log } from '../../runtime/logger.ts';
import { openObjectApi } from './open-object-api.ts';
import { type LedCluster, RootPasswordSync } from './sync-root-password.ts';

export type PasswordLoopDeps = {
  readonly config: {
    readonly names: ClusterNames;
    readonly ordinal: number;
    readonly apiUrl: string;
    readonly apiTokenFile: string | undefined;
  };
  readonly auth: AuthApi;
  readonly status: () => AgentStatus;
  /** Returns early if the setup Job asks for a recheck. */
  readonly sleep: (ms: number) => Promise<void>;
  readonly logger: Log;
};

/** Each run costs up to four reads from the API server, and one raft entry. */
const SYNC_MS = 15_000;
const RETRY_MS = 3_000;
/** Checking for leadership needs no request. */
const FOLLOWER_MS = 1_000;

/** Starts the loop, which runs until `signal` aborts. */
export function runPasswordSync(
  deps: PasswordLoopDeps,
  signal: AbortSignal,
): Pick<RootPasswordSync, 'mayServeClients'> {
  const { names, ordinal } = deps.config;
  const { api, transport } = openObjectApi(deps.config);
  const sync = new RootPasswordSync({
    ...deps,
    cluster: names.cluster,
    namespace: names.namespace,
    api,
    clientUrl: clientUrlOf(names, ordinal),
    nowMs: () => systemClock.nowMs(),
  });
  repeatSync(deps, sync, signal)
    .then(() => transport.close())
    .catch((error: unknown) => deps.logger.error({ err: error }, 'the password sync has stopped'));
  return sync;
}

async function repeatSync(
  deps: PasswordLoopDeps,
  sync: RootPasswordSync,
  signal: AbortSignal,
): Promise<void> {
  let lastWhy: string | undefined;
  while (!signal.aborted) {
    const led = ledClusterOf(deps.config.names, deps.status());
    const why = led && (await sync.run(led, signal).then(() => undefined, errorText));
    if (why !== undefined && why !== lastWhy && !signal.aborted) {
      deps.logger.warn(`The root password is not up to date yet: ${why}.`);
    }
    const pauseMs = why === undefined || why === lastWhy ? SYNC_MS : RETRY_MS;
    lastWhy = why;
    await deps.sleep(led === undefined ? FOLLOWER_MS : pauseMs);
  }
}

/** Returns undefined unless this member leads, and all members belong to the release. A migration adds others. */
export function ledClusterOf(names: ClusterNames, { etcd, members }: AgentStatus): LedCluster | undefined {
  const ordinals = members.flatMap(({ peerUrl }) => ordinalOfPeerUrl(names, peerUrl) ?? []);
  const leads = etcd.state === 'running' && etcd.leaderId === etcd.memberId;
  return leads && etcd.clusterId !== null && members.length > 0 && ordinals.length === members.length
    ? { clusterId: etcd.clusterId, members: ordinals.map((ordinal) => podNameOf(names.cluster, ordinal)) }
    : undefined;
}
