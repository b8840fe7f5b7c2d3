import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { AuditedCall } from '../../scripts/rbac/audit-log.ts';
import { type AuditedRun, checkRunPermissions } from '../../scripts/rbac/check-run.ts';
import { OPERATOR_EXCEPTIONS } from '../../scripts/rbac/operator-exceptions.ts';
import { permissionsOf } from '../../scripts/rbac/permission.ts';
import { anAuditedCall, OPERATOR } from './audited-call-fixture.ts';

const EXCEPTED = [
  { apiGroups: [''], resources: ['pods'], verbs: ['get'] },
  { apiGroups: [''], resources: ['pods/eviction'], verbs: ['create'] },
  { apiGroups: ['etcd.etcd.io'], resources: ['etcdclusters/finalizers'], verbs: ['update'] },
];
const RULES = [...EXCEPTED, { apiGroups: [''], resources: ['pods'], verbs: ['list'] }];
const SECRETS = [{ apiGroups: [''], resources: ['secrets'], verbs: ['get', 'create'] }];

const inTest = (fields: Partial<AuditedCall>): AuditedCall =>
  anAuditedCall({ namespace: 'e2e-a', ...fields });
const byAgent = (fields: Partial<AuditedCall>): AuditedCall =>
  inTest({ account: 'system:serviceaccount:e2e-a:my-etcd-agent', verb: 'get', ...fields });

/** Every call that the agents make, including the defragmentation Job, which uses their ServiceAccount. */
const AGENTS = [
  byAgent({ group: 'apps', resource: 'statefulsets', name: 'my-etcd' }),
  byAgent({ resource: 'configmaps', name: 'my-etcd-formation' }),
  byAgent({ resource: 'configmaps', name: 'my-etcd-formation', verb: 'update' }),
  byAgent({ resource: 'pods', name: 'my-etcd-2' }),
  byAgent({ resource: 'namespaces', name: 'e2e-a' }),
  byAgent({ resource: 'pods/eviction', name: 'my-etcd-2', verb: 'create' }),
];

function problems(calls: readonly AuditedCall[], run: Partial<AuditedRun> = {}): readonly string[] {
  return checkRunPermissions({
    calls,
    isTestNamespace: (namespace) => namespace.startsWith('e2e-'),
    operator: { account: OPERATOR, granted: permissionsOf(RULES), optional: permissionsOf(SECRETS) },
    isFullRun: true,
    ...run,
  }).problems;
}

/** Asserts that there is exactly one problem for each pattern, in this order. */
function assertProblems(actual: readonly string[], ...patterns: readonly RegExp[]): void {
  assert.equal(actual.length, patterns.length, actual.join('\n'));
  for (const [index, pattern] of patterns.entries()) {
    assert.match(actual[index] ?? '', pattern);
  }
}

