/**
 * Runs tests in a mount namespace whose /etc/resolv.conf points to a test name server, so that agents and etcd reach
 * their peers by DNS name, as on Kubernetes.
 */
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';
import { temporaryFolder } from './cluster-fixture.ts';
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
