/** Implements `make uninstall`: removes the operator and the CRDs, unless that would also delete etcd clusters. */
import { LIST_ADMISSION_RESOURCES, supportsAdmissionPolicies } from './admission-policies.ts';

/** Runs kubectl, and returns its output or its error message. */
export type Kubectl = (
  args: readonly string[],
) => { readonly ok: true; readonly output: string } | { readonly ok: false; readonly stderr: string };

export type UninstallResult = { readonly kind: 'done' } | { readonly kind: 'refused'; readonly why: string };

const CLUSTER_CRD = 'customresourcedefinition/etcdclusters.etcd.etcd.io';
/** Pods terminate within their grace period, one minute by default, and some Pods terminate one after another. */
const REMOVAL_TIMEOUT = '--timeout=300s';

/** The paths of the manifests that were applied. */
export type Manifests = {
  readonly operator: string;
  /** Requires Kubernetes 1.30 or newer. */
  readonly admission: string;
};

/**
 * Deletes the objects in `manifests`. Deleting a CRD deletes its objects, and the finalizer of an EtcdCluster needs a
 * running operator. Clusters are therefore deleted first, and only with `force`. A failure to list the clusters does
 * not mean that there are none.
 */
export function uninstall(kubectl: Kubectl, manifests: Manifests, force: boolean): UninstallResult {
  const defined = kubectl(['get', CLUSTER_CRD, '--ignore-not-found', '--output=name']);
  if (!defined.ok) {
    return refused(`failed to check for etcd clusters: ${defined.stderr}`);
  }
  const isDefined = defined.output.trim() !== '';
  if (isDefined) {
    const format = '--output=jsonpath={range .items[*]}{.metadata.namespace}/{.metadata.name}{"\\n"}{end}';
    const listed = kubectl(['get', 'etcdclusters', '--all-namespaces', format]);
    if (!listed.ok) {
      return refused(`failed to check for etcd clusters: ${listed.stderr}`);
    }
    const clusters = listed.output
      .trim()
      .split('\n')
      .filter((line) => line !== '');
    if (clusters.length > 0 && !force) {
      return refused(
        `these etcd clusters would also be deleted: ${clusters.join(', ')}. Delete them first, or set FORCE=1`,
      );
    }
    if (clusters.length > 0) {
      const deleted = kubectl(['delete', 'etcdclusters', '--all', '--all-namespaces', REMOVAL_TIMEOUT]);
      if (!deleted.ok) {
        return refused(
          `failed to delete the etcd clusters, so the operator stays installed: ${deleted.stderr}`,
        );
      }
    }
  }
  const kinds = kubectl(LIST_ADMISSION_RESOURCES);
  if (!kinds.ok) {
    return refused(`failed to check for admission policy support: ${kinds.stderr}`);
  }
  if (isDefined) {
    // The finalizer of a restore in progress also needs the operator.
    const restores = kubectl(['delete', 'etcdrestores', '--all', '--all-namespaces', REMOVAL_TIMEOUT]);
    if (!restores.ok) {
      return refused(
        `failed to delete the EtcdRestores, so the operator stays installed: ${restores.stderr}`,
      );
    }
  }
  // Delete the admission policies first, because they refer to the kinds that the CRDs define.
  const files = [
    ...(supportsAdmissionPolicies(kinds.output) ? [manifests.admission] : []),
    manifests.operator,
  ];
  const names = files.map((file) => `--filename=${file}`);
  const removed = kubectl(['delete', '--ignore-not-found', REMOVAL_TIMEOUT, ...names]);
  return removed.ok ? { kind: 'done' } : refused(removed.stderr);
}

function refused(why: string): UninstallResult {
  return { kind: 'refused', why };
}
