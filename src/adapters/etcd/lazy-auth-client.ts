import type { TlsMaterial } from '../../runtime/tls-material.ts';
import type { AuthApi } from './auth-api.ts';

/** A member and the URL at which it is dialed. */
type MemberEndpoint = {
  /** The URL whose host name the member's certificate must match. */
  readonly clientUrl: string;
  readonly dialUrl: string;
};

/**
 * Opens connections to `members`, with `identity` as the client certificate. The caller must close them. The etcd
 * client is imported on first use, because most operators never need it.
 */
export async function openAuthClient(
  members: readonly MemberEndpoint[],
  identity: TlsMaterial,
): Promise<{ readonly api: AuthApi; readonly close: () => void }> {
  const [{ createEtcd3Clients }, { createEtcd3AuthApi }] = await Promise.all([
    import('./etcd3-clients.ts'),
    import('./etcd3-auth-api.ts'),
  ]);
  const clients = createEtcd3Clients(
    async (clientUrl) => {
      const member = members.find((each) => each.clientUrl === clientUrl);
      if (member === undefined) {
        throw new Error(`no address is known for ${clientUrl}`);
      }
      return member.dialUrl;
    },
    () => identity,
  );
  return { api: createEtcd3AuthApi(clients), close: clients.close };
}
