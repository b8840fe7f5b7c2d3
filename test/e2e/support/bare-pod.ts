/** Builds helper Pods that satisfy the `restricted` Pod Security level. */

/** Returns a Pod that is never restarted. `spec` is merged into the Pod spec. */
export function barePod(name: string, spec: Readonly<Record<string, unknown>>): unknown {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name, labels: { 'quorate.test/helper': name } },
    spec: {
      restartPolicy: 'Never',
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      terminationGracePeriodSeconds: 1,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: NON_ROOT_ID,
        fsGroup: NON_ROOT_ID,
        seccompProfile: { type: 'RuntimeDefault' },
      },
      ...spec,
    },
  };
}

/** The `nonroot` user of distroless images. */
const NON_ROOT_ID = 65_532;

/** Returns an unprivileged container. */
export function bareContainer(
  name: string,
  image: string,
  command: readonly string[],
): Readonly<Record<string, unknown>> {
  return {
    name,
    image,
    command,
    imagePullPolicy: 'IfNotPresent',
    resources: { requests: { cpu: '10m', memory: '64Mi' }, limits: { memory: '256Mi' } },
    securityContext: {
      allowPrivilegeEscalation: false,
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    },
  };
}
