/** Runs the demo on a machine that has no IPv4 address, not even 127.0.0.1. */
import assert from 'node:assert/strict';
import { networkInterfaces } from 'node:os';
import { test } from 'node:test';
import { BUNDLE, runProgram } from '../support/run-program.ts';
import { NO_NAMESPACES, runInNamespaces } from './support/linux-namespaces.ts';

const VARIABLE = 'QUORATE_SCENARIO_SIX_ALONE';
/** The setup that the playground's documentation describes. */
const SET_UP = `ip link set lo up
ip address delete 127.0.0.1/8 dev lo
ip -6 route add local fd71:7:7:7::/64 dev lo
sysctl -qw net.ipv6.ip_nonlocal_bind=1`;

if (process.env[VARIABLE] === undefined) {
  test('the demo passes on a machine without IPv4', { skip: NO_NAMESPACES }, (t) =>
    runInNamespaces(t, import.meta.filename, {
      kinds: ['--net'],
      setUp: SET_UP,
      arguments: [],
      environment: { [VARIABLE]: 'yes' },
    }),
  );
} else {
  test('the demo over IPv6 loses a disk, scales down to one member and passes all checks', async () => {
    const addresses = Object.values(networkInterfaces()).flat();
    assert.ok(addresses.every((each) => each?.family === 'IPv6'));
    const steps = ['--steps', 'form,wipe:1,scale:1', '--no-settle'];
    const { code, stdout } = await runProgram(BUNDLE, ['demo', '--network', 'fd71:7:7:7', ...steps]);
    assert.equal(code, 0, stdout);
    assert.match(stdout, /^All checks passed\.$/m);
  });
}
