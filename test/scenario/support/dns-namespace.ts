/**
 * Runs tests in a mount namespace whose /etc/resolv.conf points to a test name server, so that agents and etcd reach
 * their peers by DNS name, as on Kubernetes.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';
import { AGENT_ENTRY } from '../../support/run-program.ts';
import { type ScenarioOptions, temporaryFolder } from './cluster-fixture.ts';
import { runInNamespaces } from './linux-namespaces.ts';

const VARIABLE = 'QUORATE_SCENARIO_NAME_SERVER';

/** The address on which the name server must listen, on port 53. Undefined outside the namespace. */
export const NAME_SERVER_ADDRESS: string | undefined = process.env[VARIABLE];

/** Runs the tests of `file` again in a new mount namespace. Fails if any of them fails. */
export async function runInDnsNamespace(t: TestContext, file: string): Promise<void> {
  await using addresses = await claimLoopbackAddresses();
  const address = addresses.of(9);
  await runInNamespaces(t, file, {
    kinds: ['--mount'],
    setUp: 'mount --bind "$1" /etc/resolv.conf',
    arguments: [writeResolvConf(t, address)],
    environment: { [VARIABLE]: address },
  });
}

/** Writes a temporary resolv.conf with `address` as the only name server, and returns its path. */
export function writeResolvConf(t: TestContext, address: string): string {
  const path = join(temporaryFolder(t), 'resolv.conf');
  writeFileSync(path, `nameserver ${address}\noptions timeout:1 attempts:2\n`);
  return path;
}

/** Returns options that give one Pod its own name server on port 53 of `address`, like the DNS cache of a node. */
export function withOwnNameServer(
  t: TestContext,
  ordinal: number,
  address: string,
): Pick<ScenarioOptions, 'agentEntry' | 'etcdPath'> {
  const preload = `if (process.env.QUORATE_POD_NAME.endsWith('-${ordinal}')) process.env.QUORATE_DNS_SERVERS = '${address}:53';`;
  const mount = `mount --bind ${writeResolvConf(t, address)} /etc/resolv.conf && exec "$0" "$@"`;
  return {
    agentEntry: [`--import=data:text/javascript,${preload}`, AGENT_ENTRY],
    etcdPath: (installed) => {
      const path = join(temporaryFolder(t), 'etcd');
      // The only argument of etcd is --config-file=…/run/ORDINAL/etcd.yaml.
      const own = `case $1 in */${ordinal}/etcd.yaml) exec unshare --mount sh -c '${mount}' '${installed}' "$@" ;; esac`;
      writeFileSync(path, `#!/bin/sh\n${own}\nexec '${installed}' "$@"\n`, { mode: 0o755 });
      return path;
    },
  };
}
