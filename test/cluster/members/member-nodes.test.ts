import assert from 'node:assert/strict';
import { it } from 'node:test';
import { explainUnschedulable, findConcentration } from '../../../src/cluster/members/member-nodes.ts';
import { findCause } from '../../../src/resources/diagnosis/look-up-problem-advice.ts';

const aNode = (name: string, zone = 'a', ...keys: string[]) => ({
  name,
  labels: { host: name, 'topology.kubernetes.io/zone': zone },
  taints: keys.map((key) => ({ key, effect: 'NoSchedule' })),
});
const onHost = (name: string) => ({
  nodeSelectorTerms: [{ matchExpressions: [{ key: 'host', operator: 'In', values: [name] }] }],
});
const NODES = [
  aNode('control', 'a', 'control-plane'),
  aNode('drained', 'a', 'node.kubernetes.io/unschedulable'),
  aNode('free'),
];

for (const [placement, volume, cause, fact] of [
  [{}, onHost('drained'), 'VolumeNodeUnavailable', 'drained is cordoned'],
  [{}, onHost('deleted'), 'VolumeNodeUnavailable', 'no Node has the label host=deleted'],
  [{}, onHost('control'), 'TaintNotTolerated', 'control-plane on control'],
  [{ nodeSelector: { pool: 'etcd' } }, undefined, 'NodeSelectorUnmatched', 'match no node'],
  [{ terms: onHost('free') }, onHost('control'), 'NodeSelectorUnmatched', 'that can use its volume'],
  [{ terms: onHost('drained') }, undefined, 'Unschedulable', 'drained is cordoned'],
] as const) {
  it(`an unschedulable Pod has the cause ${cause}: ${fact}`, () => {
    const message = explainUnschedulable(placement, volume, NODES) ?? '';
    assert.ok(message.includes(fact), message);
    assert.equal(findCause({ reason: 'Unschedulable', message }), cause);
  });
}

it('nothing is claimed if a node suits the Pod and its volume', () => {
  const tolerations = [{ key: 'control-plane', operator: 'Exists' }];
  assert.equal(explainUnschedulable({ tolerations }, onHost('control'), NODES), undefined);
});

for (const [title, used, nodes, expected] of [
  ['one node of two', 'xxx', [aNode('x'), aNode('y')], /on the node x.*on the node y instead/],
  ['the only usable node', 'xxx', [aNode('x'), aNode('y', 'b', 'control-plane')], /^$/],
  ['both of two nodes', 'xxy', [aNode('x'), aNode('y')], /^$/],
  ['the only zone', 'xyz', [aNode('x'), aNode('y'), aNode('z')], /^$/],
  [
    'two zones of three',
    'xyz',
    [aNode('x'), aNode('y'), aNode('z', 'b'), aNode('w', 'c')],
    /in the zone a.*zone c instead/,
  ],
] as const) {
  it(`a quorum is reported as concentrated only if a move would help: ${title}`, () => {
    const pods = [...used].map((nodeName, ordinal) => Object({ name: `demo-${ordinal}`, nodeName }));
    assert.match(findConcentration(pods, nodes)?.message ?? '', expected);
  });
}