describe('the permission check of a test run', () => {
  it('passes if every account used exactly its permissions', () => {
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS]), []);
    assert.equal(Object.keys(OPERATOR_EXCEPTIONS).length, 3);
  });

  it('accepts the calls of the chart’s Jobs, and denials only after an uninstall', () => {
    const check = (...calls: AuditedCall[]) => problems(calls, { isFullRun: false });
    const byJob = inTest({ account: 'system:serviceaccount:e2e-a:shop-etcd-backup', resource: 'configmaps' });
    assert.deepEqual(check(byJob), []);
    assertProblems(check({ ...byJob, isAllowed: false }), /was denied/);
    const denied = byAgent({ resource: 'pods', name: 'my-etcd-2', isAllowed: false });
    const uninstall = inTest({
      account: 'user',
      verb: 'delete',
      resource: 'rolebindings',
      name: 'my-etcd-agent',
    });
    assertProblems(check(denied, uninstall), /was denied/);
    assert.deepEqual(check(uninstall, denied), []);
  });

  it('accepts denials from the garbage collection of a Role or its binding until it is created again', () => {
    const check = (...calls: AuditedCall[]) => problems(calls, { isFullRun: false });
    const denied = byAgent({ resource: 'pods', name: 'my-etcd-2', isAllowed: false });
    for (const resource of ['roles', 'rolebindings']) {
      const object = { resource, name: 'my-etcd-agent' };
      const account = 'system:serviceaccount:kube-system:generic-garbage-collector';
      const collected = inTest({ ...object, account, verb: 'delete' });
      const created = inTest({ ...object, account: 'user', verb: 'patch' });
      assert.deepEqual(check(collected, denied, created), []);
      assertProblems(check(collected, created, denied), /was denied/);
    }
  });

  it('accepts that the agents of a release delete member Pods, but not that other agents do', () => {
    const check = (call: AuditedCall) => problems([call], { isFullRun: false });
    const restart = byAgent({ resource: 'pods', verb: 'delete', name: 'my-etcd-2' });
    const inRelease = {
      ...restart,
      account: 'system:serviceaccount:e2e-a:shop-etcd-agent',
      name: 'shop-etcd-2',
    };
    assert.deepEqual(check(inRelease), []);
    assertProblems(check({ ...inRelease, isAllowed: false }), /was denied/);
    assertProblems(check(restart), /not grant: delete pods/);
  });

  it('reports unused permissions, but only for a full run', () => {
    assertProblems(problems(AGENTS), /operator.*never used.*: list pods$/);
    assert.match(
      problems([anAuditedCall()])[0] ?? '',
      /^the agents never used .*: get statefulsets\.apps called demo$/,
    );
    assert.deepEqual(problems([], { isFullRun: false }), []);
  });

  it('checks the calls of backup and restore Jobs against their permissions', () => {
    const account = 'system:serviceaccount:e2e-a:nightly';
    const status = { group: 'etcd.etcd.io', verb: 'patch' };
    const calls = [
      anAuditedCall(),
      ...AGENTS,
      inTest({ ...status, account: `${account}-restore`, resource: 'etcdrestores/status', name: 'nightly' }),
    ];
    assert.deepEqual(problems(calls), []);
    const shared = inTest({
      ...status,
      account: 'system:serviceaccount:e2e-a:cloud',
      resource: 'etcdrestores/status',
      name: 'back',
    });
    assert.deepEqual(problems([...calls, shared]), []);
    const more = inTest({ account: `${account}-restore`, resource: 'secrets', verb: 'get', name: 'any' });
    assertProblems(problems([...calls, more]), /restore Jobs.*not grant.*: get secrets .*any$/);
  });

  it('reports calls that the manifests do not grant', () => {
    const more = [anAuditedCall({ verb: 'watch' }), byAgent({ resource: 'pods', verb: 'list' })];
    assertProblems(
      problems([anAuditedCall(), ...AGENTS, ...more]),
      /agents.*not grant.*: list pods$/,
      /operator.*not grant.*: watch pods$/,
    );
  });

  it('reports an agent that accesses another cluster', () => {
    const other = byAgent({ resource: 'configmaps', name: 'other-formation' });
    assertProblems(
      problems([anAuditedCall(), ...AGENTS, other]),
      /agents.*not grant.*: get configmaps .*other-formation$/,
    );
  });

  it('requires the operator to use all optional permissions once it has used any', () => {
    const secret = inTest({ resource: 'secrets', verb: 'get', name: 'demo-ca' });
    assertProblems(problems([anAuditedCall(), ...AGENTS, secret]), /operator.*never used.*: create secrets$/);
  });

  it('reports denied calls, except those that a test provokes', () => {
    const secret = inTest({ resource: 'secrets', verb: 'get', name: 'demo-ca', isAllowed: false });
    const pods = byAgent({ resource: 'pods', verb: 'list', isAllowed: false });
    assertProblems(
      problems([anAuditedCall(), ...AGENTS, secret, pods, pods]),
      /e2e-a:my-etcd-agent.*denied.*: list pods$/,
    );
    assert.equal(problems([anAuditedCall(), ...AGENTS, { ...secret, account: pods.account }]).length, 1);
  });

  it('ignores calls that are denied after their namespace was deleted', () => {
    const gone = anAuditedCall({ account: 'admin', resource: 'namespaces', verb: 'delete', name: 'e2e-a' });
    const late = byAgent({ resource: 'pods', name: 'my-etcd-0', isAllowed: false });
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, gone, late]), []);
    assert.equal(problems([anAuditedCall(), ...AGENTS, late, gone]).length, 1);
  });

  it('reports calls by any other ServiceAccount', () => {
    const account = 'system:serviceaccount:e2e-a:default';
    const unexpected = inTest({ account, resource: 'secrets', name: 's' });
    assertProblems(
      problems([anAuditedCall(), ...AGENTS, unexpected]),
      /e2e-a:default.*unexpected.*: list secrets .*\bs$/,
    );
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, { ...unexpected, account: 'admin' }]), []);
  });
});
