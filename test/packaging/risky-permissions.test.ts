/** Tests that the shipped manifests grant no risky RBAC permissions. The integration tests check what Helm renders. */
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse, parseAllDocuments } from 'yaml';
import { INSTALL_FILE } from '../../scripts/chart/render-install.ts';
import { agentRole, agentRoleBinding } from '../../src/resources/agent-role.ts';
import { aResolvedSpec, TLS } from '../resources/resolved-spec-fixture.ts';
import { findRiskyPermissions } from '../support/risky-permissions.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const documentsIn = (path: string): readonly unknown[] =>
  parseAllDocuments(readFileSync(join(ROOT, path), 'utf8')).map((each): unknown => each.toJS());
const rulesIn = (file: string): unknown =>
  parse(readFileSync(join(ROOT, 'manifests/charts/etcd-operator/files', file), 'utf8'));

type Rule = Readonly<Record<string, readonly string[]>>;

const roleOf = (kind: 'Role' | 'ClusterRole', rules: unknown): object => ({
  kind,
  metadata: { name: 'r' },
  rules,
});
const bindingOf = (kind: 'RoleBinding' | 'ClusterRoleBinding', name = 'r'): object => ({
  kind,
  metadata: { name: 'b' },
  roleRef: { kind: 'ClusterRole', name },
});

describe('RBAC permissions', () => {
  for (const path of [INSTALL_FILE, 'manifests/standalone/etcd.yaml']) {
    it(`in ${path} include no wildcard, no privilege escalation, and no cluster-wide access to Secrets`, () => {
      const documents = documentsIn(path);
      assert.ok(documents.some((each) => String(Object(each).kind).endsWith('Role')));
      assert.deepEqual(findRiskyPermissions(documents), []);
    });
  }

  it("of a cluster's agents are not risky, with or without TLS", () => {
    for (const resolved of [aResolvedSpec(), aResolvedSpec({}, {}, {}, TLS)]) {
      assert.deepEqual(findRiskyPermissions([agentRole(resolved), agentRoleBinding(resolved)]), []);
    }
  });

  it('that the chart grants cluster-wide, or that users bind manually, are not risky', () => {
    const everywhere = [
      roleOf('ClusterRole', rulesIn('operator-rules.yaml')),
      bindingOf('ClusterRoleBinding'),
    ];
    assert.deepEqual(findRiskyPermissions(everywhere), []);
    assert.deepEqual(findRiskyPermissions([roleOf('ClusterRole', rulesIn('secrets-rules.yaml'))]), []);
    const nodes = [roleOf('ClusterRole', rulesIn('node-rules.yaml')), bindingOf('ClusterRoleBinding')];
    assert.deepEqual(findRiskyPermissions(nodes), []);
  });
});

describe('a risky permission', () => {
  const good: Rule = { apiGroups: [''], resources: ['pods'], verbs: ['get'] };
  const cases: readonly (readonly [what: string, Partial<Record<string, readonly string[]>>])[] = [
    ['a wildcard', { verbs: ['*'] }],
    ['a wildcard', { resources: ['*'], apiGroups: ['apps'] }],
    ['a wildcard', { apiGroups: ['*'] }],
    ['a wildcard', { resources: ['pods/*'] }],
    ['the verb escalate', { resources: ['roles'], verbs: ['get', 'escalate'] }],
    ['the verb bind', { resources: ['clusterroles'], verbs: ['bind'] }],
    ['the verb impersonate', { resources: ['users'], verbs: ['impersonate'] }],
    ['the resource serviceaccounts/token', { resources: ['serviceaccounts/token'], verbs: ['create'] }],
    ['the resource pods/exec', { resources: ['pods/exec'], verbs: ['create'] }],
    ['list Secrets', { resources: ['secrets'], verbs: ['get', 'list'] }],
    ['deletecollection Secrets', { resources: ['secrets'], verbs: ['deletecollection'] }],
  ];
  for (const [what, rule] of cases) {
    it(`is found: ${what} in ${JSON.stringify(rule)}`, () => {
      assert.deepEqual(findRiskyPermissions([roleOf('Role', [good, { ...good, ...rule }])]), [
        `Role r: ${what}`,
      ]);
    });
  }

  it('is found: access to Secrets in a ClusterRole with a ClusterRoleBinding, but not with a RoleBinding', () => {
    const role = roleOf('ClusterRole', [{ ...good, resources: ['secrets'] }]);
    assert.deepEqual(findRiskyPermissions([role, bindingOf('ClusterRoleBinding')]), [
      'ClusterRole r: Secrets of every namespace',
    ]);
    assert.deepEqual(findRiskyPermissions([role, bindingOf('RoleBinding')]), []);
  });

  it('is found: access to Secrets in an aggregated user-facing role', () => {
    const labels = { 'rbac.authorization.k8s.io/aggregate-to-view': 'true' };
    const rules = [{ ...good, resources: ['secrets'] }];
    assert.deepEqual(
      findRiskyPermissions([{ kind: 'ClusterRole', metadata: { name: 'r', labels }, rules }]),
      ['ClusterRole r: Secrets of every namespace'],
    );
  });

  it('is found: a binding to a built-in Kubernetes role', () => {
    assert.deepEqual(findRiskyPermissions([bindingOf('ClusterRoleBinding', 'cluster-admin')]), [
      'ClusterRoleBinding b: a role that is not among these',
    ]);
  });
});
