import type { TestCluster } from './test-cluster.ts';

/**
 * Triggers a reconcile by annotating the cluster. The operator checks user-provided Secrets once a minute and, while
 * there is a problem, whenever the object changes.
 */
export async function triggerReconcile(cluster: TestCluster, why: string): Promise<void> {
  const flags = ['--overwrite', `quorate.test/look=${why.replaceAll(/[^a-z]+/gi, '-')}`];
  await cluster.space.kubectl.must(['annotate', 'etcdcluster', cluster.name, ...flags]);
}
