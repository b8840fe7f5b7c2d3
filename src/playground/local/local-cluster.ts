/**
 * A complete etcd cluster on one machine. Real agent and etcd processes are started and restarted as a kubelet would do
 * it, and use fakes of the Kubernetes services.
 *
 *                     ┌──────────────── this process ────────────────┐
 *     quorate … ────▶ │ control server      fake API ◀────── agents  │
 *                     │       └───▶ API state ◀──┘ └──▶ DNS ◀─ agents│
 *                     │ StatefulSet ───┘ │                           │
 *                     │  controller      └──▶ kubelet ──▶ agent + etcd, for each Pod
 *                     └──────────────────────────────────────────────┘
 */

import { randomUUID } from 'node:crypto';
import { createHttpClient, type HttpClient } from '../../runtime/http-client.ts';
import { type AgentStatusResult, fetchLocalAgentStatus, type LongPoll } from './agent-client.ts';
import type { AgentLine } from './agent-log.ts';
import { type ClusterActions, clusterActions } from './cluster-actions.ts';
import { type ClusterEvents, type LocalClusterEvent, publishEvents } from './cluster-event.ts';
import { podAddressOf } from './cluster-paths-and-addresses.ts';
import { type ClusterSnapshot, takeSnapshot } from './cluster-snapshot.ts';
import type { LocalPodTemplate } from './container-command-lines.ts';
import { handleControlRequest, startControlServer } from './control-server.ts';
import type { DnsFault } from './dns-answer.ts';
import type { ApiFault } from './fake-api-server.ts';
import { desiredSizeOf } from './fake-api-state.ts';
import { Kubelet } from './kubelet.ts';
import { MemberCountReconciler } from './member-count-reconciler.ts';
import { type OpenedCluster, type OpenOptions, prepareClusterStartup } from './prepare-cluster-startup.ts';
import { type BackOffRule, KUBELET_BACK_OFF } from './restart-backoff.ts';
import { type RestoreDataDeps, restoreLocalCluster } from './restore-local-cluster.ts';
import { checkEtcdVersion, removeState, saveClusterFile } from './state-directory.ts';
import { runStatefulSetController } from './stateful-set-controller.ts';

export type LocalClusterOptions = OpenOptions & {
  /** Whether to keep the state when the cluster is stopped. The state of a pre-existing cluster is always kept. */
  readonly keep: boolean;
  /** See `PodTemplate`. */
  readonly agentEntry: readonly string[];
  readonly agentEnv?: Readonly<Record<string, string>>;
  readonly etcdOptions?: Readonly<Record<string, unknown>>;
  /** The terminationGracePeriodSeconds of the Pods. Defaults to the Kubernetes default. */
  readonly graceSeconds?: number;
  /** Defaults to the kubelet's restart backoff. */
  readonly backOff?: BackOffRule;
  /** This callback and `onAgentLine` must not throw. */
  readonly onEvent?: (event: LocalClusterEvent) => void;
  readonly onAgentLine?: (ordinal: number, line: AgentLine) => void;
};

type LocalClusterDeps = {
  /** Returns the path of the etcd binary for a version such as `3.6.16`. Rejects if there is no such binary. */
  readonly findEtcd: (version: string, signal: AbortSignal) => Promise<string>;
  /** The environment that child processes inherit, such as PATH. */
  readonly environment: Readonly<Record<string, string | undefined>>;
};

export type LocalCluster = ClusterActions & {
  /** The settings that all Pods share: names, addresses, paths and versions. */
  readonly template: LocalPodTemplate;
  /** Returns the current desired size. */
  readonly replicas: () => number;
  readonly snapshot: () => Promise<ClusterSnapshot>;
  /** Fetches the status of one agent. With `longPoll`, waits until the status changes. */
  readonly agentStatus: (
    ordinal: number,
    signal: AbortSignal,
    longPoll?: LongPoll,
  ) => Promise<AgentStatusResult>;
  /**
   * Sets the etcd version for new Pods, and for the next time the cluster is opened. This does not check whether etcd
   * supports the upgrade or downgrade.
   * @throws LocalClusterError `ETCD_UNSUPPORTED`, `STATE_UNWRITABLE`; any error of `findEtcd`
   */
  readonly setEtcdVersion: (version: string, signal: AbortSignal) => Promise<void>;
  readonly setApiFault: (fault: ApiFault) => void;
  readonly setDnsFault: (fault: DnsFault) => void;
  /** Calls `listener`, which must not throw, for each future event. Returns a function that unsubscribes. */
  readonly onEvent: (listener: (event: LocalClusterEvent) => void) => () => void;
  /** Stops all processes, releases all addresses and, unless `keep` is set, removes the state. Safe to call twice. */
  readonly stop: () => Promise<void>;
  /** Resolves when the cluster has stopped, regardless of what stopped it. */
  readonly stopped: Promise<void>;
};

/** A local cluster that this process supervises, which also supports restores. */
export type SupervisedCluster = LocalCluster & {
  /** See `restoreData`. */
  readonly restoreData: (deps: RestoreDataDeps, signal: AbortSignal) => Promise<void>;
};

/** The default terminationGracePeriodSeconds of a Pod (core/v1, Kubernetes 1.34). */
const GRACE_SECONDS_DEFAULT = 30;

/**
 * Starts the cluster in a state directory, and creates the cluster if necessary. Resolves as soon as the processes are
 * being started. The agent statuses show the progress of the members.
 * @throws LocalClusterError the errors of `prepareClusterStartup` and `startControlServer`; any error of `findEtcd`. Nothing is
 * left running after an error.
 */
