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

/** All that agents do, and the Job that defragments as one of them. */
const AGENTS = [
  byAgent({ group: 'apps', resource: 'statefulsets', name: 'my-etcd' }),
  byAgent({ resource: 'configmaps', name: 'my-etcd-formation' }),
  byAgent({ resource: 'configmaps', name: 'my-etcd-formation', verb: 'update' }),
  byAgent({ resource: 'pods', name: 'my-etcd-2' }),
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

describe('a run of tests', () => {
  it('shows that everybody did what he may, and nothing else', () => {
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS]), []);
    assert.equal(Object.keys(OPERATOR_EXCEPTIONS).length, 3);
  });

  it('shows what nobody did, unless only a part of it was run', () => {
    assert.deepEqual(problems(AGENTS), ['the operator never used a granted permission: list pods']);
    assert.match(
      problems([anAuditedCall()])[0] ?? '',
      /^the agents never used .*: get statefulsets\.apps called demo$/,
    );
    assert.deepEqual(problems([], { isFullRun: false }), []);
  });

  it('holds the Jobs of backups and restores against what they may do', () => {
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
    assert.deepEqual(problems([...calls, more]), [
      'the restore Jobs used a permission that the manifests do not grant: get secrets called any',
    ]);
  });

  it('shows what was done by a right from elsewhere', () => {
    const more = [anAuditedCall({ verb: 'watch' }), byAgent({ resource: 'pods', verb: 'list' })];
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, ...more]), [
      'the agents used a permission that the manifests do not grant: list pods',
      'the operator used a permission that the manifests do not grant: watch pods',
    ]);
  });

  it('shows an agent that touches another cluster', () => {
    const other = byAgent({ resource: 'configmaps', name: 'other-formation' });
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, other]), [
      'the agents used a permission that the manifests do not grant: get configmaps called other-formation',
    ]);
  });

  it('asks for all of what the operator is given where it is let in, once it was let in', () => {
    const secret = inTest({ resource: 'secrets', verb: 'get', name: 'demo-ca' });
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, secret]), [
      'the operator never used a granted permission: create secrets',
    ]);
  });

  it('shows what was refused, but not what a test provokes', () => {
    const secret = inTest({ resource: 'secrets', verb: 'get', name: 'demo-ca', isAllowed: false });
    const pods = byAgent({ resource: 'pods', verb: 'list', isAllowed: false });
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, secret, pods, pods]), [
      'system:serviceaccount:e2e-a:my-etcd-agent was denied: list pods',
    ]);
    assert.equal(problems([anAuditedCall(), ...AGENTS, { ...secret, account: pods.account }]).length, 1);
  });

  it('takes no offence at who loses his rights with his namespace, after that was deleted', () => {
    const gone = anAuditedCall({ account: 'admin', resource: 'namespaces', verb: 'delete', name: 'e2e-a' });
    const late = byAgent({ resource: 'pods', name: 'my-etcd-0', isAllowed: false });
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, gone, late]), []);
    assert.equal(problems([anAuditedCall(), ...AGENTS, late, gone]).length, 1);
  });

  it('shows another account of Pods that calls', () => {
    const account = 'system:serviceaccount:e2e-a:default';
    const stranger = inTest({ account, resource: 'secrets', name: 's' });
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, stranger]), [
      `${account} made an unexpected call: list secrets called s`,
    ]);
    assert.deepEqual(problems([anAuditedCall(), ...AGENTS, { ...stranger, account: 'admin' }]), []);
  });
});
