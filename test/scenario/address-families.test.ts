/** Runs the usual IPv4 life cycle with IPv6-only Pods, and with dual-stack Pods in either address order. */

import assert from 'node:assert/strict';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type TestContext, test } from 'node:test';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { type AddressBlock, podAddressOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { urlHostOf } from '../../src/runtime/ip-address.ts';
import { TLS_FILES } from '../../src/runtime/tls-material.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startWriter } from './support/acknowledged-writer.ts';
import { type Scenario, startCluster, temporaryFolder } from './support/cluster-fixture.ts';
import { assertInvariants } from './support/cluster-invariants.ts';
import { NO_NAMESPACES } from './support/linux-namespaces.ts';
import { startNameServer } from './support/name-server.ts';
import {
  HAS_POD_NETWORKS,
  inPodNetwork,
  NAME_SERVER_OF_PODS,
  POD_NETWORKS,
  type PodNetwork,
  runWithPodNetworks,
} from './support/pod-networks.ts';
import { idsByName, waitUntilHealthy } from './support/wait-until-healthy.ts';

const DAY_MS = 86_400_000;
const ALL = [0, 1, 2, 3];
/** The endpoints that the kubelet and Prometheus request. */
const PROBES = [':2382/livez', ':2382/readyz', ':2382/metrics', ':2381/livez', ':2381/readyz'];

if (!HAS_POD_NETWORKS) {
  test('the scenarios pass in IPv6 and dual-stack networks', { skip: NO_NAMESPACES }, (t) =>
    runWithPodNetworks(t, import.meta.filename),
  );
} else {
  for (const [index, [families, network]] of Object.entries(POD_NETWORKS).entries()) {
    const version = TRIED_ETCD_VERSIONS[index % TRIED_ETCD_VERSIONS.length] ?? '';
    test(`${families}: the cluster forms, scales up, loses a disk and scales down to one member (${version})`, async (t) => {
      const scenario = await startClusterIn(t, network, version);
      const formed = await waitUntilHealthy(scenario, 3);
      assert.ok(formed.every(({ peerUrls }) => peerUrls[0]?.startsWith('https://demo-')));
      const before = idsByName(formed);
      const writer = startWriter(scenario);
      await writer.waitForWrites(20);
      await assertProbesSucceed(network);
      scenario.local().scale(4);
      await waitUntilHealthy(scenario, 4);
      await scenario.local().wipeVolume(1);
      assert.notEqual(idsByName(await waitUntilHealthy(scenario, 4)).get('demo-1'), before.get('demo-1'));
      scenario.local().scale(1);
      await assertInvariants(scenario, {
        voters: 1,
        writers: [writer],
        calls: { add: 4, promote: 4, remove: 4 },
      });
    });
  }
}

/** Starts a three-member cluster whose members find each other through DNS and authenticate each other with TLS. */
async function startClusterIn(t: TestContext, network: PodNetwork, version: string): Promise<Scenario> {
  const dns = await startNameServer(t, { address: NAME_SERVER_OF_PODS, port: 53 });
  const options = inPodNetwork(t, network);
  const agentEnv = { ...options.agentEnv, ...dns.agentEnv, ...(await peerTls(t)) };
  const scenario = await startCluster(t, { ...options, size: 3, version, agentEnv });
  const addresses = ALL.map((ordinal) => [ordinal, addressesIn(network.published, ordinal)]);
  dns.publish(scenario, Object.fromEntries(addresses));
  return scenario;
}

/**
 * Returns the agent environment for peer TLS. etcd checks that a peer connects from an address of one of the DNS names
 * in its certificate (`checkCertSAN`).
 */
async function peerTls(t: TestContext): Promise<Readonly<Record<string, string>>> {
  const commonName = 'etcd-peer';
  const dnsNames = ALL.map((ordinal) => `demo-${ordinal}.demo-peer.default.svc.cluster.local`);
  const ca = await issueCa('etcd-ca', Date.now(), DAY_MS);
  const request = {
    commonName,
    dnsNames,
    ipAddresses: [],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  } as const;
  const { certificate, key } = await issueLeaf(ca, request, Date.now());
  const folder = temporaryFolder(t);
  for (const [file, text] of [
    [TLS_FILES.certificate, certificate],
    [TLS_FILES.key, key],
    [TLS_FILES.ca, ca.certificate],
  ] as const) {
    writeFileSync(join(folder, file), text);
  }
  return { QUORATE_PEER_SCHEME: 'https', QUORATE_TLS_PEER: folder, QUORATE_TLS_PEER_NAME: commonName };
}

function addressesIn(blocks: readonly AddressBlock[], ordinal: number): readonly string[] {
  return blocks.map((block) => podAddressOf(block, ordinal));
}

async function assertProbesSucceed(network: PodNetwork): Promise<void> {
  for (const address of addressesIn(network.blocks, 0)) {
    for (const probe of PROBES) {
      const { status } = await fetch(`http://${urlHostOf(address)}${probe}`);
      assert.equal(status, 200, `${address}${probe}`);
    }
  }
}
