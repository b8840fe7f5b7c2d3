import { valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import type { ObjectReader, ObjectWriter } from '../../adapters/kube/object-client-interface.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import type { CachedBackup } from '../../resources/read/parse-backup-resource.ts';
import { deleteOrRetry, isOwnedBy } from '../objects/ownership.ts';

/** Removes an object that this EtcdBackup owns. An object with the same name and another owner is left alone. */
export async function removeOwnedObject(
  deps: { readonly reader: Pick<ObjectReader, 'read'>; readonly writer: Pick<ObjectWriter, 'remove'> },
  type: ResourceType,
  name: string,
  { namespace, uid }: Pick<CachedBackup, 'namespace' | 'uid'>,
  signal: AbortSignal,
): Promise<void> {
  const found = valueOrRetry(
    `${type.kind} ${name}`,
    await deps.reader.read(type, { namespace, name }, signal),
  );
  if (found !== undefined && isOwnedBy(found, uid)) {
    await deleteOrRetry(deps, type, { namespace, name, uid: found.metadata.uid }, signal, {
      propagation: 'Background',
    });
  }
}
