/** Defragments a cluster one member at a time, with the leader last, like the operator's defragmentation Job. */

import * as v from 'valibot';
import type { MemberStatus } from '../../api/types/cluster-status.ts';
import { DEFRAG_BLOCKED_SECONDS_MAX } from '../../model/defrag-at-startup.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { type EtcdId, etcdIdOfDecimal, etcdIdOfHex, type Member } from '../../model/member.ts';
import { type DefragCandidate, type DefragPolicy, planDefrag } from '../../model/plan-defrag.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { InspectedCluster } from '../inspect/observed-cluster-state.ts';
import { PluginError } from '../plugin-error.ts';
import type { Etcdctl } from './etcdctl.ts';

/** A member serves again within seconds after its defragmentation. */
const POLL_MS = 1_000;
const WAIT_MS_MAX = 60_000;
/** Defragments every member in place, because the user may lack the permission to replace Pods. */
const OPTIONS: DefragPolicy = { freeRatio: 0, restarts: false };
const NO_MEMBERS: ReadonlySet<EtcdId> = new Set();

type Defragmented = {
  readonly member: string;
  readonly beforeBytes: number;
  readonly afterBytes: number;
};

/**
 * Defragments all voters, and calls `onProgress` before each step.
 *
 * @throws PluginError if a voter stays unavailable
 */
export async function defragment(
  etcdctl: Etcdctl,
  inspected: InspectedCluster,
  onProgress: (text: string) => void,
  signal: AbortSignal,
): Promise<readonly Defragmented[]> {
  const before = new Map<EtcdId, DefragCandidate>();
  const led = new Set<EtcdId>();
  let voters = await queryVoterStatuses(etcdctl, inspected, signal);
  let waitingSinceMs = performance.now();

  for (;;) {
    const step = planDefrag(
      voters,
      { defragmented: new Set(before.keys()), restarted: NO_MEMBERS, led },
      OPTIONS,
    );
    switch (step.kind) {
      case 'done':
        return [...before].map(([id, { member, status }]) => ({
          member: member.name,
          beforeBytes: status?.dbSizeBytes ?? 0,
          afterBytes: voters.find((each) => each.member.id === id)?.status?.dbSizeBytes ?? 0,
        }));
      case 'wait':
        if (performance.now() - waitingSinceMs > WAIT_MS_MAX) {
          const message = `defragmentation stopped, because ${step.why}. A member is defragmented only while all other members are serving. Run \`kubectl etcd why\` for details.`;
          throw new PluginError('CLUSTER_NOT_WHOLE', message);
        }
        onProgress(`Waiting: ${step.why}`);
        break;
      case 'hand-over':
        onProgress(`Transferring leadership from ${step.leader.name}`);
        await etcdctl.capture(['move-leader', step.target], step.leader.clientUrls);
        led.add(step.leader.id);
        break;
      case 'restart':
      case 'defragment': {
        const { id, name, clientUrls } = step.member;
        onProgress(`Defragmenting ${name}`);
        const timeout = `--command-timeout=${DEFRAG_BLOCKED_SECONDS_MAX}s`;
        await etcdctl.capture(['defrag', timeout], clientUrls);
        before.set(id, voters.find(({ member }) => member.id === id) ?? withoutStatus(step.member));
        waitingSinceMs = performance.now();
      }
    }

    await pause(POLL_MS, signal);
    signal.throwIfAborted();
    voters = await queryVoterStatuses(etcdctl, inspected, signal);
  }
}

function withoutStatus(member: DefragCandidate['member']): DefragCandidate {
  return { member, status: undefined, isSendingSnapshot: false };
}

/** Queries each member separately, because one unresponsive endpoint makes etcdctl fail for all endpoints. */
export async function queryVoterStatuses(
  etcdctl: Pick<Etcdctl, 'capture'>,
  { cluster }: InspectedCluster,
  signal: AbortSignal,
): Promise<readonly DefragCandidate[]> {
  const rows = cluster.status?.members ?? [];
  const answers = await Promise.all(
    rows.map(({ clientURL = '' }) =>
      clientURL === ''
        ? ''
        : etcdctl.capture(['endpoint', 'status', '-w', 'json'], [clientURL]).catch(() => ''),
    ),
  );
  signal.throwIfAborted();
  return votersWithStatus(rows, answers.flatMap(readEndpointStatus));
}

/** IDs and indexes have 64 bits, which exceeds the precision of JSON numbers, so they are parsed as strings. */
const LONG_NUMBERS = /(?<=[:[,]\s*)(\d+)(?=\s*[,}\]])/g;

const integer = v.pipe(v.string(), v.regex(/^\d+$/));
const statusSchema = v.object({
  header: v.object({ cluster_id: integer, member_id: integer }),
  version: v.string(),
  dbSize: integer,
  dbSizeInUse: v.optional(integer),
  leader: v.optional(integer, '0'),
  raftIndex: v.optional(integer, '0'),
  raftTerm: v.optional(integer, '0'),
  raftAppliedIndex: v.optional(integer, '0'),
  isLearner: v.optional(v.boolean(), false),
  errors: v.optional(v.array(v.string()), []),
});
const outputSchema = v.array(v.object({ Status: statusSchema }));

/** Parses the output of `etcdctl endpoint status -w json`, ignoring any warnings about unresponsive members. */
export function readEndpointStatus(output: string): readonly EtcdStatus[] {
  const line = output.split('\n').find((each) => each.startsWith('[{')) ?? '';
  const parsed = v.safeParse(outputSchema, parseJson(line.replaceAll(LONG_NUMBERS, '"$1"')));
  return (parsed.success ? parsed.output : []).flatMap(({ Status: status }) => {
    const [clusterId, memberId] = [status.header.cluster_id, status.header.member_id].map(etcdIdOfDecimal);
    return clusterId === undefined || memberId === undefined
      ? []
      : {
          clusterId,
          memberId,
          isLearner: status.isLearner,
          leaderId: etcdIdOfDecimal(status.leader) ?? null,
          version: status.version,
          raftTerm: BigInt(status.raftTerm),
          raftIndex: BigInt(status.raftIndex),
          raftAppliedIndex: BigInt(status.raftAppliedIndex),
          dbSizeBytes: Number(status.dbSize),
          dbSizeInUseBytes: Number(status.dbSizeInUse ?? status.dbSize),
          errors: status.errors,
        };
  });
}

/** Returns the voters that the cluster's status lists, each with its current etcd status. */
function votersWithStatus(
  rows: readonly MemberStatus[],
  statuses: readonly EtcdStatus[],
): readonly DefragCandidate[] {
  return rows.flatMap(({ id = '', name, clientURL = '', peerURL = '', role }) => {
    const memberId = etcdIdOfHex(id);
    if (memberId === undefined || role === 'Learner' || role === 'Unstarted') {
      return [];
    }
    const member: Member = {
      id: memberId,
      name,
      peerUrls: [peerURL],
      clientUrls: [clientURL],
      isLearner: false,
    };
    return { member, status: statuses.find((each) => each.memberId === memberId), isSendingSnapshot: false };
  });
}
