/** Gives each member its own network namespace, as a Pod has: IPv6-only, or dual-stack in either order. */
import { chmodSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import {
  type AddressBlock,
  addressBlockOf,
} from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { type ScenarioOptions, temporaryFolder } from './cluster-fixture.ts';
import { writeResolvConf } from './dns-namespace.ts';
import { runInNamespaces } from './linux-namespaces.ts';

const VARIABLE = 'QUORATE_SCENARIO_POD_NETWORKS';

/** Whether this process runs in the namespace that contains the Pod networks. */
export const HAS_POD_NETWORKS: boolean = process.env[VARIABLE] !== undefined;

/** An address for a name server on port 53 that all Pods can reach. */
export const NAME_SERVER_OF_PODS = 'fd71:7:7:6::3';

/** Runs the tests of `file` again in a namespace that contains the Pod networks. Fails if any of them fails. */
export async function runWithPodNetworks(t: TestContext, file: string): Promise<void> {
  await runInNamespaces(t, file, {
    kinds: ['--net', '--mount'],
    setUp: readFileSync(join(import.meta.dirname, 'pod-networks.sh'), 'utf8'),
    arguments: [writeResolvConf(t, NAME_SERVER_OF_PODS)],
    environment: { [VARIABLE]: 'yes' },
  });
}

export type PodNetwork = {
  readonly name: 'six' | 'both';
  /** The prefixes of a Pod's addresses, starting with the primary address. */
  readonly blocks: readonly AddressBlock[];
  /** The prefixes of the addresses that the Service publishes. */
  readonly published: readonly AddressBlock[];
};

const IPV6_ONLY = blockOf('fd71:7:7:6');
const [IPV6, IPV4] = [blockOf('fd71:7:7:7'), blockOf('127.80.7')];

export const POD_NETWORKS = {
  'IPv6 only': { name: 'six', blocks: [IPV6_ONLY], published: [IPV6_ONLY] },
  'IPv6 first': { name: 'both', blocks: [IPV6, IPV4], published: [IPV6, IPV4] },
  'IPv4 first': { name: 'both', blocks: [IPV4, IPV6], published: [IPV4, IPV6] },
  'IPv4 first with an IPv6-only Service': { name: 'both', blocks: [IPV4, IPV6], published: [IPV6] },
} as const satisfies Readonly<Record<string, PodNetwork>>;

/** Returns the options that run each agent and etcd in the network of its Pod, with the environment of a Pod. */
export function inPodNetwork(t: TestContext, { name, blocks }: PodNetwork): Omit<ScenarioOptions, 'size'> {
  const [block] = blocks;
  return {
    ...(block === undefined ? {} : { block }),
    agentEntry: [join(import.meta.dirname, 'agent-in-pod-network.ts')],
    agentEnv: {
      POD_NETWORK: name,
      POD_BLOCKS: blocks.join(),
      QUORATE_LISTEN_ADDRESS: '0.0.0.0',
      QUORATE_HOST_TEMPLATE: '{fqdn}',
    },
    etcdPath: (installed) => {
      const path = join(temporaryFolder(t), 'etcd');
      // The only argument of etcd is --config-file=…/run/ORDINAL/etcd.yaml.
      writeFileSync(
        path,
        `#!/bin/sh\nordinal=$(basename "$(dirname "\${1#*=}")")\nexec nsenter --net="/run/netns/${name}-$ordinal" '${installed}' "$@"\n`,
      );
      chmodSync(path, 0o755);
      return path;
    },
  };
}

function blockOf(text: string): AddressBlock {
  const block = addressBlockOf(text);
  if (block === undefined) {
    throw new Error(`${text} is not an address block`);
  }
  return block;
}
