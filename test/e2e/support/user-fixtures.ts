/** The etcd users that the tests declare. */
import type { SecuritySpec } from '../../../src/api/types/security-spec.ts';
import { ETCD_USER, TLS, userSecretOf } from './security-mode.ts';

/** Can read `shop/`, and authenticates with a password. */
export const READER = 'reader';
export const READER_SECRET = 'reader-password';
/** Can read `shop/`, and has no password. */
export const CERTIFICATE_USER = 'shelf';

/** Declares these users and the user of the test programs, for a cluster named `demo`. */
export const WITH_USERS: SecuritySpec = {
  ...TLS,
  auth: {
    enabled: true,
    users: [
      { name: ETCD_USER, passwordSecret: { name: userSecretOf('demo') }, roles: ['root'] },
      { name: READER, passwordSecret: { name: READER_SECRET }, roles: ['read-shop'] },
      { name: CERTIFICATE_USER, roles: ['read-shop'] },
    ],
    roles: [{ name: 'read-shop', permissions: [{ access: 'Read', key: 'shop/', prefix: true }] }],
  },
};
