/** The simulator's model reproduces the bugs of older etcd patch releases. */
import { test } from 'node:test';
import { OLD_ETCD_VERSIONS } from '../../scripts/tools/test-tools.ts';
import { compareWithModel } from './compare-with-model.ts';
import { URLS_CHANGE } from './membership-script.ts';

for (const version of OLD_ETCD_VERSIONS) {
  test(`${version}: ${URLS_CHANGE.name}`, (t) => compareWithModel(t, version, URLS_CHANGE));
}
