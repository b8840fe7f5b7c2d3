/**
 * For any EtcdCluster and any API server response, the operator makes no request in another namespace, and its requests
 * match the RBAC rules of the chart.
 */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, it } from 'node:test';
import { parse } from 'yaml';
import { comparePermissions } from '../../scripts/rbac/compare-permissions.ts';
import { OPERATOR_EXCEPTIONS } from '../../scripts/rbac/operator-exceptions.ts';
import { type Call, type Permission, permissionsOf } from '../../scripts/rbac/permission.ts';
import type { PolicyRule } from '../../src/adapters/kube/kubernetes-models.ts';
import { DISCARD_ANNOTATION, RESTORE_ANNOTATION } from '../../src/api/annotations.ts';
import fc from '../support/fast-check.ts';
import { blocked, formed } from '../support/member-view-fixture.ts';
import {
  anyRequestOutcomes,
  type RecordedRequest,
  type RequestOutcome,
} from '../support/recording-transport.ts';
import { resourceInPath } from '../support/resource-in-path.ts';
import { recordBackupAndRestoreRequests } from './backup-restore-requests.ts';
import { aClusterObjectSet, anyClusterObjectSet, type ClusterObjectSet } from './cluster-objects-fixture.ts';
import { requestsOf, startupRequests } from './cluster-reconcile-requests.ts';

/** Returns every namespace in a request body: of the object, of its references and of RBAC subjects. */
function namespacesIn(value: unknown): readonly unknown[] {
  if (typeof value !== 'object' || value === null) {
    return [];
  }
  const own = Object.hasOwn(value, 'namespace') ? [Reflect.get(value, 'namespace')] : [];
  return [...own, ...Object.values(value).flatMap(namespacesIn)];
}

const VERBS = { GET: 'get', POST: 'create', PUT: 'update', PATCH: 'patch', DELETE: 'delete' } as const;

/** Returns the RBAC permissions that a request needs. An apply that creates an object also needs `create`. */
function callsOf({ method, path, status }: RecordedRequest): readonly Call[] {
  const { group, resource: plain, subresource, name } = resourceInPath(path);
  const resource = subresource === undefined ? plain : `${plain}/${subresource}`;
  const isCollection = name === undefined && method === 'GET';
  const verb = isCollection ? (/[?&]watch=true/.test(path) ? 'watch' : 'list') : VERBS[method];
  const call = { group, resource, verb, name };
  return method === 'PATCH' && status === 201 ? [call, { ...call, verb: 'create', name: undefined }] : [call];
}

/**
 * Returns the permissions that the chart grants for reconciling. Access to the Lease and the webhook is granted by
 * name.
 */
function grantedByChart(): readonly Permission[] {
  const files = ['operator-rules.yaml', 'secrets-rules.yaml'];
  const folder = join(import.meta.dirname, '..', '..', 'manifests/charts/etcd-operator/files');
  return permissionsOf(
    files.flatMap((file): PolicyRule[] => parse(readFileSync(join(folder, file), 'utf8'))),
  );
}

const ENCRYPTED = { security: { tls: { enabled: true, autoTLS: true } } };
/** Names that old CRDs would accept, and that cause path traversal in a URL. */
const PATH_TRAVERSAL = { security: { tls: { enabled: true, certificateSecret: '..', caSecret: '.' } } };
const ISSUED = { security: { tls: { enabled: true, issuerRef: { name: 'house' } } } };
const DELETING = { size: 3, version: '3.6.16', storage: { retentionPolicy: { whenScaled: 'Delete' } } };
const SOURCE = { name: 'old-0', peerURL: 'http://old-0.old:2380', removed: false };
const MIGRATING = {
  migration: { state: 'Paused', reason: '', message: '', wayBack: '', sourceMembers: [SOURCE] },
};
const NOTHING = { pods: 0, claims: 0, hasSet: false, record: undefined };

