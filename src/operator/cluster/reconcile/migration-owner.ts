/** Manages the second owner of a migrating cluster's objects; see `migrationOwnerConfigMap`. */

import type { LiveObject } from '../../../adapters/kube/kube-object.ts';
import { migrationOfCluster } from '../../../cluster/members/cluster-formation-state.ts';
import type { OwnerReference } from '../../../resources/applied-object-types.ts';
import { migrationOwnerConfigMap } from '../../../resources/config-map.ts';
import { CONFIG_MAP, SECRET } from '../../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../../resources/labels.ts';
import { migrationOwnerReferenceOf } from '../../../resources/object-metadata.ts';
import { alternateSecretName, objectNamesOf } from '../../../resources/object-names.ts';
import type { ClusterObservation } from '../observe/observe-cluster.ts';
import { writeMigration } from './advance-migration.ts';
import { nameTaken } from './object-name-conflict.ts';
import type {
  ReconcileContext,
  ReconcileStep,
  ReconcileStepResult,
  StepContext,
} from './run-reconcile-steps.ts';
import { blockedBy, CONTINUE, deleteObject, failed } from './run-reconcile-steps.ts';

/** Each write triggers a reconcile. The migration does not advance before that. */
const AWAIT_WRITE: ReconcileStepResult = {
  kind: 'wait',
  why: 'protecting the objects of the cluster for the migration',
  afterMs: 2_000,
};

export function migrationOwnerUidOf({ name, markOf }: ClusterObservation): string | undefined {
  const { apiVersion, kind } = CONFIG_MAP;
  return markOf({ apiVersion, kind, metadata: { name: objectNamesOf(name).migrationOwner } })?.uid;
}

/** The applied objects get the owner from their builders. This step adds it to those that are written only once. */
export const reconcileMigrationOwner: ReconcileStep = async (context, signal) => {
  const { observed, resolved } = context;
  const migration = migrationOfCluster(observed);
  const uid = migrationOwnerUidOf(observed);
  if (migration === undefined || observed.record.kind !== 'present') {
    return observed.record.kind === 'present' ? removeMigrationOwner(context, 'Orphan', signal) : CONTINUE;
  }
  if (uid === undefined) {
    return createOwner(context, signal);
  }
  if (migration.ownerUid === uid) {
    return CONTINUE;
  }
  const owner = migrationOwnerReferenceOf(resolved.names, uid);
  const held = await addOwnerToSecrets(context, owner, signal);
  const step = { migration: { ...migration, ownerUid: uid }, formation: observed.record.record };
  const end = held ?? (await writeMigration(context, step, signal, (live) => withOwner(live, owner)));
  return end.kind === 'continue' ? AWAIT_WRITE : end;
};

async function createOwner(
  { observed, resolved, records }: ReconcileContext,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const object = migrationOwnerConfigMap(resolved);
  const title = `ConfigMap ${object.metadata.name}`;
  const created = await records.create(CONFIG_MAP, { ...object }, signal);
  const found =
    created.kind === 'conflict' ? await records.read(CONFIG_MAP, object.metadata, signal) : created;
  if (found.kind !== 'done') {
    return failed(title, found);
  }
  return isManagedForCluster(found.value, observed.name) ? AWAIT_WRITE : blockedBy(nameTaken(title));
}

/** Returns the result of the first request that fails. */
async function addOwnerToSecrets(
  { observed, resolved: { names, tls }, records }: ReconcileContext,
  owner: OwnerReference,
  signal: AbortSignal,
): Promise<ReconcileStepResult | undefined> {
  const usual =
    tls === undefined ? [] : [names.caSecret, names.serverSecret, names.peerSecret, names.agentSecret];
  for (const name of [...usual, ...usual.map(alternateSecretName)]) {
    const found = await records.read(SECRET, { namespace: observed.namespace, name }, signal);
    const outcome =
      found.kind === 'done' && isManagedForCluster(found.value, observed.name)
        ? await records.update(SECRET, withOwner(found.value, owner), signal)
        : found;
    if (outcome.kind !== 'done' && outcome.kind !== 'not-found') {
      return failed(`Secret ${name}`, outcome);
    }
  }
  return undefined;
}

function withOwner(object: LiveObject, owner: OwnerReference): LiveObject {
  const others = (object.metadata.ownerReferences ?? []).filter(({ name }) => name !== owner.name);
  return { ...object, metadata: { ...object.metadata, ownerReferences: [...others, owner] } };
}

/** With `Orphan`, the objects stay even if the EtcdCluster does not own them, as after its re-creation. */
export async function removeMigrationOwner(
  context: StepContext,
  propagation: 'Orphan' | 'Background',
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const uid = migrationOwnerUidOf(context.observed);
  const name = objectNamesOf(context.observed.name).migrationOwner;
  return uid === undefined
    ? CONTINUE
    : deleteObject(context, CONFIG_MAP, { name, uid, propagation }, signal, `ConfigMap ${name}`);
}
