/** Implements `SourceApi`. */

import { countInboundConnections } from '../../runtime/inbound-connections.ts';
import type { ListenAddress } from '../../runtime/listen-address.ts';
import { isAccessDenied, isAuthDisabled, passwordVerdictIn } from './classify-error.ts';
import { requesterFor } from './etcd3-call.ts';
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
      const anonymously = requesterFor(clients.anonymous, clientUrl, signal);
      const probe = await anonymously(
        ({ auth }, options) => auth.authenticate(UNKNOWN_USER, options),
        ACCESS_MS,
      );
      if (probe.kind === 'unknown' && isAuthDisabled(probe.why)) {
        return { kind: 'granted', isAuthEnabled: false };
      }
      if (probe.kind === 'unknown' && passwordVerdictIn(probe.why) === undefined) {
        return { kind: 'unreachable', why: probe.why };
      }

      const request = requesterFor(clients, clientUrl, signal);
      const users = await request(({ auth }, options) => auth.userList(options), ACCESS_MS);
      if (users.kind === 'answered') {
        return { kind: 'granted', isAuthEnabled: true };
      }
      const isDenied = isAccessDenied(users.why) || passwordVerdictIn(users.why) !== undefined;
      return { kind: isDenied ? 'denied' : 'unreachable', why: users.why };
    },
    confirmQuorum: (clientUrl, signal) =>
      requesterFor(
        clients,
        clientUrl,
        signal,
      )(async ({ kv }, options) => {
        await kv.range({ key: Buffer.of(0), count_only: true }, options);
      }, READ_MS),
    countPeerConnections: (ignored) => countInboundConnections(peerPort, ignored),
  };
}
