/** Returns resources for etcd that have every value that the ResourceQuota of the test cluster requires. */
export function resourcesWith(requests: { cpu?: string; memory?: string }, memoryLimit = '1Gi') {
  return { requests: { cpu: '100m', memory: '128Mi', ...requests }, limits: { memory: memoryLimit } };
}
