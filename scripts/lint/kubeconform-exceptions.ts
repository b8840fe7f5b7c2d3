/**
 * The kinds that kubeconform cannot validate, by `apiVersion/Kind`, with the reason. An unused entry fails the lint.
 */
export const KUBECONFORM_EXCEPTIONS: Readonly<Record<string, string>> = {
  'monitoring.coreos.com/v1/ServiceMonitor':
    'Its schema belongs to the Prometheus operator and comes with its CRDs.',
  'monitoring.coreos.com/v1/PodMonitor':
    'Its schema belongs to the Prometheus operator and comes with its CRDs.',
  'monitoring.coreos.com/v1/PrometheusRule':
    'Its schema belongs to the Prometheus operator and comes with its CRDs.',
};
