import type { Outcome } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectReader, ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';

/** Removes an object that this EtcdBackup owns. An object with the same name and another owner is left alone. */
export async function removeOwnedObject(
  reader: Pick<ObjectReader, 'read'>,
  writer: Pick<ObjectWriter, 'remove'>,
  type: ResourceType,
  name: string,
  { namespace, uid: owner }: Pick<CachedBackup, 'namespace' | 'uid'>,
  signal: AbortSignal,
): Promise<Outcome<unknown>> {
  const place = { namespace, name };
  const found = await reader.read(type, place, signal);
  if (found.kind !== 'done') {
    return found;
  }
  const { uid, ownerReferences = [] } = found.value.metadata;
  return ownerReferences.some((each) => each.uid === owner)
    ? writer.remove(type, place, { uid, propagation: 'Background' }, signal)
    : found;
}
