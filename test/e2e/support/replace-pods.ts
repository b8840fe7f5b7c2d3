import type { TestCluster } from './test-cluster.ts';
import type { TestNamespace } from './testbed.ts';

/**
 * Deletes Pods with one command, and waits until they are re-created. If `claims` is true, also deletes their PVCs.
 * Kubernetes removes a PVC only after its Pod is gone.
 */
export async function replacePods(
  { space, name: cluster }: TestCluster,
  names: readonly string[],
  options: { readonly claims?: boolean } = {},
): Promise<void> {
  const { view, kubectl } = space;
  const before = new Map(view.pods().map(({ name, uid }) => [name, uid]));
  if (options.claims === true) {
    await kubectl.must(['delete', 'pvc', '--wait=false', ...names.map((name) => `data-${name}`)]);
  }
  await kubectl.must(['delete', 'pod', '--wait=false', ...names]);
  await view.until(`${names.join(', ')} of ${cluster} are re-created`, () =>
    names.every((name) => {
      const pod = view.pod(name);
      return pod !== undefined && pod.uid !== before.get(name);
    }),
  );
}

/** Asks whether Kubernetes would evict the Pod, as in a drain. Returns the refusal, or an empty text. */
export async function requestEviction({ kubectl, namespace }: TestNamespace, name: string): Promise<string> {
  const input = JSON.stringify({ apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name, namespace } });
  const path = `/api/v1/namespaces/${namespace}/pods/${name}/eviction?dryRun=All`;
  return (await kubectl.run(['create', `--raw=${path}`, '-f', '-'], { input })).stderr;
}
