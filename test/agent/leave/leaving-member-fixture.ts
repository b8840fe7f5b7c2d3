import type { TestContext } from 'node:test';
import { createMembershipCalls } from '../../../src/agent/act/membership-calls.ts';
import { createAgentMetrics } from '../../../src/agent/agent-metrics.ts';
import { RULES } from '../../../src/agent/decide/decision-functions.ts';
import type { KubernetesClient } from '../../../src/agent/kubernetes/kubernetes-client-interface.ts';
import { type LeaveDeps, runPreStopHook } from '../../../src/agent/leave/run-prestop-hook.ts';
import { createAddressBook } from '../../../src/agent/observe/host-name-resolver.ts';
import { LocalEtcdProbe } from '../../../src/agent/observe/local-etcd-probe.ts';
import { clientUrlOf, hostOf, peerUrlOf } from '../../../src/model/member-names-and-urls.ts';
import { captureLog } from '../../support/captured-log.ts';
import { aFakeClusterApi } from '../../support/fake-cluster-api.ts';
import { aFakeEtcd } from '../../support/fake-etcd.ts';
import { aFakeGate } from '../../support/fake-gate.ts';
import { aFakeResolver } from '../../support/fake-resolver.ts';
import { aFakeVolume } from '../../support/fake-volume-store.ts';
import { aManualClock } from '../../support/manual-clock.ts';
import { aSelf, CLUSTER, memberId, NAMES } from '../../support/member-view-fixture.ts';

/** Ten observations take half of this period, which is longer than any test has to wait. */
export const GRACE_MS = 20_000;
/** How far each observation advances the test clock, so that timeouts take no real time. */
export const OBSERVATION_MS = 1_000;

/** Ordinal 2 of three voters led by ordinal 0. The cluster is scaled to 2, and this member's Pod is being deleted. */
export function createLeavingMember(
  t: TestContext,
  graceMs = GRACE_MS,
  fields: { readonly isVolumeFull?: boolean; readonly votersTotal?: number } = {},
) {
  const recorded: string[] = [];
  const volume = aFakeVolume();
  volume.putData(CLUSTER, memberId(2));
  const clock = aManualClock();
  const cluster = aFakeClusterApi();
  cluster.scale(2);
  cluster.putPod('demo-2', 'pod-2', '127.80.0.12');
  cluster.deletePod('pod-2');
  const etcd = aFakeEtcd(fields.votersTotal ?? 3, {
    clientUrl: (ordinal) => clientUrlOf(NAMES, ordinal),
    peerUrl: (ordinal) => peerUrlOf(NAMES, ordinal),
  });
  const log = captureLog();
  const resolver = aFakeResolver(
    Object.fromEntries([0, 1, 2, 3].map((ordinal) => [hostOf(NAMES, ordinal), [`127.80.0.1${ordinal}`]])),
  );
  const api: KubernetesClient = {
    ...cluster.api,
    readStatefulSet: (signal) => {
      clock.advance(OBSERVATION_MS);
      return cluster.api.readStatefulSet(signal);
    },
  };
  const deps: LeaveDeps = {
    rules: RULES,
    self: aSelf({ ordinal: 2, podUid: 'pod-2' }),
    names: NAMES,
    ordinal: 2,
    clock,
    logger: log.logger,
    api,
    members: etcd.members,
    maintenance: etcd.maintenance,
    peers: etcd.peers,
    addresses: createAddressBook(resolver, { host: '', address: '' }, t.signal),
    membershipCalls: createMembershipCalls(log.logger, createAgentMetrics(), clock),
    etcd: new LocalEtcdProbe({
      gate: aFakeGate(),
      maintenance: etcd.maintenance,
      boot: { read: async () => ({ kind: 'silent' }) },
      clock,
      clientUrl: etcd.clientUrl(2),
      takenPort: async () => undefined,
    }),
    graceMs,
    volume: volume.store,
    recordRemoval: async (memberId) => {
      if (fields.isVolumeFull === true) {
        throw new Error('ENOSPC');
      }
      recorded.push(memberId);
    },
  };
  const changes = (): readonly string[] => etcd.calls.filter((call) => /^(remove|move-leader) /.test(call));
  return {
    deps,
    etcd,
    cluster,
    log,
    clock,
    changes,
    noted: recorded,
    go: (signal = t.signal) => runPreStopHook(deps, signal),
  };
}
