/**
 * Rules about `podTemplate.spec`: what is plain to see of it. A schema cannot look into it, so policies do; whatever else
 * would change what members need is found by the operator, when it builds their Pods.
 */

import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { PassThrough } from '../types/kubernetes.ts';
import { given, texts } from './cel.ts';
import { CONTAINER_FIELDS, MEMBERS_CONTAINERS, MEMBERS_VOLUMES, POD_FIELDS } from './members-pods.ts';
import { type Rule, rulesAbout } from './rule.ts';

const PIECE = 'spec.podTemplate.spec';
const aboutPiece = rulesAbout<EtcdClusterSpec, PassThrough>(PIECE, ({ podTemplate }) => podTemplate?.spec);
const ofPod = Object.keys(POD_FIELDS);
const ofContainers = Object.keys(CONTAINER_FIELDS).filter((path) => !path.includes('.'));

export const POD_RULES: readonly Rule<EtcdClusterSpec>[] = [
  pieceRule({
    name: 'pod-fields-of-members',
    policyCel: `${texts(ofPod)}.all(name, !(name in object.${PIECE}))`,
    isKept: (piece) => ofPod.every((name) => !Object.hasOwn(piece, name)),
    message: `podTemplate.spec must not set ${ofPod.join(', ')}, by which members are found, stopped and started again: remove them; podTemplate.terminationGracePeriodSeconds and podTemplate.spec.serviceAccountName can be set`,
  }),
  pieceRule({
    name: 'containers-of-members',
    policyCel: ['containers', 'initContainers']
      .map((list) =>
        everyItem(
          list,
          `!(item.name in ${texts(MEMBERS_CONTAINERS)}) || ${texts(ofContainers)}.all(name, !(name in item))`,
        ),
      )
      .join(' && '),
    isKept: (piece) =>
      [...itemsIn(piece, 'containers'), ...itemsIn(piece, 'initContainers')].every(
        (item) =>
          !MEMBERS_CONTAINERS.includes(String(item['name'])) ||
          ofContainers.every((name) => !Object.hasOwn(item, name)),
      ),
    message: `podTemplate.spec must not set ${ofContainers.join(', ')} of the containers ${MEMBERS_CONTAINERS.join(', ')}, by which etcd starts only as its agent has decided: remove them; image sets that of etcd, and etcd its options`,
  }),
  pieceRule({
    name: 'volumes-of-members',
    policyCel: everyItem('volumes', `!(item.name in ${texts(MEMBERS_VOLUMES)})`),
    isKept: (piece) => itemsIn(piece, 'volumes').every(({ name }) => !MEMBERS_VOLUMES.includes(String(name))),
    message: `podTemplate.spec.volumes must not name ${MEMBERS_VOLUMES.join(', ')}, which are the members’ own: choose other names`,
  }),
];

/** Of items that have a name; others are the operator's to explain. */
function everyItem(list: string, condition: string): string {
  const items = `object.${PIECE}.${list}`;
  return `(!has(${items}) || ${items} == null || ${items}.all(item, !has(item.name) || ${condition}))`;
}

function itemsIn(piece: PassThrough, list: string): readonly PassThrough[] {
  const items = piece[list];
  return Array.isArray(items) ? items.filter((item) => typeof item === 'object' && item !== null) : [];
}

function pieceRule(rule: {
  readonly name: string;
  readonly policyCel: string;
  readonly isKept: (piece: PassThrough) => boolean;
  readonly message: string;
}): Rule<EtcdClusterSpec> {
  return aboutPiece({
    ...rule,
    cel: undefined,
    // One that had it before there was a policy can be changed otherwise.
    policyCel: `!(${given(`object.${PIECE}`)}) || (oldObject != null && ${given(`oldObject.${PIECE}`)} && oldObject.${PIECE} == object.${PIECE}) || (${rule.policyCel})`,
  });
}
