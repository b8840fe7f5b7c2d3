/** The services that Kubernetes provides to Pods, the API and DNS, served at the cluster's own address. */
import type { ClusterNames } from '../../model/member-names-and-urls.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { checkMemberPorts } from './allocate-address-block.ts';
import { type AddressBlock, namesOf, PORTS, serviceAddressOf } from './cluster-paths-and-addresses.ts';
import type { DnsFault } from './dns-answer.ts';
import { type DnsServer, startDnsServer } from './dns-server.ts';
import type { PodRecord } from './dns-zone.ts';
import type { ApiFault } from './fake-api-fault-injection.ts';
import { type FakeApiServer, startFakeApiServer } from './fake-api-server.ts';
import type { ApiStore } from './fake-api-state-store.ts';
import { addressInUse } from './listen-on.ts';

export type ClusterServices = {
  readonly names: ClusterNames;
  readonly api: FakeApiServer;
  readonly dns: DnsServer;
  readonly close: () => Promise<void>;
};

/** Faults that are active from startup. */
export type InitialFaults = { readonly apiFault?: ApiFault; readonly dnsFault?: DnsFault };

/**
 * Starts the API server and the DNS server in `block`, and checks that all member ports in the block are free.
 * @throws LocalClusterError `ADDRESS_IN_USE`, in which case both servers are stopped
 */
export async function startClusterServices(
  store: ApiStore,
  block: AddressBlock,
  faults: InitialFaults,
): Promise<ClusterServices> {
  await using opened = new AsyncDisposableStack();
  const address = serviceAddressOf(block);
  const { namespace, statefulSet } = store.read();
  const names = namesOf(statefulSet.name, namespace, block);
  const api = await startFakeApiServer({
    store,
    address,
    port: PORTS.api,
    ...(faults.apiFault === undefined ? {} : { fault: faults.apiFault }),
  });
  opened.defer(() => api.close());
  const dns = await startDns(store, names, address);
  opened.defer(() => dns.close());
  if (faults.dnsFault !== undefined) {
    dns.setFault(faults.dnsFault);
  }
  await checkMemberPorts(block);
  const running = opened.move();
  return { names, api, dns, close: () => running.disposeAsync() };
}

/** The named ports of the headless Service, as in the manifests. */
const SERVICE_PORTS = [
  { name: 'peer', port: PORTS.peer },
  { name: 'client', port: PORTS.client },
] as const;

async function startDns(store: ApiStore, names: ClusterNames, address: string): Promise<DnsServer> {
  try {
    return await startDnsServer({
      records: () => podRecords(store, names),
      domain: names.clusterDomain,
      address,
      port: PORTS.dns,
      ports: SERVICE_PORTS,
    });
  } catch (error) {
    throw addressInUse(`${urlHostOf(address)}:${PORTS.dns}`, error);
  }
}

/** Returns a record for each Pod that has an address, because the Service publishes not-ready addresses. */
function podRecords(store: ApiStore, names: ClusterNames): readonly PodRecord[] {
  const { service, namespace } = names;
  return store
    .read()
    .pods.flatMap((pod) =>
      pod.podIp === null ? [] : [{ name: pod.name, address: pod.podIp, service, namespace }],
    );
}
