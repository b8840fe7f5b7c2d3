/** What the operator remembers about each cluster between reconciles. A new leader starts without any of it. */

import type { EventRecorder } from '../../../adapters/controller-runtime/events/event-recorder.ts';
import type {
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../../../adapters/kube/object-client-interface.ts';
import type { Clock } from '../../../runtime/clock.ts';
import type { HttpClient } from '../../../runtime/http-client.ts';
import { AuthReconciler, type OpenAuthClient } from '../../auth/auth-reconciler.ts';
import { ConnectionReconciler } from '../../connection/connection-reconciler.ts';
import { AppliedObjects } from '../../objects/applied-objects.ts';
import { LastingError } from '../../objects/lasting-error.ts';
import type { Issuer } from '../../tls/certificate-reconcile-types.ts';
import { CertificateReconciler } from '../../tls/certificate-reconciler.ts';
import { OperatorClientCertificates } from '../../tls/operator-client-certificates.ts';
import { AgentStatusPoller } from '../observe/agent-status-poller.ts';
import { splitKey } from '../observe/kubernetes-object-caches.ts';
import { Warnings } from '../observe/read-warning-events.ts';
import { UncachedWrites } from '../observe/track-uncached-writes.ts';
import type { UpgradeTurns } from './upgrade-turns.ts';

export type ClusterStateDeps = {
  readonly api: ObjectReader & ObjectWriter & RecordClient;
  /** The client for requests to agents. */
  readonly http: HttpClient;
  /** Creates the clients for agents that use TLS. Only tests replace it. */
  readonly openSecureHttp?: () => HttpClient;
  readonly agentPort: number;
  readonly agentTlsPort: number;
  readonly issuer: Issuer;
  /** Connects to a cluster's etcd. */
  readonly openAuthClient: OpenAuthClient;
  readonly clock: Clock;
  readonly random: () => number;
  readonly events: Pick<EventRecorder, 'record'>;
  readonly upgrades: Pick<UpgradeTurns, 'forget'>;
  readonly metrics: { forgetCluster(namespace: string, cluster: string): void };
  /** Requests a reconcile of the cluster with this key. */
  readonly onChange: (cluster: string) => void;
};

/** The state of the cluster with one UID. A cluster that is re-created under the same name gets a new state. */
export type ClusterState = {
  readonly uid: string;
  readonly agents: AgentStatusPoller;
  readonly applied: AppliedObjects;
  readonly error: LastingError;
  readonly uncachedWrites: UncachedWrites;
  readonly warnings: Warnings;
  readonly identities: OperatorClientCertificates;
  readonly certificates: CertificateReconciler;
  readonly auth: AuthReconciler;
  readonly connections: ConnectionReconciler;
};

/** The states of all clusters, by `namespace/name`. */
export class ClusterStates {
  readonly #deps: ClusterStateDeps;
  readonly #signal: AbortSignal;
  readonly #states = new Map<string, ClusterState>();

  /** All requests to agents are canceled when `signal` aborts. */
  constructor(deps: ClusterStateDeps, signal: AbortSignal) {
    this.#deps = deps;
    this.#signal = signal;
  }

  /** Returns the state that the last reconcile of `key` used. */
  get(key: string): ClusterState | undefined {
    return this.#states.get(key);
  }

  /** Returns the state of a cluster, after disposing of the state of an earlier cluster with the same name. */
  ensure(key: string, uid: string): ClusterState {
    const known = this.#states.get(key);
    if (known?.uid === uid) {
      return known;
    }
    if (known !== undefined) {
      this.dispose(key);
    }
    const state = createState(this.#deps, key, uid, this.#signal);
    this.#states.set(key, state);
    return state;
  }

  /** Releases everything that a deleted cluster holds. Even a cluster without a state can have inherited an upgrade turn. */
  dispose(key: string): void {
    const state = this.#states.get(key);
    this.#states.delete(key);
    state?.agents.follow([]);
    state?.identities.close();

    const [namespace = '', name] = splitKey(key);
    this.#deps.upgrades.forget(key);
    this.#deps.metrics.forgetCluster(namespace, name);
  }
}

function createState(deps: ClusterStateDeps, key: string, uid: string, signal: AbortSignal): ClusterState {
  const { api, clock, events, issuer, random } = deps;
  const nowMs = (): number => Date.parse(clock.timestamp());
  const common = { secrets: api, nowMs };
  const identities = new OperatorClientCertificates({ ...common, issuer, openHttp: deps.openSecureHttp });
  const secureHttp = (): HttpClient | undefined => identities.http();
  return {
    uid,
    agents: new AgentStatusPoller({ ...deps, secureHttp, onChange: () => deps.onChange(key) }, signal),
    applied: new AppliedObjects({ reader: api, writer: api, events }),
    error: new LastingError(clock),
    uncachedWrites: new UncachedWrites(),
    warnings: new Warnings(api, clock),
    identities,
    certificates: new CertificateReconciler({ ...common, writer: api, issuer, random }),
    auth: new AuthReconciler({ ...common, open: deps.openAuthClient }),
    connections: new ConnectionReconciler(common),
  };
}
