import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { withRemedy } from '../../../src/resources/diagnosis/look-up-problem-advice.ts';

/** Messages of Kubernetes 1.34, each with the field or command that its advice must name. */
const CASES: readonly (readonly [message: string, advice: RegExp])[] = [
  [
    'pods "demo-0" is forbidden: failed quota: team: must specify limits.cpu for: agent; limits.memory for: agent',
    /spec\.agent\.resources/,
  ],
  [
    'pods "demo-2" is forbidden: exceeded quota: team, requested: limits.cpu=2, used: limits.cpu=7, limited: limits.cpu=8',
    /spec\.resources, spec\.agent\.resources or spec\.size/,
  ],
  [
    'persistentvolumeclaims "data-demo-0" is forbidden: exceeded quota: team, requested: requests.storage=10Gi, used: requests.storage=0, limited: requests.storage=5Gi',
    /spec\.storage\.size/,
  ],
  [
    'services "demo-client" is forbidden: exceeded quota: team, requested: count/services=1, used: count/services=5, limited: count/services=5',
    /^\. Raise the ResourceQuota\.$/,
  ],
  [
    'pods "demo-0" is forbidden: [maximum cpu usage per Container is 500m, but limit is 1]',
    /`kubectl describe limitrange`/,
  ],
  [
    'persistentvolumeclaims "data-demo-0" is forbidden: minimum storage usage per PersistentVolumeClaim is 5Gi, but request is 1Gi',
    /spec\.storage\.size/,
  ],
  [
    'pods "demo-0" is forbidden: violates PodSecurity "restricted:latest": runAsNonRoot != true (pod must not set securityContext.runAsNonRoot=false)',
    /spec\.podTemplate/,
  ],
  [
    'pods "demo-0" is forbidden: unable to validate against any security context constraint: [provider restricted-v2: .spec.securityContext.fsGroup: Invalid value: []int64{65532}: 65532 is not an allowed group]',
    /spec\.podTemplate\.spec\.securityContext/,
  ],
  ['pods "demo-0" is forbidden: no PriorityClass with name hgih was found', /priorityClassName/],
  ['pods "demo-0" is forbidden: pod rejected: RuntimeClass "gvisr" not found', /runtimeClassName/],
  [
    'storageclass.storage.k8s.io "standrad" not found',
    /spec\.storage\.storageClassName .*`kubectl get storageclass`/,
  ],
  [
    'no persistent volumes available for this claim and no storage class is set',
    /spec\.storage\.storageClassName .*`kubectl get storageclass`/,
  ],
  ['container etcd: Back-off pulling image "quay.io/coreos/etcd:v3.6.99"', /spec\.image/], // prose-check: allow
  ['container etcd: Failed to apply default image tag "a b": invalid reference format', /spec\.image/],
  ['container agent: Back-off pulling image "quorate:0.1.0"', /--agent-image/], // prose-check: allow
  ['container etcd: secret "proxy" not found', /correct its name/],
  ["container etcd: couldn't find key url in Secret shop/proxy", /correct its name/],
  ['MountVolume.SetUp failed for volume "extra" : configmap "extra" not found', /correct its name/],
  [
    '0/1 nodes are available: pod has unbound immediate PersistentVolumeClaims. not found',
    /`kubectl describe pvc`/,
  ],
  ['0/3 nodes are available: 3 Insufficient memory. preemption: 0/3 nodes are available', /spec\.resources/],
  ['0/3 nodes are available: 3 node(s) had untolerated taint {dedicated: db}', /tolerations/],
  ["0/3 nodes are available: 3 node(s) didn't match Pod's node affinity/selector", /nodeSelector/],
  ["0/3 nodes are available: 3 node(s) didn't match pod anti-affinity rules", /spec\.podTemplate\.affinity/],
  [
    '0/3 nodes are available: 1 node(s) had volume node affinity conflict',
    /out-of-service=nodeshutdown:NoExecute/,
  ],
];

describe('withRemedy', () => {
  for (const [message, advice] of CASES) {
    it(`appends advice to: ${message.slice(0, 90)}`, () => {
      const result = withRemedy(message);
      assert.ok(result.startsWith(message));
      assert.match(result.slice(message.length), advice);
    });
  }

  it('adds only a period if no advice is known', () => {
    assert.equal(withRemedy('the sky is falling'), 'the sky is falling.');
  });

  it('never advises a destructive action', () => {
    for (const [message] of CASES) {
      assert.doesNotMatch(withRemedy(message).slice(message.length), /\b(delete|remove|force)\b/i);
    }
  });

  it('names only the setting for the image of the affected container', () => {
    const settingsFor = (container: string) =>
      withRemedy('Failed to pull image "x:1"', 'ImagePullBackOff', container).match(
        /spec\.image|--agent-image/g,
      );
    assert.deepEqual(settingsFor('etcd'), ['spec.image']);
    assert.deepEqual(settingsFor('agent'), ['--agent-image']);
    assert.deepEqual(settingsFor('gate'), ['--agent-image']);
  });

  it("recognizes an agent's problem by its reason, not by its sentence", () => {
    assert.match(withRemedy('Any wording.', 'PeersUnreachable'), /--cluster-domain .*clusterDomain/);
    for (const message of ['demo-0 has no address.', 'Secret ca not found.', 'Insufficient space.']) {
      assert.equal(withRemedy(message, 'VolumeFull'), message);
    }
  });
});
