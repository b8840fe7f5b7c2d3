/**
 * For any object that the API server accepts, the operator either builds the child objects or reports why it cannot.
 */
import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { planCluster } from '../../src/operator/cluster/plan/cluster-plan.ts';
import { planOldData } from '../../src/operator/cluster/plan/plan-preexisting-data-handling.ts';
import { planVolumeGrowth } from '../../src/operator/cluster/plan/plan-storage-changes.ts';
import { clusterStatus } from '../../src/operator/cluster/status/cluster-status.ts';
import { evaluateAllConditions } from '../../src/operator/cluster/status/conditions/evaluate-all-conditions.ts';
import { clusterEvents } from '../../src/operator/cluster/status/events/cluster-events.ts';
import { clusterObjects } from '../../src/resources/cluster-objects.ts';
import type { ObservedCluster, TypedCluster } from '../../src/resources/read/observed-cluster.ts';
import { readCluster } from '../../src/resources/read/parse-cluster-resource.ts';
import { resolveSpec } from '../../src/resources/resolve-spec.ts';
import { aStatefulSetOptions, someSettings } from '../resources/resolved-spec-fixture.ts';
import { anySpec } from '../resources/spec-arbitraries.ts';
import fc from '../support/fast-check.ts';
import { aNewCluster, anObservedCluster, SETTINGS } from '../support/observed-cluster-fixture.ts';
import { anyOf, installedSchema } from '../support/schema-arbitrary.ts';
import { withAnyPart } from '../support/wrong-types.ts';

const { spec: specSchema = {}, status: statusSchema = {} } = installedSchema('etcdclusters').properties ?? {};
const METADATA = { name: 'demo', namespace: 'shop', uid: 'cluster-uid', resourceVersion: '7', generation: 1 };

/** A valid spec with one arbitrary field. Fully arbitrary specs almost never pass validation. */
const almostGoodSpec = fc
  .tuple(
    anySpec,
    fc.oneof(
      ...Object.entries(specSchema.properties ?? {}).map(([name, schema]) =>
        anyOf(schema).map((value) => ({ [name]: value })),
      ),
    ),
  )
  .map(([spec, part]) => ({ ...spec, ...part }));

/** An EtcdCluster whose spec and status are generated or absent. */
function anObject(spec: fc.Arbitrary<unknown>, status: fc.Arbitrary<unknown>): fc.Arbitrary<TypedCluster> {
  return fc
    .record(
      {
        spec: fc.option(spec, { nil: undefined }),
        status: fc.option(status, { nil: undefined }),
      },
      { noNullPrototype: true },
    )
    .map(({ spec, status }) =>
      readCluster({
        metadata: METADATA,
        ...(spec === undefined ? {} : { spec }),
        ...(status === undefined ? {} : { status }),
      }),
    );
}

const anyValid = anObject(fc.oneof(almostGoodSpec, anyOf(specSchema)), anyOf(statusSchema));
const anyAtAll = anObject(
  withAnyPart(fc.oneof(almostGoodSpec, anyOf(specSchema))),
  withAnyPart(anyOf(statusSchema)),
);

const WORLDS: Readonly<Record<string, ObservedCluster>> = {
  'a new cluster': aNewCluster().observed,
  'a running cluster': anObservedCluster(3).observed,
  'a cluster whose agents do not respond': anObservedCluster(3).withUnreachableAgents(0, 1, 2).observed,
};

/** Returns everything that a reconcile computes from an object, including the objects that it would apply. */
function computeReconcile(world: ObservedCluster, cluster: TypedCluster) {
  const observed = { ...world, cluster };
  const resolved = resolveSpec(
    { name: 'demo', namespace: 'shop', uid: 'u', spec: cluster.spec },
    someSettings(),
    'plain',
  );
  const plan = planCluster(observed, { spec: 'reason' in resolved ? resolved : undefined });
  const status = clusterStatus(observed, plan, evaluateAllConditions(observed, plan), SETTINGS);
  clusterEvents(cluster.status, status);
  planOldData(observed);
  planVolumeGrowth(observed);
  const isBuilt = plan.blocked === undefined && !('reason' in resolved);
  return { plan, status, objects: isBuilt ? clusterObjects(resolved, aStatefulSetOptions()) : [] };
}

describe('any object that the CRD schema accepts', () => {
  for (const [which, world] of Object.entries(WORLDS)) {
    it(`gets a plan and a status in ${which}, and is either built or blocked with a message`, () => {
      fc.assert(
        fc.property(anyValid, (cluster) => {
          const { plan, status, objects } = computeReconcile(world, cluster);
          assert.ok(status.conditions !== undefined && status.conditions.length > 0);
          if (plan.blocked !== undefined) {
            assert.notEqual(plan.blocked.message, '');
            assert.equal(plan.size.replicas, world.statefulSet?.replicas ?? 0);
            assert.notEqual(plan.rollout.kind, 'replace');
          } else {
            assert.ok(objects.length > 0);
          }
        }),
        { numRuns: 300 },
      );
    });
  }
});

describe('any object that an API server without the CRD schema accepts', () => {
  for (const [which, world] of Object.entries(WORLDS)) {
    it(`gets a status in ${which}, and nothing is built from a spec with wrong types`, () => {
      fc.assert(
        fc.property(anyAtAll, (cluster) => {
          const { plan, status, objects } = computeReconcile(world, cluster);
          const { fault } = cluster;
          fc.pre(fault !== undefined);
          assert.equal(plan.blocked?.reason, 'SpecInvalid');
          assert.ok(plan.blocked.message.startsWith(`${fault.field} ${fault.message}`));
          assert.equal(status.phase, 'Failed');
          assert.ok(status.message?.includes(fault.field));
          assert.deepEqual(objects, []);
          assert.equal(plan.size.replicas, world.statefulSet?.replicas ?? 0);
          assert.notEqual(plan.rollout.kind, 'replace');
        }),
        { numRuns: 300 },
      );
    });
  }
});
