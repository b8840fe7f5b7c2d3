import type { ClientServiceSpec } from '../../src/api/types/client-service-spec.ts';
import type { EtcdClusterSpec } from '../../src/api/types/etcd-cluster.ts';
import { casesOf, type RuleCase } from './rule-case.ts';

const balanced = (service: ClientServiceSpec): EtcdClusterSpec => ({
  clientService: { type: 'LoadBalancer', ...service },
});

export const SERVICE_CASES: readonly RuleCase<EtcdClusterSpec>[] = [
  ...casesOf<EtcdClusterSpec>('node-port-of-the-type', {
    invalid: [
      { clientService: { nodePort: 32379 } },
      { clientService: { type: 'ClusterIP', nodePort: 32379 } },
    ],
    valid: [{ clientService: { type: 'NodePort', nodePort: 32379 } }, balanced({ nodePort: 32379 })],
  }),
  ...casesOf<EtcdClusterSpec>('load-balancer-of-the-type', {
    invalid: [
      { clientService: { type: 'NodePort', loadBalancerClass: 'internal' } },
      { clientService: { loadBalancerSourceRanges: ['10.0.0.0/8'] } },
    ],
    valid: [balanced({}), { clientService: { loadBalancerSourceRanges: [] } }],
  }),
  ...casesOf<EtcdClusterSpec>('load-balancer-class-is-a-name', {
    invalid: [balanced({ loadBalancerClass: 'not a name' }), balanced({ loadBalancerClass: 'a/b/c' })],
    valid: [balanced({ loadBalancerClass: 'service.k8s.aws/nlb' }), balanced({ loadBalancerClass: 'x' })],
  }),
  ...casesOf<EtcdClusterSpec>('source-ranges-are-networks', {
    invalid: [
      balanced({ loadBalancerSourceRanges: ['10.0.0.0/8', '10.0.0.1'] }),
      balanced({ loadBalancerSourceRanges: ['10.0.0.0/33'] }),
      balanced({ loadBalancerSourceRanges: ['2001:db8::/129'] }),
    ],
    valid: [balanced({ loadBalancerSourceRanges: ['10.0.0.0/8', '192.0.2.7/32', '2001:db8::/32', '::/0'] })],
  }),
  ...casesOf<EtcdClusterSpec>('two-ip-families', {
    invalid: [
      { ipFamilies: ['IPv4', 'IPv4'] },
      { ipFamilies: ['IPv6', 'IPv4'], ipFamilyPolicy: 'SingleStack' },
    ],
    valid: [
      { ipFamilies: ['IPv6'] },
      { ipFamilies: ['IPv6', 'IPv4'] },
      { ipFamilyPolicy: 'PreferDualStack' },
      { ipFamilies: ['IPv4', 'IPv6'], ipFamilyPolicy: 'RequireDualStack' },
    ],
  }),
];
