/**
 * Detects whether a Kubernetes cluster supports ValidatingAdmissionPolicy v1 (since 1.30), which
 * `manifests/admission.yaml` uses.
 */

/** The kubectl arguments that list the admission resources. */
export const LIST_ADMISSION_RESOURCES = [
  'api-resources',
  '--api-group=admissionregistration.k8s.io',
  '--output=name',
];

/** Returns whether the output of that kubectl command lists ValidatingAdmissionPolicy. */
export function supportsAdmissionPolicies(output: string): boolean {
  return /^validatingadmissionpolicies\./m.test(output);
}
