import { dnsPacketResolver } from '../../../src/adapters/dns/dns-packet-resolver.ts';
import { startDnsServer } from '../../../src/playground/local/dns-server.ts';
import { PUBLISHED, resolverContract } from '../../contract/resolver-contract.ts';

/** Responses can be slow on a loaded machine. */
const LONG_TIMEOUTS = { tryTimeoutMs: 5000, triesMax: 2, totalTimeoutMs: 10_000 };
const SHORT_TIMEOUTS = { tryTimeoutMs: 30, triesMax: 2, totalTimeoutMs: 1000 };

resolverContract('dnsPacketResolver with the local DNS server', async (t) => {
  const server = await startDnsServer({
    records: () => PUBLISHED.map((pod) => ({ ...pod, service: 'demo-peer', namespace: 'default' })),
    domain: 'cluster.local',
    address: '127.0.0.1',
    port: 0,
    ports: [
      { name: 'peer', port: 2380 },
      { name: 'client', port: 2379 },
    ],
  });
  t.after(() => server.close());
  const deps = { servers: [server], nowMs: () => performance.now() };
  return {
    resolver: dnsPacketResolver({ ...deps, limits: LONG_TIMEOUTS }),
    impatient: dnsPacketResolver({ ...deps, limits: SHORT_TIMEOUTS }),
    failServers: () => server.setFault({ kind: 'servfail' }),
    silenceServers: () => server.setFault({ kind: 'silent' }),
  };
});
