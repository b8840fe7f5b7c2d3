import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';

/** A minor version, such as `3.6`, for a test group that runs only that version. */
const selected = process.env['QUORATE_TEST_ETCD'];

/** The etcd versions for which this run repeats the version-specific tests. */
export const TRIED_ETCD_VERSIONS = TESTED_ETCD_VERSIONS.filter(
  (version) => selected === undefined || version.startsWith(`${selected}.`),
);

if (TRIED_ETCD_VERSIONS.length === 0) {
  throw new Error(`QUORATE_TEST_ETCD is ${selected}, which matches none of the tested etcd versions`);
}
