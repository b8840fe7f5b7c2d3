/** A machine without a single IPv4 address, not even 127.0.0.1. */
import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { BUNDLE, runProgram } from '../support/run-program.ts';
import { NO_NAMESPACES, runInNamespaces } from './support/own-namespaces.ts';

const VARIABLE = 'QUORATE_SCENARIO_SIX_ALONE';
/** As docs/local-playground.md has it. */
const SET_UP = `ip link set lo up
ip address delete 127.0.0.1/8 dev lo
ip -6 route add local fd71:7:7:7::/64 dev lo
sysctl -qw net.ipv6.ip_nonlocal_bind=1`;

if (process.env[VARIABLE] === undefined) {
  test('where there is no IPv4', { skip: NO_NAMESPACES }, (t) =>
    runInNamespaces(t, import.meta.filename, {
      kinds: ['--net'],
      setUp: SET_UP,
      arguments: [],
      environment: { [VARIABLE]: 'yes' },
    }),
  );
} else {
  test('a tour over IPv6 loses a disk and shrinks to one, and everything holds', async () => {
    const addresses = Object.values(networkInterfaces()).flat();
    assert.ok(addresses.every((each) => each?.family === 'IPv6'));
    const steps = ['--steps', 'form,wipe:1,scale:1', '--no-settle'];
    const { code, stdout } = await runProgram(BUNDLE, ['demo', '--network', 'fd71:7:7:7', ...steps]);
    assert.equal(code, 0, stdout);
    assert.match(stdout, /^Everything held\.$/m);
  });
}
