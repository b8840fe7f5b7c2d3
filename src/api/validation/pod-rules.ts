/**
 * Validation rules for the obvious errors in `podTemplate.spec`. A schema cannot inspect this field, so admission
 * policies check these rules. The operator detects all other unsafe changes when it builds the member Pods.
 */

import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import type { PassThrough } from '../types/kubernetes.ts';
import { celHas, celStringList } from './cel.ts';
import {
  MEMBER_CONTAINERS,
  MEMBER_VOLUMES,
  PROTECTED_CONTAINER_FIELDS,
  PROTECTED_POD_FIELDS,
} from './protected-pod-fields.ts';
import { type Rule, ruleFactoryFor } from './rule-definition.ts';

const PATCH_PATH = 'spec.podTemplate.spec';
const ruleForPatch = ruleFactoryFor<EtcdClusterSpec, PassThrough>(
  PATCH_PATH,
  ({ podTemplate }) => podTemplate?.spec,
);
const podFields = Object.keys(PROTECTED_POD_FIELDS);
const containerFields = Object.keys(PROTECTED_CONTAINER_FIELDS).filter((path) => !path.includes('.'));

export const POD_RULES: readonly Rule<EtcdClusterSpec>[] = [
  patchRule({
    name: 'pod-fields-of-members',
    policyCel: `${celStringList(podFields)}.all(name, !(name in object.${PATCH_PATH}))`,
    isSatisfied: (patch) => podFields.every((name) => !Object.hasOwn(patch, name)),
    message: `podTemplate.spec must not set ${podFields.join(', ')}, because these fields control how members are discovered, stopped and restarted: remove them; you can set podTemplate.terminationGracePeriodSeconds and podTemplate.spec.serviceAccountName instead`,
  }),
  patchRule({
    name: 'containers-of-members',
    policyCel: ['containers', 'initContainers']
      .map((list) =>
        everyItem(
          list,
          `!(item.name in ${celStringList(MEMBER_CONTAINERS)}) || ${celStringList(containerFields)}.all(name, !(name in item))`,
        ),
      )
      .join(' && '),
    isSatisfied: (patch) =>
      [...itemsIn(patch, 'containers'), ...itemsIn(patch, 'initContainers')].every(
        (item) =>
          !MEMBER_CONTAINERS.includes(String(item['name'])) ||
          containerFields.every((name) => !Object.hasOwn(item, name)),
      ),
    message: `podTemplate.spec must not set ${containerFields.join(', ')} on the containers ${MEMBER_CONTAINERS.join(', ')}, because the agent must control how etcd starts: remove these fields, and use spec.image for the etcd image and spec.etcd for etcd options`,
  }),
  patchRule({
    name: 'volumes-of-members',
    policyCel: everyItem('volumes', `!(item.name in ${celStringList(MEMBER_VOLUMES)})`),
    isSatisfied: (patch) =>
      itemsIn(patch, 'volumes').every(({ name }) => !MEMBER_VOLUMES.includes(String(name))),
    message: `podTemplate.spec.volumes must not use the reserved names ${MEMBER_VOLUMES.join(', ')}: choose other volume names`,
  }),
];

/**
 * Returns CEL that tests `condition` for every list item that has a name. The operator reports items without a name.
 */
function everyItem(list: string, condition: string): string {
  const items = `object.${PATCH_PATH}.${list}`;
  return `(!has(${items}) || ${items} == null || ${items}.all(item, !has(item.name) || ${condition}))`;
}

function itemsIn(patch: PassThrough, list: string): readonly PassThrough[] {
  const items = patch[list];
  return Array.isArray(items) ? items.filter((item) => typeof item === 'object' && item !== null) : [];
}

function patchRule(rule: {
  readonly name: string;
  readonly policyCel: string;
  readonly isSatisfied: (patch: PassThrough) => boolean;
  readonly message: string;
}): Rule<EtcdClusterSpec> {
  return ruleForPatch({
    ...rule,
    cel: undefined,
    // An object that had this patch before the policy was installed can still be updated if the patch is unchanged.
    policyCel: `!(${celHas(`object.${PATCH_PATH}`)}) || (oldObject != null && ${celHas(`oldObject.${PATCH_PATH}`)} && oldObject.${PATCH_PATH} == object.${PATCH_PATH}) || (${rule.policyCel})`,
  });
}
