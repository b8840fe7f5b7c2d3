/** Records the API requests that the operator makes at startup and while it reconciles a cluster. */

import { setImmediate } from 'node:timers/promises';
import {
  createEventRecorder,
  type EventRecorder,
} from '../../src/adapters/controller-runtime/events/event-recorder.ts';
import { createHttpObjectClient } from '../../src/adapters/kube/http-object-client.ts';
import { lazyIssuer } from '../../src/adapters/pki/lazy-issuer.ts';
import { type ClusterControllerDeps, reconcileCluster } from '../../src/operator/cluster/controller.ts';
import { createObjectCaches } from '../../src/operator/cluster/observe/kubernetes-object-caches.ts';
import { UncachedWrites } from '../../src/operator/cluster/observe/track-uncached-writes.ts';
import { ClusterStates } from '../../src/operator/cluster/reconcile/cluster-state.ts';
import { UpgradeTurns } from '../../src/operator/cluster/reconcile/upgrade-turns.ts';
import { CronSpread } from '../../src/operator/objects/cron-spread.ts';
import { createOperatorMetrics } from '../../src/operator/operator-metrics.ts';
import type { Issuer } from '../../src/operator/tls/certificate-reconcile-types.ts';
import { CLUSTER_LABEL } from '../../src/resources/labels.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { VOLUMES_TO_DELETE_ANNOTATION } from '../../src/resources/volumes-to-delete-annotation.ts';
import type { HttpClient } from '../../src/runtime/http-client.ts';
import { someSettings } from '../resources/resolved-spec-fixture.ts';
import { anAgentStatus } from '../support/agent-status-fixture.ts';
import { captureLog } from '../support/captured-log.ts';
import { aManualClock } from '../support/manual-clock.ts';
import { aRow } from '../support/observed-objects-fixture.ts';
import {
  aRecordingTransport,
  type RecordedRequest,
  type RequestOutcome,
} from '../support/recording-transport.ts';
import { type ClusterObjectSet, viewsOf } from './cluster-objects-fixture.ts';

const NOW_MS = Date.parse('2026-01-02T03:14:05Z');
const CLUSTER_DOMAIN = 'cluster.local';
const RECONCILES = 3;
/** Short enough that agent reports stay fresh. */
const RECONCILE_MS = 1_000;
const metrics = createOperatorMetrics(() => 0);

/** Signing takes milliseconds, and these tests do not inspect certificates, so one certificate is reused. */
const ca = await lazyIssuer.ca('etcd-ca', NOW_MS, 86_400_000);
const issuer: Issuer = { ca: async () => ca, leaf: async () => ca };

/** etcd is unreachable here. The tests in `auth` cover its users. */
const refuseConnection = (): Promise<never> => Promise.reject(new Error('connection refused'));

/** Fake agents of a healthy cluster of three, without TLS. */
function agentsOf({ name, namespace }: ClusterObjectSet): HttpClient {
  return {
    send: async ({ url }) => {
      const ordinal = Number(/10\.0\.0\.(\d)/.exec(url)?.[1]);
      const status = { ...anAgentStatus({ ordinal }), members: [aRow(0), aRow(1), aRow(2)] };
      const body = JSON.stringify(status)
        .replaceAll('demo-', `${name}-`)
        .replaceAll('.default.', `.${namespace}.`);
      return { kind: 'answered', status: 200, header: () => '', body };
    },
    close: async () => {},
  };
}

/** The metadata of every object that the fake API server returns. */
export const metadataIn = ({ name, cluster }: ClusterObjectSet) => ({
  labels: { [CLUSTER_LABEL]: name, 'app.kubernetes.io/managed-by': 'quorate' },
  ownerReferences: [
    { apiVersion: 'etcd.etcd.io/v1alpha1', kind: 'EtcdCluster', name, uid: cluster.metadata.uid },
  ],
  annotations: { [VOLUMES_TO_DELETE_ANNOTATION]: '3' },
});

/** Returns the requests of a few reconciles of `world`, while another namespace has a cluster of the same name. */
export async function requestsOf(
  world: ClusterObjectSet,
  other: ClusterObjectSet,
  fates: readonly RequestOutcome[],
): Promise<readonly RecordedRequest[]> {
  const asked: RecordedRequest[] = [];
  const key = `${world.namespace}/${world.name}`;
  const metadata = metadataIn(world);
  const api = createHttpObjectClient({
    transport: aRecordingTransport(fates, metadata, asked),
    fieldManager: 'quorate',
  });
  const done = createHttpObjectClient({
    transport: aRecordingTransport(['done'], metadata, asked),
    fieldManager: 'quorate',
  });
  const clock = aManualClock(NOW_MS);
  const stop = new AbortController();
  const source = { component: 'quorate-operator', instance: 'operator-1' };
  const events = createEventRecorder({ events: done, source, clock, random: () => 0.5 });
  const deps = depsOf(world, other, api, events, clock, stop.signal);
  for (let reconcile = 0; reconcile < RECONCILES; reconcile++) {
    await reconcileCluster(deps, key, stop.signal);
    await events.run(AbortSignal.abort());
    // The operator may forget its own writes at any time, and then records the same Events again.
    Object.assign(deps.states.get(key) ?? {}, { uncachedWrites: new UncachedWrites() });
    clock.advance(RECONCILE_MS);
  }
  stop.abort();
  return asked;
}

/** Returns the list and watch requests of a newly started operator. */
export async function startupRequests(): Promise<readonly RecordedRequest[]> {
  const asked: RecordedRequest[] = [];
  const transport = aRecordingTransport(['done'], {}, asked);
  const api = createHttpObjectClient({ transport, fieldManager: 'quorate' });
  const stop = new AbortController();
  const options = {
    reader: api,
    writer: api,
    namespaces: undefined,
    clock: aManualClock(NOW_MS),
    random: () => 0.5,
    onChange: () => {},
    onNotification: () => {},
  };
  const ended = createObjectCaches(options).run(stop.signal);
  // All fakes respond immediately, so after one tick all lists are read and all watches are open.
  await setImmediate();
  stop.abort();
  await ended;
  return asked;
}

export function depsOf(
  world: ClusterObjectSet,
  other: ClusterObjectSet,
  api: ReturnType<typeof createHttpObjectClient>,
  events: EventRecorder,
  clock: ReturnType<typeof aManualClock>,
  signal: AbortSignal,
): ClusterControllerDeps {
  const settings = someSettings({ clusterDomain: CLUSTER_DOMAIN });
  const http = agentsOf(world);
  const upgrades = new UpgradeTurns(1, () => {});
  const states = new ClusterStates(
    {
      api,
      http,
      openSecureHttp: () => http,
      agentPort: PORTS.agent,
      agentTlsPort: PORTS.agentTls,
      issuer,
      openAuthClient: refuseConnection,
      clock,
      random: () => 0.5,
      events,
      upgrades,
      metrics,
      onChange: () => {},
    },
    signal,
  );
  return {
    views: viewsOf([{ ...other, name: world.name, namespace: `${world.namespace}-other` }, world]),
    states,
    clock,
    logger: captureLog().logger,
    settings,
    reader: api,
    writer: api,
    records: api,
    upgrades,
    defragSpread: new CronSpread(() => {}),
    secretsAccess: undefined,
    events,
    metrics,
  };
}