export async function startLocalCluster(
  options: LocalClusterOptions,
  deps: LocalClusterDeps,
  signal: AbortSignal,
): Promise<SupervisedCluster> {
  const opened = new AsyncDisposableStack();
  try {
    const parts = await assemble(options, deps, signal, opened);
    const cluster = createFacade(parts, deps, opened);
    const control = await startControlServer(parts.template.paths.controlSocket, (request) =>
      handleControlRequest(cluster, request),
    );
    opened.defer(() => control.close());
    await parts.sizes.start(parts.base.isNew);
    parts.kubelet.start();
    const controller = runStatefulSetController(parts.base.store, {
      newUid: randomUUID,
      now: Date.now,
      graceSeconds: parts.template.graceSeconds,
      onError: parts.events.emitError,
    });
    opened.defer(() => controller.stop());
    return cluster;
  } catch (error) {
    await opened.disposeAsync();
    throw error;
  }
}

/** The components of a running cluster. They are all idle until the kubelet is started. */
type Parts = {
  readonly base: OpenedCluster;
  readonly template: LocalPodTemplate;
  readonly http: HttpClient;
  readonly events: ClusterEvents;
  readonly kubelet: Kubelet;
  readonly sizes: MemberCountReconciler;
};

async function assemble(
  options: LocalClusterOptions,
  deps: LocalClusterDeps,
  signal: AbortSignal,
  opened: AsyncDisposableStack,
): Promise<Parts> {
  const base = await prepareClusterStartup(options, signal);
  opened.defer(() => (options.keep || !base.isNew ? undefined : removeState(base.paths)));
  opened.defer(() => base.close());

  const etcdPath = await deps.findEtcd(base.file.etcdVersion, signal);
  const template = templateOf(base, options, deps, etcdPath);
  const http = createHttpClient();
  opened.defer(() => http.close());
  const events = publishEvents(base.store, options.onEvent);
  if (base.orphansEnded > 0) {
    events.emit({ kind: 'orphans-ended', count: base.orphansEnded });
  }

  const kubelet = new Kubelet(base.store, template, {
    backOff: options.backOff ?? KUBELET_BACK_OFF,
    http,
    onAgentLine: options.onAgentLine ?? (() => undefined),
    onEvent: events.emit,
    onVolumeEmptied: (ordinal) => events.emit({ kind: 'volume-emptied', ordinal }),
    onError: events.emitError,
  });
  opened.defer(() => kubelet.stop());
  const sizes = new MemberCountReconciler({
    ...base,
    fetchAgentStatus: (ordinal, asked) =>
      fetchLocalAgentStatus(http, podAddressOf(template.block, ordinal), asked),
    onError: events.emitError,
  });
  opened.defer(() => sizes.stop());

  return { base, template, http, events, kubelet, sizes };
}

function templateOf(
  base: OpenedCluster,
  options: LocalClusterOptions,
  deps: LocalClusterDeps,
  etcdPath: string,
): LocalPodTemplate {
  return {
    names: base.services.names,
    clusterUid: base.store.read().statefulSet.uid,
    block: base.file.block,
    paths: base.paths,
    etcdVersion: base.file.etcdVersion,
    etcdPath,
    agentEntry: options.agentEntry,
    agentEnv: options.agentEnv ?? {},
    etcdOptions: options.etcdOptions ?? {},
    apiUrl: base.services.api.url,
    graceSeconds: options.graceSeconds ?? GRACE_SECONDS_DEFAULT,
    supervisorMark: base.supervisorMark,
    environment: deps.environment,
  };
}

function createFacade(parts: Parts, deps: LocalClusterDeps, opened: AsyncDisposableStack): SupervisedCluster {
  const { base, template, http, events, kubelet, sizes } = parts;
  const { store, services } = base;
  const stopping = new AbortController();
  const stopped = Promise.withResolvers<void>();

  return {
    ...clusterActions(store, kubelet, stopping.signal),
    get template() {
      return kubelet.template;
    },
    replicas: () => desiredSizeOf(store.read()),
    snapshot: () =>
      takeSnapshot(
        store.read(),
        {
          ...kubelet.template,
          held: sizes.held,
          containerOf: (pod, name) => kubelet.containerOf(pod, name)?.view(),
        },
        http,
        stopping.signal,
      ),
    agentStatus: (ordinal, signal, longPoll) =>
      fetchLocalAgentStatus(http, podAddressOf(template.block, ordinal), signal, longPoll),
    setEtcdVersion: async (etcdVersion, signal) => {
      checkEtcdVersion(etcdVersion);
      const etcdPath = await deps.findEtcd(etcdVersion, signal);
      saveClusterFile(base.paths, { ...base.file, etcdVersion });
      kubelet.template = { ...kubelet.template, etcdVersion, etcdPath };
    },
    restoreData: (how, signal) => restoreLocalCluster(template.paths.folder, how, signal),
    setApiFault: (fault) => services.api.setFault(fault),
    setDnsFault: (fault) => services.dns.setFault(fault),
    onEvent: events.subscribe,
    stopped: stopped.promise,
    stop: () => {
      if (!stopping.signal.aborted) {
        stopping.abort();
        opened.disposeAsync().then(stopped.resolve, stopped.reject);
      }
      return stopped.promise;
    },
  };
}
