/** Starts a local quorate cluster and traces its agents. */
import { mkdtempSync } from 'node:fs';
import { join } from 'node:path';
import { MemberStateTracker } from '../../src/playground/demo/track-member-states.ts';
import {
  type LocalCluster,
  type LocalClusterOptions,
  startLocalCluster,
} from '../../src/playground/local/local-cluster.ts';
import type { LocalBenchConfig } from './bench-config.ts';
import { ClusterTrace } from './cluster-trace.ts';
import { type EtcdAccess, openEtcdAccess } from './etcd-access.ts';
import { type DesiredMembers, waitForDesiredMemberList } from './member-list.ts';

export type QuorateCluster = {
  readonly local: LocalCluster;
  readonly trace: ClusterTrace;
  /** Receives all cluster events, but polls the agents only after `start` is called. */
  readonly watch: MemberStateTracker;
  readonly access: EtcdAccess;
  /** Waits until the member with ordinal `through` returns the desired member list. */
  readonly waitForMembers: (desired: DesiredMembers, through: number, signal: AbortSignal) => Promise<void>;
  /** Stops all processes and deletes their data. Calling this function twice is safe. */
  readonly close: () => Promise<void>;
};

/** Starts a new cluster of `size` members, without waiting for it to form. */
export async function startQuorateCluster(
  config: LocalBenchConfig,
  size: number,
  signal: AbortSignal,
  options: Pick<LocalClusterOptions, 'backOff'> = {},
): Promise<QuorateCluster> {
  const trace = new ClusterTrace();
  const watch = new MemberStateTracker();
  const access = openEtcdAccess();
  const local = await startLocalCluster(
    {
      ...options,
      folder: mkdtempSync(join(config.folder, STATE_DIRECTORY_PREFIX)),
      keep: false,
      name: 'bench',
      size,
      etcdVersion: config.etcdVersion,
      agentEntry: config.agentEntry,
      // The trace is built from the agents' logs.
      agentEnv: { QUORATE_LOG_LEVEL: 'info' },
      onEvent: (event) => {
        trace.recordEvent(event);
        watch.recordEvent(event);
      },
      onAgentLine: (ordinal, line) => trace.recordLine(ordinal, line),
    },
    { findEtcd: () => Promise.resolve(config.etcdPath), environment: config.environment },
    signal,
  );
  return {
    local,
    trace,
    watch,
    access,
    waitForMembers: (desired, through, limitedSignal) => {
      const watchChanges = (): ((waitSignal: AbortSignal) => Promise<void>) => {
        const seen = trace.calls;
        return (waitSignal) => trace.until(() => trace.calls > seen, waitSignal);
      };
      return waitForDesiredMemberList(
        access,
        local.template.names,
        desired,
        through,
        watchChanges,
        limitedSignal,
      );
    },
    close: async () => {
      watch.stop();
      await local.stop();
      await access.close();
    },
  };
}

/** The name prefix of the state directories of these clusters. */
export const STATE_DIRECTORY_PREFIX = 'product-';
