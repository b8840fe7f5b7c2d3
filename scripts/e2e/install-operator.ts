/** Installs the CRDs and, in `in-cluster` mode, the operator. Also removes the operator after the run. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { NETWORK_POLICY_FILE } from '../chart/render-install.ts';
import { LIST_ADMISSION_RESOURCES, supportsAdmissionPolicies } from '../cluster/admission-policies.ts';
import { mustRun, runCommand } from '../run-command.ts';
import type { E2eSettings } from './e2e-settings.ts';
import { type DeploymentRef, withImage } from './operator-manifest.ts';
import { findRunningOperators } from './running-operators.ts';
import { STRICT_LABEL, strictObjects } from './strict-namespace.ts';

const root = join(import.meta.dirname, '..', '..');
export const MANIFEST = join(root, 'manifests', 'install.yaml');
const ADMISSION = join(root, 'manifests', 'admission.yaml');
const CRDS = join(root, 'manifests', 'crd');
const FIELD_MANAGER = 'quorate-e2e';

/** A Pod starts within seconds on a node that has the image. */
const ROLLOUT_SECONDS_MAX = 120;
const REMOVAL_SECONDS_MAX = 120;

export type InstalledOperator = {
  /** Undefined if each test runs its own operator on this machine. */
  readonly deployment: DeploymentRef | undefined;
  /** Removes the installed objects, except for the CRDs. Deleting the CRDs would also delete other users' clusters. */
  readonly remove: () => void;
};

/** Installs the CRDs and the operator. @throws Error if another operator is running, or if the installation fails */
export function installOperator(settings: E2eSettings, image: string): InstalledOperator {
  const { kubectl } = settings;
  if (!settings.keepDefinitions) {
    mustRun([kubectl, 'apply', '--server-side', '--force-conflicts', '-f', CRDS]);
    mustRun([kubectl, 'wait', '--for=condition=Established', '--timeout=60s', '-f', CRDS]);
  }
  if (settings.operator === 'host') {
    return { deployment: undefined, remove: () => undefined };
  }
  const others = findRunningOperators(mustRun([kubectl, 'get', 'leases', '-A', '-o', 'json']), Date.now());
  if (others.length > 0) {
    throw new Error(
      `other operators are running in this cluster: ${others.join(', ')}. Stop them, or set QUORATE_E2E_OPERATOR=host`,
    );
  }
  const { manifest, deployment } = withImage(readFileSync(MANIFEST, 'utf8'), image);
  makeStrict(kubectl, deployment.namespace);
  apply(kubectl, manifest);
  const hasPolicies = supportsAdmissionPolicies(mustRun([kubectl, ...LIST_ADMISSION_RESOURCES]));
  if (hasPolicies) {
    apply(kubectl, readFileSync(ADMISSION, 'utf8'));
  }
  const target = ['-n', deployment.namespace, `deployment/${deployment.name}`];
  mustRun([kubectl, 'rollout', 'status', ...target, `--timeout=${ROLLOUT_SECONDS_MAX}s`], {
    timeoutMs: ROLLOUT_SECONDS_MAX * 1_500,
  });
  return {
    deployment,
    remove: () => {
      const flags = ['--ignore-not-found', `--timeout=${REMOVAL_SECONDS_MAX}s`];
      if (hasPolicies) {
        runCommand([kubectl, 'delete', ...flags, '-f', ADMISSION]);
      }
      runCommand([kubectl, 'delete', ...flags, '-f', '-'], {
        input: manifest,
        timeoutMs: REMOVAL_SECONDS_MAX * 1_500,
      });
    },
  };
}

/** The operator's namespace is as strict as those of the tests. Deleting the namespace removes these objects. */
function makeStrict(kubectl: string, name: string): void {
  const namespace = {
    apiVersion: 'v1',
    kind: 'Namespace',
    metadata: { name, labels: { [STRICT_LABEL]: 'true' } },
  };
  const input = JSON.stringify({
    apiVersion: 'v1',
    kind: 'List',
    items: [namespace, ...strictObjects(name)],
  });
  mustRun([kubectl, 'apply', '-f', '-', '-f', join(root, NETWORK_POLICY_FILE)], { input });
}

function apply(kubectl: string, input: string): void {
  const flags = ['--server-side', '--force-conflicts', `--field-manager=${FIELD_MANAGER}`];
  mustRun([kubectl, 'apply', ...flags, '-f', '-'], { input });
}
