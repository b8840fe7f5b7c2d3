/** Connects the production agents to the operator and to restore Jobs. */
import { StatusPublisher } from '../../../src/agent/http/status-long-poll-publisher.ts';
import type { EtcdId } from '../../../src/model/member.ts';
import type { AgentPorts } from '../agent-process.ts';
import type { Agent } from '../agent-state.ts';
import { truthOf } from '../etcd-state.ts';
import { NAMES } from '../world.ts';
import type { Stage } from './stage.ts';

export function connectAgent(stage: Stage, ports: AgentPorts, agent: Agent): AgentPorts {
  const { world } = stage;
  const { pod } = agent;
  const self = {
    names: NAMES,
    ordinal: pod.ordinal,
    podUid: pod.uid,
    etcdVersion: world.version,
    quotaBytes: 2 ** 31,
    comparesHashes: true,
  };
  const publisher = new StatusPublisher(
    { ...self, ...(stage.isEphemeral ? { canStopEtcd: true } : {}) },
    ports.clock,
  );
  stage.publishers.set(agent, publisher);
  return {
    ...ports,
    onDecision: (view, decision, sinceMs) => publisher.publish(view, decision, sinceMs),
    maintenance: {
      ...ports.maintenance,
      status: async (url, signal) => {
        const answer = await ports.maintenance.status(url, signal);
        if (answer.kind !== 'answered') {
          return answer;
        }
        const { clusterId, raftAppliedIndex } = answer.value;
        return {
          ...answer,
          value: {
            ...answer.value,
            revision: BigInt(revisionAt(stage, clusterId, Number(raftAppliedIndex))),
          },
        };
      },
    },
    volume: {
      ...ports.volume,
      discardDownload: async () => {
        pod.volume.fetched = null;
      },
      read: async (...args) => {
        const found = await ports.volume.read(...args);
        const { data, fetched } = pod.volume;
        const listSha256 = fetched && stage.copies.get(fetched.clusterId)?.listSha256;
        const volume = listSha256 ? { ...found, download: { listSha256 } } : found;
        if (data === null || volume.kind !== 'readable') {
          return volume;
        }
        const domain = stage.copiedData.has(data)
          ? 'sim-peer.original'
          : stage.chartData.has(data) && 'sim-headless.sim';
        const peers = data.membership.members.map(
          ({ id, name, peerUrls }) =>
            [id, domain ? `http://${name}.${domain}.svc:2380` : (peerUrls[0] ?? '')] as const,
        );
        return { ...volume, peers: new Map(peers) };
      },
    },
    fetchRestored: async ({ url, listSha256 }, signal) => {
      // Most downloads before the cutover succeed and are then lost, so that restores also get stuck after it.
      const isBlocked =
        stage.faults.isDownloadBlocked &&
        (world.kube.api.record?.phase !== 'Formed' || listSha256.endsWith('0'));
      if (
        !isBlocked &&
        pod.volume.fetched &&
        stage.copies.get(pod.volume.fetched.clusterId)?.listSha256 === listSha256
      ) {
        const { clusterId, memberId, key } = pod.volume.fetched;
        truthOf(world, clusterId).ranOn.set(memberId, key);
        return { kind: 'fetched', place: 'restored' };
      }
      pod.volume.fetched = null;
      await ports.clock.pause(world.random.between(100, 4_000), signal);
      const copy = [...stage.copies.values()].find(
        (each) => each.url === url && each.listSha256 === listSha256 && each.endedAtMs === undefined,
      );
      if (copy === undefined || isBlocked) {
        throw new Error('connect ECONNREFUSED');
      }
      if (stage.faults.areVolumesSmall && copy.bytes > 4e9) {
        return { kind: 'no-room', why: 'The volume is too small.' };
      }
      const dir = { ...copy.dir, key: world.etcd.nextKey++, log: [...copy.dir.log] };
      truthOf(world, dir.clusterId).ranOn.set(dir.memberId, dir.key);
      pod.volume.fetched = dir;
      copy.wasDownloaded = true;
      return { kind: 'fetched', place: 'restored' };
    },
  };
}

/** Returns the revision at a raft index. In the model, every raft entry raises the revision. */
export function revisionAt({ copies }: Stage, clusterId: EtcdId, raftIndex: number): number {
  return (copies.get(clusterId)?.revisionOffset ?? 0) + raftIndex;
}
