import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { Outcome } from '../../../../src/adapters/kube/api-call-outcome.ts';
import { replaceLostVolume } from '../../../../src/operator/cluster/reconcile/replace-volumes.ts';
import type { AnyModel } from '../../../support/any-object.ts';
import { anObservedCluster } from '../../../support/observed-cluster-fixture.ts';
import { NOW_MS } from '../../../support/observed-objects-fixture.ts';
import { pagedList } from '../../../support/paged-list.ts';

const HOSTNAME = 'kubernetes.io/hostname';
const STRANDED = {
  nodeName: undefined,
  ready: false,
  agent: { kind: 'never' },
  createdAtMs: NOW_MS - 5_000,
  problem: { reason: 'Unschedulable', message: '1 node(s) had volume node affinity conflict' },
} as const;
const GONE = ['PersistentVolumeClaim data-demo-2 claim-2', 'Pod demo-2 pod-2'];

type Situation = {
  readonly pods?: Readonly<Record<number, object>>;
  /** The node affinity of the volume. */
  readonly affinity?: readonly object[];
  /** The taints of each Node that the volume selects. Undefined if the operator may not list Nodes. */
  readonly nodes?: readonly (readonly string[])[] | undefined;
};

const object = (name: string, uid: string, spec: object) => ({
  metadata: { name, uid, resourceVersion: '7' },
  spec,
});

/** Returns the objects that are deleted when member 2 cannot be scheduled. */
async function removedWith(
  t: TestContext,
  { pods, affinity, ...rest }: Situation,
): Promise<readonly string[]> {
  const nodes = 'nodes' in rest ? rest.nodes : [['node.kubernetes.io/out-of-service']];
  const matchExpressions = affinity ?? [{ key: HOSTNAME, operator: 'In', values: ['node-2'] }];
  const { observed } = Object.entries(pods ?? { 2: STRANDED }).reduce(
    (cluster, [ordinal, fields]) => cluster.pod(Number(ordinal), fields),
    anObservedCluster(),
  );
  const removed: string[] = [];
  const announced: string[] = [];
  const end = await replaceLostVolume(
    {
      observed: { ...observed, namespace: 'shop' },
      announce: (reason) => announced.push(reason),
      reader: {
        read: async ({ kind }, { name }): Promise<Outcome<AnyModel>> => ({
          kind: 'done',
          value:
            kind === 'PersistentVolume'
              ? object(name, 'volume', {
                  claimRef: { uid: 'claim-2' },
                  nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
                })
              : object(name, 'claim-2', { volumeName: 'pv' }),
        }),
        list: async (type, query, signal) => {
          assert.equal(query.labelSelector, `${HOSTNAME}=node-2`);
          const items = (nodes ?? []).map((taints, index) =>
            object(`node-${index}`, 'node', { taints: taints.map((key) => ({ key, effect: 'NoExecute' })) }),
          );
          return nodes === undefined
            ? { kind: 'refused', status: 403, reason: 'Forbidden', message: 'nodes is forbidden' }
            : pagedList(items)(type, query, signal);
        },
      },
      writer: {
        remove: async ({ kind }, { name }, options) => {
          removed.push(`${kind} ${name} ${options.uid}`);
          return { kind: 'done', value: 'accepted' };
        },
      },
    },
    t.signal,
  );
  assert.equal(end.kind, 'continue');
  assert.deepEqual(announced, removed.length === 0 ? [] : ['VolumeGivenUp']);
  return removed;
}

describe('a local volume is abandoned, and its Pod is replaced,', () => {
  it('when its node is out of service', async (t) => {
    assert.deepEqual(await removedWith(t, {}), GONE);
  });

  it('when its Node was deleted and did not return within a minute', async (t) => {
    assert.deepEqual(await removedWith(t, { nodes: [] }), []);
    const late = { 2: { ...STRANDED, createdAtMs: NOW_MS - 60_000 } };
    assert.deepEqual(await removedWith(t, { nodes: [], pods: late }), GONE);
  });
});

describe('a volume is retained', () => {
  const cases: readonly (readonly [string, Situation])[] = [
    ['while its node may return', { nodes: [['node.kubernetes.io/unreachable']] }],
    ['if the operator may not list Nodes', { nodes: undefined }],
    [
      'if any node in a zone can use it',
      { affinity: [{ key: 'topology.kubernetes.io/zone', operator: 'In', values: ['a'] }] },
    ],
    [
      'if two nodes share it',
      { affinity: [{ key: HOSTNAME, operator: 'In', values: ['node-1', 'node-2'] }] },
    ],
    ['while its Pod is scheduled', { pods: {} }],
    ['while the other members have no quorum', { pods: { 1: { ready: false }, 2: STRANDED } }],
  ];
  for (const [when, situation] of cases) {
    it(when, async (t) => {
      assert.deepEqual(await removedWith(t, situation), []);
    });
  }
});
