import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { sortWarnings } from '../support/expected-warning.ts';

const CASES = [
  ['failing', 'quorate-operator', 'EtcdCluster/demo', 'QuorumLost', 'no quorum'],
  ['failing', 'quorate-operator', 'Pod/demo-0', 'ANewReason', ''],
  ['failing', '', 'EtcdRestore/undo', 'ANewReason', ''],
  ['failing', 'kubelet', 'Pod/demo-0', 'BackOff', 'Back-off restarting failed container etcd'], // prose-check: allow
  ['failing', 'kubelet', 'Pod/demo-0', 'FailedPreStopHook', 'PreStopHook failed'],
  ['failing', 'kubelet', 'Pod/demo-0', 'FailedMount', 'secret "demo-peer" not found'],
  ['failing', 'kubelet', 'Pod/demo-0', 'Evicted', 'Usage of EmptyDir volume exceeds the limit'],
  ['failing', 'statefulset-controller', 'StatefulSet/demo', 'FailedCreate', 'violates PodSecurity'],
  ['failing', 'job-controller', 'Job/once-backup', 'BackoffLimitExceeded', ''],
  ['other', 'kubelet', 'Pod/demo-0', 'Unhealthy', 'Readiness probe errored: container is not running'],
  ['other', 'kubelet', 'Pod/demo-0', 'FailedMount', 'failed to sync secret cache: timed out waiting'],
  ['other', 'kubelet', 'Pod/demo-0', 'FailedKillPod', 'context deadline exceeded'],
  ['other', 'default-scheduler', 'Pod/demo-0', 'FailedScheduling', 'error getting PVC'],
  [
    'other',
    'endpoint-controller',
    'Endpoints/demo',
    'FailedToUpdateEndpoint',
    'the object has been modified',
  ],
] as const;

describe('a Warning Event', () => {
  for (const [verdict, source, about, reason, message] of CASES) {
    const event = { type: 'Warning', source, about, reason, message, count: 1, at: '' };

    it(`${reason} of ${about} ${verdict === 'failing' ? 'fails the test' : 'is only printed'}`, () => {
      assert.deepEqual(sortWarnings([event], []), { failing: [], other: [], [verdict]: [event] });
      assert.deepEqual(sortWarnings([event], [{ about, reason }]), { failing: [], other: [] });
      assert.deepEqual(sortWarnings([{ ...event, type: 'Normal' }], []), { failing: [], other: [] });
    });
  }
});
