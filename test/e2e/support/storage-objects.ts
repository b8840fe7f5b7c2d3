import type { Testbed } from './testbed.ts';

/** Creates a cluster-scoped object, such as a StorageClass, that is deleted with the test's namespace. */
export async function createClusterScoped(
  { space, kubectl }: Testbed,
  name: string,
  object: object,
): Promise<void> {
  const uid = await kubectl.must(['get', 'namespace', space.namespace, '-o', 'jsonpath={.metadata.uid}']);
  const ownerReferences = [{ apiVersion: 'v1', kind: 'Namespace', name: space.namespace, uid }];
  await kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ ...object, metadata: { name, ownerReferences } }),
  });
}
