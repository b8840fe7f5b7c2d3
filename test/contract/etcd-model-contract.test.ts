/** Compares the simulator's model of etcd with real etcd: the same scripts must produce the same results. */
import { describe, test } from 'node:test';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { compareWithModel } from './compare-with-model.ts';
import { SCRIPTS } from './membership-script.ts';

/** These clusters spend most of their time waiting for peer connections to count as healthy. */
const CLUSTERS_AT_ONCE = 7;
// Each etcd process adds an exit listener to this process.
process.setMaxListeners(CLUSTERS_AT_ONCE * 4 + process.getMaxListeners());

describe('the model of etcd behaves like etcd', { concurrency: CLUSTERS_AT_ONCE }, () => {
  for (const text of TRIED_ETCD_VERSIONS) {
    for (const script of SCRIPTS) {
      test(`${text}: ${script.name}`, (t) => compareWithModel(t, text, script));
    }
  }
});
