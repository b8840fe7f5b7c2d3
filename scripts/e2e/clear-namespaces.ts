import { runCommand } from '../run-command.ts';

/** A label on every namespace that a run creates. Its value identifies the run. */
export const RUN_LABEL = 'quorate.test/run';
/** The name prefix of test namespaces, which distinguishes the API calls of their Pods from other calls. */
export const TEST_PREFIX = 'e2e-';

/** Pods terminate within their grace period. A deletion that takes longer is stuck. */
const DELETION_SECONDS_MAX = 180;

/**
 * Deletes all namespaces of a run and waits for the deletion. Returns kubectl's error message, or an empty string on
 * success.
 */
export function clearNamespaces(kubectl: string, run: string): string {
  const selector = `${RUN_LABEL}=${run}`;
  const listed = runCommand([kubectl, 'get', 'namespaces', '-l', selector, '-o', 'name']).stdout;
  const namespaces = listed.split('\n').flatMap((line) => line.split('/')[1] ?? []);
  for (const namespace of namespaces) {
    removeClusterFinalizers(kubectl, namespace);
  }
  const flags = ['--ignore-not-found', `--timeout=${DELETION_SECONDS_MAX}s`];
  const { code, stderr } = runCommand([kubectl, 'delete', 'namespaces', '-l', selector, ...flags], {
    timeoutMs: DELETION_SECONDS_MAX * 1_500,
  });
  return code === 0 ? '' : stderr.trim();
}

/**
 * Removes the finalizers from the clusters in a namespace. After an aborted test, no operator is left to remove them.
 */
function removeClusterFinalizers(kubectl: string, namespace: string): void {
  const listed = runCommand([kubectl, 'get', 'etcdclusters', '-n', namespace, '-o', 'name']).stdout;
  for (const name of listed.split('\n').filter((line) => line !== '')) {
    const patch = '{"metadata":{"finalizers":null}}';
    runCommand([kubectl, 'patch', '-n', namespace, name, '--type=merge', '-p', patch]);
  }
}
