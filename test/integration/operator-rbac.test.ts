/**
 * Verifies least privilege on a real API server. The complete operator uses all its features with a token that has only
 * the chart's RBAC permissions. Then the audit log is compared with the granted permissions.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { before, describe, it } from 'node:test';
import { parse } from 'yaml';
import { RELEASE_NAMESPACE, renderTemplates } from '../../scripts/chart/render-install.ts';
import { callsInAuditLog } from '../../scripts/rbac/audit-log.ts';
import { callText, comparePermissions } from '../../scripts/rbac/compare-permissions.ts';
import { grantedPermissionsIn, permissionsIn } from '../../scripts/rbac/granted-permissions.ts';
import { OPERATOR_EXCEPTIONS } from '../../scripts/rbac/operator-exceptions.ts';
import { type Permission, permissionText } from '../../scripts/rbac/permission.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { runOperator } from '../../src/operator/main.ts';
import type { OperatorConfig } from '../../src/operator/operator-config.ts';
import { agentRole } from '../../src/resources/agent-role.ts';
import { clusterRules } from '../../src/resources/backup/backup-rbac.ts';
import { aResolvedSpec } from '../resources/resolved-spec-fixture.ts';
import {
  createRealApiClient,
  type RealApiAnswer,
  type RealApiClient,
  valueAt,
} from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';
import { applyManifest } from './apply-manifest.ts';
import { runBackupsAndRestores } from './backup-restore-steps.ts';
import { createCluster } from './cluster-handle.ts';
import { messageOf } from './custom-resources.ts';
import { loseNode } from './lose-node.ts';
import { configWith, kubeconfigFor } from './operator-config.ts';
import { setUpOperatorTestbed } from './operator-fixture.ts';
import {
  deleteMigratingCluster,
  findOldVolume,
  growAndShrink,
  manageSecrets,
  NAME,
  OPERATOR_REF,
  reportMissingReferences,
} from './operator-rbac-steps.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const CERT_MANAGER = new URL('../support/fake-cert-manager.yaml', import.meta.url);
/** Includes the time to build Helm on first use. */
const SETUP_TIMEOUT_MS = START_TIMEOUT_MS + 15 * 60_000;
const accountOf = (name: string): string => `system:serviceaccount:${RELEASE_NAMESPACE}:${name}`;
const ACCOUNT = accountOf(NAME);
/** One account for each exception, which lacks only that permission. */
const LACKING = Object.keys(OPERATOR_EXCEPTIONS).map((text, index) => ({
  text,
  account: accountOf(`lacks-${index}`),
}));
/** A loopback address that no other test uses. */
const WEBHOOK = { host: '127.91.18.1', port: 9443 };

const testbed = setUpOperatorTestbed(
  {},
  {
    accounts: [ACCOUNT, ...LACKING.map(({ account }) => account)],
    plugins: ['OwnerReferencesPermissionEnforcement'],
  },
);
let chart: readonly unknown[] = [];

async function installChart(): Promise<void> {
  const helm = await ensureGoTool(HELM);
  const texts = await renderTemplates(ROOT, helm, ['--set', 'admission.webhook.enabled=true']);
  chart = texts.map((text): unknown => parse(text));
  const namespace = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: RELEASE_NAMESPACE } };
  const certManager: unknown = parse(readFileSync(CERT_MANAGER, 'utf8'));
  for (const object of [namespace, certManager, ...chart]) {
    const answer = await applyManifest(testbed.client(), object);
    assert.ok(answer.status < 300, messageOf(answer));
  }
}

const granted = (): readonly Permission[] => [
  ...grantedPermissionsIn(chart, OPERATOR_REF),
  ...permissionsIn(chart, 'ClusterRole', `${NAME}-secrets`),
];

function configOf(kubeconfig: string): OperatorConfig {
  const url = new URL(`https://${WEBHOOK.host}:${WEBHOOK.port}`);
  return {
    ...configWith(kubeconfig, RELEASE_NAMESPACE),
    namespaces: undefined,
    podNamespace: RELEASE_NAMESPACE,
    webhook: { address: WEBHOOK, target: { kind: 'url', url }, ...OPERATOR_REF },
  };
}

const NOT_TO_BE_GRANTED = /attempting to grant RBAC permissions not currently held/;
/** The API server's error if only this permission is missing. A denial of the call itself has a different message. */
const MISSING: Readonly<Record<string, RegExp>> = {
  'update etcdclusters/finalizers.etcd.etcd.io': /cannot set blockOwnerDeletion/,
  'get pods': NOT_TO_BE_GRANTED,
  'create pods/eviction': NOT_TO_BE_GRANTED,
};

