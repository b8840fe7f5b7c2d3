/** The simulator's model of etcd against real etcd: the same action lists, the same answers. */
import { describe, test } from 'node:test';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { compareWithModel } from './compare-with-model.ts';
import { SCRIPTS } from './membership-script.ts';

/** Most of the time these clusters wait for links to grow old. */
const CLUSTERS_AT_ONCE = 7;
// Each etcd process listens for the end of this one.
process.setMaxListeners(CLUSTERS_AT_ONCE * 4 + process.getMaxListeners());

describe('the model of etcd answers like etcd', { concurrency: CLUSTERS_AT_ONCE }, () => {
  for (const text of TRIED_ETCD_VERSIONS) {
    for (const script of SCRIPTS) {
      test(`${text}: ${script.name}`, (t) => compareWithModel(t, text, script));
    }
  }
});
