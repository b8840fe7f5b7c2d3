/** The checks of `kubectl etcd doctor` for NetworkPolicies and for the placement of the members. */

import type { NetworkPolicy, NetworkPolicyPort } from '../../adapters/kube/kubernetes-models.ts';
import { findConcentration } from '../../cluster/members/member-nodes.ts';
import { patchCommand } from '../../resources/diagnosis/patch-command.ts';
import { jobPodLabelsOf, selectorLabelsOf } from '../../resources/labels.ts';
import type { Party } from '../../resources/network-flows.ts';
import { NETWORK_FLOWS, PARTIES } from '../../resources/network-flows.ts';
import { PORTS } from '../../resources/ports.ts';
import type { NetworkPod, TrafficVerdict } from '../../resources/read/evaluate-network-policies.ts';
import {
  bestVerdictOf,
  evaluateTraffic,
  worstVerdictOf,
} from '../../resources/read/evaluate-network-policies.ts';
import { RESTORE_PORT } from '../../resources/restore/restore-job-config.ts';
import { isPlain, tlsGoalOf } from '../../resources/tls-mode.ts';
import { type DoctorFacts, type DoctorVerdict, good, unreadable } from './doctor-verdict.ts';
import { trueCondition } from './find-problems.ts';

/** Only the operator's ingress into this namespace is checked, because the other policies of its namespace are not read. */
export function checkPolicies(facts: DoctorFacts): DoctorVerdict {
  const { cluster, policies, programs } = facts;
  if (policies === undefined) {
    return unreadable(facts, 'networkpolicies');
  }

  const results = Map.groupBy(evaluateFlows(facts, policies), ({ verdict }) => verdict);
  const [denied, unknown] = (['denied', 'unknown'] as const).map((verdict) =>
    results
      .get(verdict)
      ?.map(({ text }) => text)
      .join('; '),
  );
  const describe = `${programs.kubectl} describe networkpolicy`;
  if (denied !== undefined) {
    const enable = patchCommand(programs.kubectl, cluster.metadata.name, {
      security: { networkPolicy: true },
    });
    const remedy = cluster.spec.security?.networkPolicy ? describe : enable;
    return {
      verdict: 'bad',
      message: `the NetworkPolicies of the namespace deny these connections: ${denied}`,
      remedy,
    };
  }
  return unknown === undefined
    ? good('the NetworkPolicies of the namespace allow the connections of the members and the Jobs')
    : {
        verdict: 'unknown',
        message: `these connections depend on addresses or labels that were not compared: ${unknown}`,
        remedy: describe,
      };
}

function evaluateFlows(facts: DoctorFacts, policies: readonly NetworkPolicy[]) {
  const pods = partyPodsOf(facts);
  const hasStore = facts.backups.some(({ spec }) => spec.local === undefined);

  return NETWORK_FLOWS.flatMap(({ from: sources, to, ports = to === 'store' && hasStore ? [{}] : [] }) =>
    sources
      .filter((from) => from in pods && to !== 'operator' && ports.length > 0)
      .map((from) => {
        const verdictOf = (source: NetworkPod | undefined): TrafficVerdict =>
          verdictOfPorts(
            to,
            usedPorts(facts, ports).map((port) =>
              evaluateTraffic(policies, { ...port, from: source, to: pods[to]?.[0] }),
            ),
          );
        const numbers = [...new Set(usedPorts(facts, ports).flatMap(({ port }) => port ?? []))].join(', ');
        const text = `${PARTIES[from]} to ${PARTIES[to]}${numbers && ` (${numbers})`}`;
        return { text, verdict: worstVerdictOf((pods[from] ?? []).map(verdictOf)) };
      }),
  );
}

/** The ports of a flow are alternatives. The port behind the API server's Service is not known. */
function verdictOfPorts(to: Party, verdicts: readonly TrafficVerdict[]): TrafficVerdict {
  return to === 'api' && new Set(verdicts).size > 1 ? 'unknown' : bestVerdictOf(verdicts);
}

/** The TLS mode selects the port of the agents. Resolvers use TCP only after a response over UDP. */
function usedPorts(
  { cluster }: DoctorFacts,
  ports: readonly NetworkPolicyPort[],
): readonly NetworkPolicyPort[] {
  const unused = isPlain(tlsGoalOf(cluster.spec.security)) ? PORTS.agentTls : PORTS.agent;
  const udp = ports.filter(({ protocol }) => protocol === 'UDP');
  return udp.length > 0 ? udp : ports.filter(({ port }) => port !== unused);
}

/** A Pod is undefined if its labels are not known. */
function partyPodsOf({ cluster, operators, memberLabels }: DoctorFacts): {
  readonly [party in Party]?: readonly (NetworkPod | undefined)[];
} {
  const { name, namespace = '' } = cluster.metadata;
  const { commonMetadata, jobPodTemplate } = cluster.spec;
  const job = (task: string): NetworkPod => ({
    namespace,
    labels: {
      ...commonMetadata?.labels,
      ...jobPodTemplate?.metadata?.labels,
      ...jobPodLabelsOf(name, name, task),
    },
    portNames: { data: RESTORE_PORT },
  });
  const [operator] = operators?.length === 1 ? operators : [];
  return {
    members: [
      {
        namespace,
        labels: memberLabels ?? selectorLabelsOf(name),
        portNames: { ...PORTS, 'agent-tls': PORTS.agentTls },
      },
    ],
    jobs: [job('backup'), job('restore')],
    restore: [job('restore')],
    operator: [operator?.podLabels && { namespace: operator.namespace, labels: operator.podLabels }],
  };
}

export function checkPlacement(facts: DoctorFacts): DoctorVerdict {
  const { cluster, pods = [], nodes, programs } = facts;
  const crowded = findConcentration(pods, nodes ?? []);
  if (crowded !== undefined) {
    const isHealthy =
      trueCondition(cluster, 'Ready') !== undefined &&
      pods.every(({ ready, deleting }) => ready && !deleting);
    const remedy = isHealthy
      ? `${programs.program} replace ${cluster.metadata.name} ${crowded.member.name}`
      : `${programs.program} why ${cluster.metadata.name}`;
    return { verdict: 'warning', message: crowded.message, remedy };
  }

  const listPods = `${programs.kubectl} get pods -o wide`;
  const names = [...new Set(pods.map(({ nodeName = 'no node' }) => nodeName))].join(', ');
  if (nodes === undefined) {
    const reported = trueCondition(cluster, 'QuorumConcentrated');
    return reported === undefined
      ? {
          verdict: 'unknown',
          message: `the members run on ${names}, but the Nodes cannot be listed`,
          remedy: listPods,
        }
      : { verdict: 'warning', message: reported.message, remedy: listPods };
  }
  return pods.length === 0 || pods.some(({ nodeName }) => nodeName === undefined)
    ? { verdict: 'unknown', message: 'not all members have a node', remedy: listPods }
    : good(`the members run on ${names}, and no other node or zone would make the quorum safer`);
}
