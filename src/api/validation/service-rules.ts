/** Validation rules for Service settings that Kubernetes would reject or ignore. */

import type { ClientServiceSpec } from '../types/client-service-spec.ts';
import type { EtcdClusterSpec } from '../types/etcd-cluster.ts';
import { celMatches, celUnchanged } from './cel.ts';
import { IPV4, IPV6 } from './ip-address.ts';
import { type Rule, ruleFactoryFor, type Transition } from './rule-definition.ts';

const NETWORK = new RegExp(`^(${IPV4}/(3[0-2]|[12]?[0-9])|${IPV6}/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))$`);

/** Matches a label key, which is the format that Kubernetes requires for a load balancer class. */
const CLASS = /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;

const serviceRule = ruleFactoryFor<EtcdClusterSpec, ClientServiceSpec>(
  'spec.clientService',
  ({ clientService }) => clientService,
);

export const SERVICE_RULES: readonly Rule<EtcdClusterSpec>[] = [
  serviceRule({
    name: 'node-port-of-the-type',
    cel: "!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')",
    isSatisfied: ({ nodePort, type = 'ClusterIP' }) => nodePort === undefined || type !== 'ClusterIP',
    message:
      'clientService.nodePort requires a Service type with node ports: set clientService.type to NodePort or LoadBalancer, or remove nodePort',
  }),
  serviceRule({
    name: 'load-balancer-of-the-type',
    cel: "!(has(self.loadBalancerClass) || (has(self.loadBalancerSourceRanges) && self.loadBalancerSourceRanges.size() > 0)) || (has(self.type) && self.type == 'LoadBalancer')",
    isSatisfied: ({ loadBalancerClass, loadBalancerSourceRanges = [], type }) =>
      (loadBalancerClass === undefined && loadBalancerSourceRanges.length === 0) || type === 'LoadBalancer',
    message:
      'clientService.loadBalancerClass and loadBalancerSourceRanges apply only to a load balancer: set clientService.type to LoadBalancer, or remove them',
  }),
  serviceRule({
    name: 'load-balancer-class-is-a-name',
    cel: `!has(self.loadBalancerClass) || ${celMatches('self.loadBalancerClass', CLASS)}`,
    isSatisfied: ({ loadBalancerClass }) => loadBalancerClass === undefined || CLASS.test(loadBalancerClass),
    message:
      'clientService.loadBalancerClass must have the format of a label key, such as service.k8s.aws/nlb: correct the value',
  }),
  serviceRule({
    name: 'source-ranges-are-networks',
    cel: `!has(self.loadBalancerSourceRanges) || self.loadBalancerSourceRanges.all(range, ${celMatches('range', NETWORK)})`,
    isSatisfied: ({ loadBalancerSourceRanges = [] }) =>
      loadBalancerSourceRanges.every((range) => NETWORK.test(range)),
    message:
      'clientService.loadBalancerSourceRanges must contain CIDR ranges such as 10.0.0.0/8 or 2001:db8::/32: for a single address, append /32 (IPv4) or /128 (IPv6)',
  }),
  {
    name: 'two-ip-families',
    field: 'spec',
    cel: "!has(self.ipFamilies) || self.ipFamilies.size() < 2 || (self.ipFamilies[0] != self.ipFamilies[1] && (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy != 'SingleStack'))",
    isSatisfied: ({ spec: { ipFamilies = [], ipFamilyPolicy } }) =>
      ipFamilies.length < 2 || (ipFamilies[0] !== ipFamilies[1] && ipFamilyPolicy !== 'SingleStack'),
    message:
      'ipFamilies with two entries must list IPv4 and IPv6 once each, and cannot be used with ipFamilyPolicy SingleStack: list one family, or list both and set ipFamilyPolicy to PreferDualStack or RequireDualStack',
  },
];

export const SERVICE_TRANSITIONS: readonly Transition<EtcdClusterSpec>[] = [
  {
    name: 'load-balancer-class-stays',
    field: 'spec.clientService',
    cel: `self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || ${celUnchanged('loadBalancerClass')}`,
    isSatisfied: ({ spec: { clientService: next } }, { spec: { clientService: before } }) =>
      next?.type !== 'LoadBalancer' ||
      before?.type !== 'LoadBalancer' ||
      next.loadBalancerClass === before.loadBalancerClass,
    message:
      'clientService.loadBalancerClass cannot be changed on an existing load balancer: set clientService.type to ClusterIP first, and then to LoadBalancer with the new class',
  },
];