/** Together, these examples trigger every kind of request, regardless of the generated cases. */
const EXAMPLES: [ClusterObjectSet, ClusterObjectSet, RequestOutcome[]][] = [
  [aClusterObjectSet({ revision: 'r2', hasPolicy: true }), aClusterObjectSet(), ['done']],
  [aClusterObjectSet({ arePodsUp: false }), aClusterObjectSet(), ['done']],
  [aClusterObjectSet({ spec: DELETING, claims: 4, volumesToDelete: '3' }), aClusterObjectSet(), ['done']],
  [
    aClusterObjectSet({
      ...NOTHING,
      spec: { ...ENCRYPTED, security: { ...ENCRYPTED.security, networkPolicy: true } },
    }),
    aClusterObjectSet(),
    ['new'],
  ],
  [aClusterObjectSet({ ...NOTHING, spec: ENCRYPTED }), aClusterObjectSet(), ['done']],
  [aClusterObjectSet({ ...NOTHING, spec: ISSUED }), aClusterObjectSet(), ['new']],
  [aClusterObjectSet({ ...NOTHING, spec: PATH_TRAVERSAL }), aClusterObjectSet(), ['new']],
  [
    aClusterObjectSet({ spec: { size: 3, recovery: { generation: 2, from: 'Survivor' } } }),
    aClusterObjectSet(),
    ['new'],
  ],
  [
    aClusterObjectSet({
      record: blocked(),
      annotations: { [DISCARD_ANNOTATION]: 'true' },
      pods: 3,
      arePodsUp: false,
    }),
    aClusterObjectSet(),
    ['done'],
  ],
  [
    aClusterObjectSet({ ...NOTHING, annotations: { [RESTORE_ANNOTATION]: 'back' } }),
    aClusterObjectSet(),
    ['done'],
  ],
  [aClusterObjectSet({ ...NOTHING, isLeaving: true, status: MIGRATING }), aClusterObjectSet(), ['done']],
  [aClusterObjectSet({ isLeaving: true }), aClusterObjectSet(), ['done']],
  [aClusterObjectSet({ ...NOTHING, isLeaving: true, record: formed() }), aClusterObjectSet(), ['done']],
];

describe('a reconcile of a cluster', () => {
  const made: RecordedRequest[] = [];

  it('reads and writes nothing outside of the cluster’s namespace', async () => {
    await fc.assert(
      fc.asyncProperty(
        anyClusterObjectSet,
        anyClusterObjectSet,
        anyRequestOutcomes,
        async (world, other, fates) => {
          for (const each of await requestsOf(world, other, fates)) {
            const { method, path, body } = each;
            assert.equal(resourceInPath(path).namespace, world.namespace, `${method} ${path}`);
            const named = body === undefined ? [] : namespacesIn(JSON.parse(body));
            assert.deepEqual(
              named.filter((namespace) => namespace !== world.namespace),
              [],
              `${method} ${path}: ${body}`,
            );
            made.push(each);
          }
        },
      ),
      { numRuns: 300, examples: EXAMPLES },
    );
  });

  it('creates no backup or restore objects in another namespace either', async () => {
    for (const each of await recordBackupAndRestoreRequests()) {
      const { namespace, name } = resourceInPath(each.path);
      const named = each.body === undefined ? [] : namespacesIn(JSON.parse(each.body));
      const isFollowed = name === undefined && each.method === 'GET';
      assert.deepEqual(
        [...named, ...(isFollowed ? [] : [namespace])].filter((each) => each !== 'shop'),
        [],
        `${each.method} ${each.path}`,
      );
      made.push(each);
    }
  });

  it('needs, along with the watches, exactly the RBAC permissions that the chart grants', async () => {
    // Nodes have their own rules, which an integration test checks.
    const calls = [...made, ...(await startupRequests())]
      .filter(({ path }) => !path.startsWith('/api/v1/nodes'))
      .flatMap(callsOf);
    assert.deepEqual(comparePermissions(grantedByChart(), calls, OPERATOR_EXCEPTIONS), {
      surplus: [],
      unexpected: [],
      idle: [],
    });
  });
});