describe('the operator with the RBAC permissions of its chart', () => {
  before(installChart, { timeout: SETUP_TIMEOUT_MS });

  it('uses every permission, and no call is denied', async (t) => {
    const stop = new AbortController();
    t.after(() => stop.abort());
    const kubeconfig = await kubeconfigFor(t, testbed.server(), testbed.server().tokenOf(ACCOUNT));
    const ended = runOperator(configOf(kubeconfig), stop.signal);
    const namespace = await testbed.namespace();
    await growAndShrink(testbed, namespace);
    await findOldVolume(testbed, namespace);
    await reportMissingReferences(testbed, namespace);
    await runBackupsAndRestores(testbed, namespace);
    await deleteMigratingCluster(testbed, namespace);
    await loseNode(testbed, namespace);
    await manageSecrets(testbed, namespace);
    stop.abort();
    assert.equal(await ended, 'stopped');
    const calls = callsInAuditLog(await testbed.server().audit()).filter(
      ({ account }) => account === ACCOUNT,
    );
    const allowed = calls.filter(({ isAllowed }) => isAllowed);
    assert.deepEqual(comparePermissions(granted(), allowed, OPERATOR_EXCEPTIONS), {
      surplus: [],
      unexpected: [],
      idle: [],
    });
    const denied = new Set(calls.filter(({ isAllowed }) => !isAllowed).map(callText));
    const readCa = permissionText({ verb: 'get', group: '', resource: 'secrets', names: ['tls-ca'] });
    assert.deepEqual(
      [...denied],
      [readCa],
      'the only denied call is in a namespace without access to Secrets',
    );
  });

  for (const { text, account } of LACKING) {
    it(`needs a permission that none of its own calls shows: ${text}`, async () => {
      const namespace = await testbed.namespace();
      const cluster = await createCluster(testbed, namespace, 'demo', { size: 1 });
      const uid = String(valueAt(await cluster.read(), 'metadata.uid'));
      const maintenance = { defrag: { schedule: '@weekly' } };
      const resolved = aResolvedSpec({ maintenance }, {}, { namespace, uid });
      await using weak = createRealApiClient({
        ...testbed.server(),
        token: testbed.server().tokenOf(account),
      });
      await grantPermissions(
        account,
        granted().filter((permission) => permissionText(permission) !== text),
      );
      const agents = agentRole(resolved);
      const role = { ...agents, rules: [...agents.rules, ...clusterRules('demo', [])] };
      const missing = MISSING[text] ?? /^$/;
      await untilAnswered(weak, role, (answer) => missing.test(messageOf(answer)));
      await grantPermissions(account, granted());
      await untilAnswered(weak, role, ({ status }) => status === 201);
    });
  }
});

/** A role takes effect shortly after it is written. */
const IN_FORCE_MS_MAX = 20_000;

async function untilAnswered(
  api: RealApiClient,
  object: unknown,
  matches: (answer: RealApiAnswer) => boolean,
): Promise<void> {
  const deadline = AbortSignal.timeout(IN_FORCE_MS_MAX);
  for (;;) {
    const answer = await applyManifest(api, object);
    if (matches(answer)) {
      return;
    }
    assert.ok(!deadline.aborted, `${answer.status} ${messageOf(answer)}`);
  }
}

/** Replaces the cluster-wide permissions of `account`. */
async function grantPermissions(account: string, permissions: readonly Permission[]): Promise<void> {
  const [, , , name = ''] = account.split(':');
  const rules = permissions.map(({ group, resource, verb, names }) => ({
    apiGroups: [group],
    resources: [resource],
    verbs: [verb],
    ...(names === undefined ? {} : { resourceNames: names }),
  }));
  const apiVersion = 'rbac.authorization.k8s.io/v1';
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name };
  const subjects = [{ kind: 'ServiceAccount', namespace: RELEASE_NAMESPACE, name }];
  for (const object of [
    { apiVersion, kind: 'ClusterRole', metadata: { name }, rules },
    { apiVersion, kind: 'ClusterRoleBinding', metadata: { name }, roleRef, subjects },
  ]) {
    const answer = await applyManifest(testbed.client(), object);
    assert.ok(answer.status < 300, messageOf(answer));
  }
}
