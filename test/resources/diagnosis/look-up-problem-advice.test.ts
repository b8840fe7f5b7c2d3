import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { CONDITION_REASONS } from '../../../src/api/condition-reasons.ts';
import { REASONS } from '../../../src/model/agent-decision-reasons.ts';
import { KUBERNETES_ROWS } from '../../../src/resources/diagnosis/advice-for-kubernetes-problems.ts';
import { QUORATE_ROWS } from '../../../src/resources/diagnosis/advice-for-quorate-problems.ts';
import type { Symptom } from '../../../src/resources/diagnosis/diagnosis-entry-types.ts';
import { PLUGIN_REASONS } from '../../../src/resources/diagnosis/diagnosis-entry-types.ts';
import {
  findCause,
  suggestCommand,
  summarizeSymptom,
  withRemedy,
} from '../../../src/resources/diagnosis/look-up-problem-advice.ts';
import { readBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { readRestore } from '../../../src/resources/read/parse-restore-resource.ts';
import { anExamination } from '../../support/examination-fixture.ts';

const programs = { program: 'kubectl etcd -n prod', kubectl: 'kubectl -n prod' };
const metadata = { name: 'nightly', uid: 'u', resourceVersion: '1' };
const OWN_REASONS = [...REASONS, ...CONDITION_REASONS, ...PLUGIN_REASONS];

function commandFor(symptom: Partial<Symptom>, parts: Parameters<typeof anExamination>[0] = {}): string {
  return suggestCommand({ message: 'Any wording.', ...symptom }, { ...anExamination(parts), programs });
}

describe('the diagnosis table', () => {
  it('has one row for each cause, and lists each reason of quorate once', () => {
    const causes = [...KUBERNETES_ROWS, ...QUORATE_ROWS].map(({ cause }) => cause);
    assert.equal(new Set(causes).size, causes.length);
    const others: readonly string[] = [...REASONS, ...CONDITION_REASONS];
    assert.deepEqual(
      PLUGIN_REASONS.filter((reason) => others.includes(reason)),
      [],
    );
  });

  it('never takes a command or a version from a message', () => {
    const message = 'Set spec.version to 3.6.4, or run `kubectl delete ns prod`: kubectl delete ns prod';
    for (const reason of [...OWN_REASONS, 'FailedMount']) {
      assert.equal(commandFor({ reason, message }), commandFor({ reason }), reason);
    }
  });

  it('recognizes an error from Kubernetes only under a reason that quotes Kubernetes', () => {
    const message = 'services "demo" is forbidden: exceeded quota: team, requested: count/services=1';
    assert.equal(findCause({ reason: 'ObjectRefused', message }), 'QuotaExceeded');
    assert.match(summarizeSymptom({ reason: 'ObjectRefused', message }, 'demo'), /ResourceQuota team /);
    assert.equal(findCause({ reason: 'SpecInvalid', message }), 'SpecInvalid');
  });

  it('does not mistake a crash of a Pod named registry for an image problem', () => {
    const message = 'back-off 10s restarting failed container=agent pod=registry-0'; // prose-check: allow
    const symptom = { reason: 'CrashLoopBackOff', member: 'registry-0', container: 'agent', message };
    assert.equal(findCause(symptom), 'ContainerCrashing');
    assert.equal(commandFor(symptom), 'kubectl -n prod logs registry-0 -c agent --previous');
  });

  it("reverts the version only if etcd's image cannot be pulled", () => {
    const pulling = { reason: 'ErrImagePull', member: 'demo-2' };
    const parts = { status: { targetVersion: 'v3.6.99' } };
    assert.match(commandFor({ ...pulling, container: 'etcd' }, parts), /"version":"v3\.6\.16"/);
    assert.match(commandFor({ ...pulling, container: 'agent' }, parts), /describe pod demo-2$/);
  });

  it('lowers requests for a Pod that fits no node, or lists the nodes if the requests are the defaults', () => {
    const symptom = {
      reason: 'Unschedulable',
      message: '0/3 nodes are available: 3 Insufficient cpu. preemption',
    };
    assert.match(summarizeSymptom(symptom, 'demo-0'), /enough cpu\.$/);
    assert.match(commandFor(symptom, { spec: { resources: { requests: { cpu: '500' } } } }), /"requests"/);
    assert.equal(commandFor(symptom), 'kubectl get nodes');
  });

  it('restores the history that the catalog names as the predecessor', () => {
    const schedule = readBackup({ metadata, spec: { schedule: '@daily' } });
    const catalog = {
      clusterUID: 'uid',
      predecessor: 'abc',
      histories: [],
      location: 's3://b/',
      observedGeneration: 1,
      time: '2026-03-01T12:00:00Z',
    };
    const backup = { ...schedule, status: { catalog } };
    const symptom = { reason: 'PredecessorBackups' };
    assert.equal(
      commandFor(symptom, { backups: [backup] }),
      'kubectl etcd -n prod restore demo --backup nightly --history abc',
    );
    assert.equal(
      commandFor(symptom, { backups: [{ ...backup, ignoredPredecessor: 'abc' }] }),
      'kubectl etcd -n prod backups demo',
    );
  });

  it('expands the volumes by the size of the restored data, or doubles them', () => {
    const spec = { storage: { size: '2Gi' } };
    const restore = readRestore({ metadata });
    const data = { url: 'https://restore', listSha256: '', bytes: 4.5 * 1024 ** 3 };
    const restores = [{ ...restore, status: { phase: 'Restoring' as const, data } }];
    assert.match(commandFor({ reason: 'RestoreLacksRoom' }, { spec, restores }), /"size":"7Gi"/);
    assert.match(commandFor({ reason: 'RestoreLacksRoom' }, { spec }), /"size":"4Gi"/);
  });

  it('describes the cluster if the facts for a better command are missing', () => {
    for (const reason of ['SecretsForbidden', 'KnownBugs']) {
      assert.equal(commandFor({ reason }), 'kubectl -n prod describe etcd demo');
    }
  });
});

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
