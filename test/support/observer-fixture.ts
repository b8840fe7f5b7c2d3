import { RULES } from '../../src/agent/decide/decision-functions.ts';
import { Observer, type ObserverDeps } from '../../src/agent/observe/collect-observations.ts';
import { createAddressBook } from '../../src/agent/observe/host-name-resolver.ts';
import { LocalEtcdProbe } from '../../src/agent/observe/local-etcd-probe.ts';
import type { AgentHttp } from '../../src/agent/observe/peer-agent-http-client.ts';
import { clientUrlOf, dnsNameOf, memberNameOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { aFakeClusterApi } from './fake-cluster-api.ts';
import { aFakeEtcd } from './fake-etcd.ts';
import { aFakeGate } from './fake-gate.ts';
import { aFakeResolver } from './fake-resolver.ts';
import { NO_SOURCE } from './fake-source-api.ts';
import { aFakeVolume } from './fake-volume-store.ts';
import { aManualClock } from './manual-clock.ts';
import { aSelf, NAMES } from './member-view-fixture.ts';
import { noCertificates } from './no-certificates.ts';

const UNREACHABLE_AGENTS: AgentHttp = {
  status: async () => ({ kind: 'silent' }),
  links: async () => undefined,
  canReach: async () => false,
};

/** Returns the observer of the agent of `ordinal`, with fakes that satisfy the contracts of its real dependencies. */
export function anObservedAgent(ordinal: number, voters: number, fields: Partial<ObserverDeps> = {}) {
  const clock = aManualClock();
  const gate = aFakeGate();
  const volume = aFakeVolume();
  const cluster = aFakeClusterApi();
  const askedNames: string[] = [];
  const etcd = aFakeEtcd(voters, {
    memberName: (each) => memberNameOf(NAMES, each),
    clientUrl: (each) => clientUrlOf(NAMES, each),
    peerUrl: (each) => peerUrlOf(NAMES, each),
  });
  const published = Object.fromEntries(
    [0, 1, 2, 3, 4].map((each) => [dnsNameOf(NAMES, each), [`127.80.0.1${each}`]]),
  );
  const resolver = aFakeResolver(published, askedNames);
  const probe = new LocalEtcdProbe({
    gate,
    clock,
    maintenance: etcd.maintenance,
    boot: { read: async () => ({ kind: 'silent' }) },
    clientUrl: clientUrlOf(NAMES, ordinal),
    takenPort: async () => undefined,
  });
  cluster.putPod(`demo-${ordinal}`, `pod-${ordinal}`, `127.80.0.1${ordinal}`);
  const observer = new Observer({
    rules: RULES,
    clock,
    self: aSelf({ ordinal, podUid: `pod-${ordinal}` }),
    config: { clusterUid: undefined, formCommand: undefined },
    names: NAMES,
    ordinal,
    agentPort: 2382,
    channel: 'plain',
    agentTlsPort: 2383,
    podAddresses: [`127.80.0.1${ordinal}`],
    volume: volume.store,
    certificates: noCertificates(),
    etcd: probe,
    source: NO_SOURCE,
    api: cluster.api,
    members: etcd.members,
    maintenance: etcd.maintenance,
    peers: etcd.peers,
    addresses: createAddressBook(resolver, { host: '', address: '' }, new AbortController().signal),
    resolver,
    agents: UNREACHABLE_AGENTS,
    etcdPace: { read: async () => undefined },
    ...fields,
  });
  return { clock, gate, volume, cluster, etcd, probe, observer, askedNames };
}
