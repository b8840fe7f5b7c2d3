import { membershipCallIn } from '../../src/playground/demo/membership-call-count.ts';
import type { AgentLine } from '../../src/playground/local/agent-log.ts';
import type { KubeEnvironment } from './environment.ts';
import { createHealthyCluster } from './measure-forming.ts';
import type { ClusterKind } from './measured-cluster.ts';

export type JoinResult = {
  /** From the size change until the two new voters are listed and have started. */
  readonly listedMs: number;
  /**
   * The part of `listedMs` from when etcd waited at the gate until its promotion, by the agent's clock. This is the
   * shorter time of the two new members, because one may have to wait for the other.
   */
  readonly joinMs: number;
};

const SIZE = 3;
const NEW_ORDINALS = [3, 4] as const;

/** Scales a three-member cluster to five members. */
export async function measureJoin(environment: KubeEnvironment, kind: ClusterKind): Promise<JoinResult> {
  const cluster = environment.cluster(kind);
  const endpoint = await createHealthyCluster(environment, cluster);
  const editedMs = await cluster.resize(SIZE + NEW_ORDINALS.length);
  const listedMs = await environment.prober.waitUntilHealthy({
    door: endpoint,
    voters: SIZE + NEW_ORDINALS.length,
  });
  await environment.waitUntilRunning(cluster.name, SIZE + NEW_ORDINALS.length);
  const logs = await Promise.all(
    NEW_ORDINALS.map((each) => environment.agentLines(`${cluster.name}-${each}`)),
  );
  await cluster.remove();
  return { listedMs: listedMs - editedMs, joinMs: Math.min(...logs.map(joinMsOf)) };
}

/** Returns the time from the gate to the promotion. Throws if the log lacks either entry. */
function joinMsOf(lines: readonly AgentLine[]): number {
  const gated = lines.find((line) => line['decision'] !== undefined && line['reason'] !== 'EtcdNotAsking');
  const promoted = lines.find((line) => {
    const created = membershipCallIn(line);
    return created?.call === 'MemberPromote' && created.outcome === 'done';
  });
  if (gated === undefined || promoted === undefined) {
    throw new Error(
      'cannot measure the join: the log of the new agent has no decision or no successful MemberPromote',
    );
  }
  return timeOf(promoted) - timeOf(gated);
}

function timeOf(line: AgentLine): number {
  return Date.parse(String(line['time']));
}
