/** Selects a proxy by the rules of kubectl (Go's `httpproxy`). Those of undici and Node lack CIDR ranges and loopback. */
import { BlockList, isIP } from 'node:net';
import { withoutBrackets } from '../runtime/ip-address.ts';

type Environment = Readonly<Record<string, string | undefined>>;

const LOOPBACK_RANGES = ['127.0.0.0/8', '::1/128'];

/** Returns the URL of the proxy for `server`, or undefined for a direct connection. */
export function proxyFromEnvironment(server: URL, environment: Environment): string | undefined {
  const variable = (name: string): string => environment[name] || environment[name.toLowerCase()] || '';
  const isSecure = server.protocol === 'https:';
  const proxy = variable(isSecure ? 'HTTPS_PROXY' : 'HTTP_PROXY');
  const host = withoutBrackets(server.hostname);
  const port = server.port || (isSecure ? '443' : '80');
  const exceptions = [...LOOPBACK_RANGES, ...variable('NO_PROXY').toLowerCase().split(',')];
  if (proxy === '' || host === 'localhost' || exceptions.some((entry) => matches(entry.trim(), host, port))) {
    return undefined;
  }
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

/** An entry is `*`, a CIDR range, or an address or a domain with an optional port. */
function matches(entry: string, host: string, port: string): boolean {
  const [, name = entry, entryPort] = /^\[(.*)\]:(\d+)$/.exec(entry) ?? /^([^:]*):(\d+)$/.exec(entry) ?? [];
  if (entry === '*') {
    return true;
  }
  if (name === '' || (entryPort !== undefined && entryPort !== port)) {
    return false;
  }
  if (isIP(host) !== 0) {
    return isInRange(host, name);
  }
  // A leading `.` or `*.` selects only the subdomains.
  const domain = name.replace(/^\*\./, '.');
  return host === domain || host.endsWith(domain.startsWith('.') ? domain : `.${domain}`);
}

/** `range` is a CIDR range or a single address. Any other text contains no address. */
function isInRange(address: string, range: string): boolean {
  const [family, bitsMax] = isIP(address) === 6 ? (['ipv6', 128] as const) : (['ipv4', 32] as const);
  const [network = '', bits = String(bitsMax)] = range.split('/');
  if (isIP(network) !== isIP(address) || !/^\d+$/.test(bits) || Number(bits) > bitsMax) {
    return false;
  }
  const list = new BlockList();
  list.addSubnet(network, Number(bits), family);
  return list.check(address, family);
}
