/** Implements `SourceApi`. */

import { countInboundConnections } from '../../runtime/inbound-connections.ts';
import type { ListenAddress } from '../../runtime/listen-address.ts';
import { isAccessDenied, isAuthDisabled, passwordVerdictIn } from './classify-error.ts';
import { callOnce } from './etcd3-call.ts';
import type { createSourceClients } from './etcd3-source-clients.ts';
import type { SourceApi } from './source-api.ts';

/** Long enough for one authentication. */
const ACCESS_MS = 6_000;
const READ_MS = 1_000;
/** etcd rejects an unknown user before it computes a hash. etcd 3.4 has no call that reports the auth status. */
const UNKNOWN_USER = { name: 'quorate-migration-check', password: 'none' };

export function createEtcd3SourceApi(
  clients: ReturnType<typeof createSourceClients>,
  peerPort: ListenAddress,
): SourceApi {
  return {
    checkAccess: async (clientUrl, signal) => {
      const probe = await callOnce(
        async (options, scope) =>
          (await clients.anonymous.reach(clientUrl, scope)).auth.authenticate(UNKNOWN_USER, options),
        ACCESS_MS,
        signal,
      );
      if (!probe.ok && isAuthDisabled(probe.text)) {
        return { kind: 'granted', isAuthEnabled: false };
      }
      if (!probe.ok && passwordVerdictIn(probe.text) === undefined) {
        return { kind: 'unreachable', why: probe.text };
      }
      const users = await callOnce(
        async (options, scope) => (await clients.reach(clientUrl, scope)).auth.userList(options),
        ACCESS_MS,
        signal,
      );
      if (users.ok) {
        return { kind: 'granted', isAuthEnabled: true };
      }
      const isDenied = isAccessDenied(users.text) || passwordVerdictIn(users.text) !== undefined;
      return { kind: isDenied ? 'denied' : 'unreachable', why: users.text };
    },
    confirmQuorum: async (clientUrl, signal) => {
      const request = { key: Buffer.of(0), count_only: true };
      const read = await callOnce(
        async (options, scope) => (await clients.reach(clientUrl, scope)).kv.range(request, options),
        READ_MS,
        signal,
      );
      return read.ok ? { kind: 'answered', value: undefined } : { kind: 'unknown', why: read.text };
    },
    countPeerConnections: (ignored) => countInboundConnections(peerPort, ignored),
  };
}
