/** Connections to the source of a live migration, which has its own credentials. */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { ROOT } from '../../model/etcd-auth.ts';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';
import { isAuthDisabled } from './classify-error.ts';
import type { Etcd3Clients, TokenSource } from './etcd3-clients.ts';
import { createEtcd3Clients, type HashingEtcd3 } from './etcd3-clients.ts';

type SourceCredentials = {
  /** Returns the current password of root, or undefined if the source is accessed without one. */
  readonly password: () => Promise<string | undefined>;
  /** The client certificate for the source. If undefined, the certificate for this cluster's members is used. */
  readonly material: TlsMaterial | undefined;
};

/** A password costs etcd one bcrypt hash, which takes seconds on a busy machine. */
const AUTHENTICATE_MS = 5_000;
/** The result of an authentication is reused for this long. */
const TOKEN_MS = 60_000;
/** A failure is also reused, so that a wrong password does not keep the source busy. */
const FAILURE_MS = 2_000;

/** Reads the mounted credentials: `password`, and the files of a TLS Secret. Each file is optional. */
export async function readSourceCredentials(directory: string | undefined): Promise<SourceCredentials> {
  if (directory === undefined) {
    return { password: async () => undefined, material: undefined };
  }
  const read = (name: string): Promise<string | undefined> =>
    readFile(join(directory, name), 'utf8').catch((error: unknown) => {
      if (errorCode(error) !== 'ENOENT') {
        throw error;
      }
      return undefined;
    });
  const [certificate, key = '', ca = ''] = await Promise.all(
    [TLS_FILES.certificate, TLS_FILES.key, TLS_FILES.ca].map(read),
  );
  return {
    password: () => read('password'),
    material: certificate === undefined ? undefined : { certificate, key, ca },
  };
}

/** Creates clients that authenticate as root. The arguments are those of `createEtcd3Clients`. */
export function createSourceClients(
  credentials: SourceCredentials,
  ...[find, identity, grpcOptions]: Parameters<typeof createEtcd3Clients>
): Etcd3Clients & { readonly anonymous: Etcd3Clients } {
  const material = (): TlsMaterial | undefined => credentials.material ?? identity?.();
  const anonymous = createEtcd3Clients(find, material);
  const clients = createEtcd3Clients(find, material, grpcOptions);
  const prepared = new WeakSet<HashingEtcd3>();
  return {
    anonymous,
    of: clients.of,
    reach: async (clientUrl, signal) => {
      const client = await clients.reach(clientUrl, signal);
      if (!prepared.has(client)) {
        prepared.add(client);
        client.useTokens(cached(() => authenticate(anonymous, clientUrl, credentials)));
      }
      return client;
    },
    close: () => {
      clients.close();
      anonymous.close();
    },
  };
}

/** Returns a token, or undefined if there is no password or the source has authentication disabled. */
async function authenticate(
  anonymous: Etcd3Clients,
  clientUrl: string,
  credentials: SourceCredentials,
): Promise<string | undefined> {
  const password = await credentials.password();
  if (password === undefined) {
    return undefined;
  }
  const client = await anonymous.reach(clientUrl, AbortSignal.timeout(AUTHENTICATE_MS));
  try {
    return (
      await client.auth.authenticate({ name: ROOT, password }, { deadline: Date.now() + AUTHENTICATE_MS })
    ).token;
  } catch (error) {
    if (isAuthDisabled(errorText(error))) {
      return undefined;
    }
    throw error;
  }
}

function cached(fetch: () => Promise<string | undefined>): TokenSource {
  let last: { readonly token: Promise<string | undefined>; untilMs: number } | undefined;
  return {
    get: () => {
      if (last === undefined || performance.now() >= last.untilMs) {
        const entry = { token: fetch(), untilMs: performance.now() + TOKEN_MS };
        entry.token.catch(() => Object.assign(entry, { untilMs: performance.now() + FAILURE_MS }));
        last = entry;
      }
      return last.token;
    },
    invalidate: () => {
      last = undefined;
    },
  };
}

/** Returns clients that use `source` for the URLs that `isSource` selects, and `own` for every other URL. */
export function routeClients(
  isSource: (url: string) => boolean,
  own: Etcd3Clients,
  source: Etcd3Clients,
): Etcd3Clients {
  const clientsFor = (url: string): Etcd3Clients => (isSource(url) ? source : own);
  return {
    of: (url) => clientsFor(url).of(url),
    reach: (url, signal) => clientsFor(url).reach(url, signal),
    close: () => {
      own.close();
      source.close();
    },
  };
}
