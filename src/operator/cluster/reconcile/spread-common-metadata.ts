/** Adds `spec.commonMetadata` to the existing objects that are not applied: the formation record, PVCs and Secrets. */

import { isDeepStrictEqual } from 'node:util';
import type { ResourceType } from '../../../adapters/kube/resource-type.ts';
import { CLAIM, CONFIG_MAP, SECRET } from '../../../resources/kubernetes-resource-kinds.ts';
import { isManagedForCluster } from '../../../resources/labels.ts';
import { withCommonMetadata } from '../../../resources/object-metadata.ts';
import {
  alternateSecretName,
  userConnectionSecretOf,
  userTlsSecretOf,
} from '../../../resources/object-names.ts';
import type { ResolvedSpec } from '../../../resources/resolved-spec.ts';
import {
  CONTINUE,
  failed,
  type ReconcileContext,
  type ReconcileStep,
  type ReconcileStepResult,
  runForEach,
} from './run-reconcile-steps.ts';

const FIELD_MANAGER = 'quorate-metadata';

export const spreadCommonMetadata: ReconcileStep = async (context, signal) => {
  const { observed, resolved, state } = context;
  const { commonMetadata } = resolved.spec;
  const content = [commonMetadata, observed.claims.map(({ uid }) => uid)];
  if (commonMetadata === undefined || state.applied.isDone(FIELD_MANAGER, content)) {
    return CONTINUE;
  }

  const objects: readonly (readonly [ResourceType, string])[] = [
    [CONFIG_MAP, resolved.names.formation],
    ...observed.claims.map(({ name }) => [CLAIM, name] as const),
    ...secretNamesOf(resolved).map((name) => [SECRET, name] as const),
  ];
  const end = await runForEach(objects, ([type, name]) => addMetadata(context, type, name, signal));
  if (end.kind === 'continue') {
    state.applied.markDone(FIELD_MANAGER, content);
  }
  return end;
};

function secretNamesOf({ names, spec }: ResolvedSpec): readonly string[] {
  const ofUsers = (spec.security?.auth?.users ?? []).flatMap(({ name }) => [
    userTlsSecretOf(names.cluster, name),
    userConnectionSecretOf(names.cluster, name),
  ]);
  const own = Object.entries(names).flatMap(([field, name]) => (field.endsWith('Secret') ? [name] : []));
  return [...own, ...ofUsers].flatMap((name) => [name, alternateSecretName(name)]);
}

async function addMetadata(
  { observed, resolved, reader, writer, records }: ReconcileContext,
  type: ResourceType,
  name: string,
  signal: AbortSignal,
): Promise<ReconcileStepResult> {
  const { namespace } = observed;
  const what = `spec.commonMetadata on ${type.kind} ${name}`;
  const found = await reader.read(type, { namespace, name }, signal);
  if (found.kind !== 'done') {
    // Without the permission, the operator has no Secrets in this namespace.
    const isForbidden = type === SECRET && found.kind === 'refused' && found.status === 403;
    return found.kind === 'not-found' || isForbidden ? CONTINUE : failed(what, found);
  }

  const { commonMetadata, storage } = resolved.spec;
  const desired = withCommonMetadata(
    (type === CLAIM && storage?.volumeClaimTemplate?.metadata) || {},
    commonMetadata,
  );
  const { metadata } = found.value;
  const changed = { ...metadata, ...withCommonMetadata(desired, metadata) };
  if (
    isDeepStrictEqual(changed, metadata) ||
    (type !== CLAIM && !isManagedForCluster(found.value, observed.name))
  ) {
    return CONTINUE;
  }

  const outcome =
    type === CLAIM
      ? await writer.apply(
          type,
          { metadata: { namespace, name, uid: metadata.uid, ...desired } },
          signal,
          FIELD_MANAGER,
        )
      : await records.update(type, { ...found.value, metadata: changed }, signal);
  return outcome.kind === 'done' ? CONTINUE : failed(what, outcome);
}
