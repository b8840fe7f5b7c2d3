import * as v from 'valibot';
import type { MemberStatus } from '../../api/types/cluster-status.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { etcdIdOfDecimal, etcdIdOfHex, type Member } from '../../model/member.ts';
import type { DefragCandidate } from '../../model/plan-defrag.ts';
import { parseJson } from '../../runtime/parse-json.ts';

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
export function votersWithStatus(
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
