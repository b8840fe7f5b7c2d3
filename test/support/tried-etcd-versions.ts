import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';

/** One minor, such as `3.6`, for a test group that runs only that minor. */
const wanted = process.env['QUORATE_TEST_ETCD'];

/** The versions that this run tries what is repeated for each. */
export const TRIED_ETCD_VERSIONS = TESTED_ETCD_VERSIONS.filter(
  (version) => wanted === undefined || version.startsWith(`${wanted}.`),
);

if (TRIED_ETCD_VERSIONS.length === 0) {
  throw new Error(`QUORATE_TEST_ETCD is ${wanted}, and no tested version is one of it`);
}
