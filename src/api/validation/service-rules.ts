/** Rules about Services: what Kubernetes would refuse or ignore of them. */

import type { ClientServiceSpec, EtcdClusterSpec } from '../types/etcd-cluster.ts';
import { matches, unchanged } from './cel.ts';
import { IPV4, IPV6 } from './ip-address.ts';
import { type Rule, rulesAbout, type Transition } from './rule.ts';

const NETWORK = new RegExp(`^(${IPV4}/(3[0-2]|[12]?[0-9])|${IPV6}/(12[0-8]|1[01][0-9]|[1-9]?[0-9]))$`);

/** A label's name, as Kubernetes wants it of load balancer classes. */
const CLASS = /^([a-z0-9]([-a-z0-9.]*[a-z0-9])?\/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$/;

const serviceRule = rulesAbout<EtcdClusterSpec, ClientServiceSpec>(
  'spec.clientService',
  ({ clientService }) => clientService,
);

export const SERVICE_RULES: readonly Rule<EtcdClusterSpec>[] = [
  serviceRule({
    name: 'node-port-of-the-type',
    cel: "!has(self.nodePort) || (has(self.type) && self.type != 'ClusterIP')",
    isKept: ({ nodePort, type = 'ClusterIP' }) => nodePort === undefined || type !== 'ClusterIP',
    message:
      'clientService.nodePort needs a Service with ports on nodes: set clientService.type to NodePort or LoadBalancer, or remove nodePort',
  }),
  serviceRule({
    name: 'load-balancer-of-the-type',
    cel: "!(has(self.loadBalancerClass) || (has(self.loadBalancerSourceRanges) && self.loadBalancerSourceRanges.size() > 0)) || (has(self.type) && self.type == 'LoadBalancer')",
    isKept: ({ loadBalancerClass, loadBalancerSourceRanges = [], type }) =>
      (loadBalancerClass === undefined && loadBalancerSourceRanges.length === 0) || type === 'LoadBalancer',
    message:
      'clientService.loadBalancerClass and loadBalancerSourceRanges do nothing without a load balancer: set clientService.type to LoadBalancer, or remove them',
  }),
  serviceRule({
    name: 'load-balancer-class-is-a-name',
    cel: `!has(self.loadBalancerClass) || ${matches('self.loadBalancerClass', CLASS)}`,
    isKept: ({ loadBalancerClass }) => loadBalancerClass === undefined || CLASS.test(loadBalancerClass),
    message:
      'clientService.loadBalancerClass must look like the name of a label, such as service.k8s.aws/nlb: correct it',
  }),
  serviceRule({
    name: 'source-ranges-are-networks',
    cel: `!has(self.loadBalancerSourceRanges) || self.loadBalancerSourceRanges.all(range, ${matches('range', NETWORK)})`,
    isKept: ({ loadBalancerSourceRanges = [] }) =>
      loadBalancerSourceRanges.every((range) => NETWORK.test(range)),
    message:
      'clientService.loadBalancerSourceRanges must hold networks such as 10.0.0.0/8 or 2001:db8::/32; for one address add /32, or /128 for IPv6',
  }),
  {
    name: 'two-ip-families',
    field: 'spec',
    cel: "!has(self.ipFamilies) || self.ipFamilies.size() < 2 || (self.ipFamilies[0] != self.ipFamilies[1] && (!has(self.ipFamilyPolicy) || self.ipFamilyPolicy != 'SingleStack'))",
    isKept: ({ spec: { ipFamilies = [], ipFamilyPolicy } }) =>
      ipFamilies.length < 2 || (ipFamilies[0] !== ipFamilies[1] && ipFamilyPolicy !== 'SingleStack'),
    message:
      'ipFamilies with two entries means IPv4 and IPv6 at once, each named once, and no ipFamilyPolicy SingleStack: keep one family, or set the policy to PreferDualStack or RequireDualStack',
  },
];

export const SERVICE_TRANSITIONS: readonly Transition<EtcdClusterSpec>[] = [
  {
    name: 'load-balancer-class-stays',
    field: 'spec.clientService',
    cel: `self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || ${unchanged('loadBalancerClass')}`,
    isKept: ({ spec: { clientService: next } }, { spec: { clientService: before } }) =>
      next?.type !== 'LoadBalancer' ||
      before?.type !== 'LoadBalancer' ||
      next.loadBalancerClass === before.loadBalancerClass,
    message:
      'clientService.loadBalancerClass of a load balancer that exists cannot change: set clientService.type to ClusterIP first, then to LoadBalancer with the other class',
  },
];
