import type { ConnectionSecretKeys } from './types/connection-secret-spec.ts';

const DEFAULT_KEYS: Required<ConnectionSecretKeys> = {
  endpoint: 'endpoint',
  endpoints: 'endpoints',
  address: 'address',
  addresses: 'addresses',
  username: 'username',
  password: 'password',
  caCertificate: 'ca.crt',
  certificate: 'tls.crt',
  privateKey: 'tls.key',
};

/** Returns the key name of each entry of a connection Secret. */
export function connectionKeysOf(keys: ConnectionSecretKeys | undefined): Required<ConnectionSecretKeys> {
  return { ...DEFAULT_KEYS, ...keys };
}

/** Returns a key name that two entries would share, or undefined if all names are unique. */
export function findDuplicateConnectionKey(keys: ConnectionSecretKeys | undefined): string | undefined {
  return Object.values(connectionKeysOf(keys)).find((name, index, all) => all.indexOf(name) !== index);
}
