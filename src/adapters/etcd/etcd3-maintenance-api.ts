import { DEFRAG_BLOCKED_SECONDS_MAX } from '../../model/defrag-at-startup.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { decimalOf, etcdIdOfDecimal } from '../../model/member.ts';
import { isAlreadyCompacted } from './classify-error.ts';
import { mapAnswer, type Requester, requesterFor } from './etcd3-call.ts';
import type { Etcd3Clients } from './etcd3-clients.ts';
import type { Answer, HashKv, MaintenanceApi } from './member-api.ts';

/** etcd serves its status from memory. */
const STATUS_DEADLINE_MS = 500;
/** Callers read the revision before a hash or a restore, so they can wait for a busy member. */
const REVISION_DEADLINE_MS = 60_000;
/** Hashing and defragmentation read the entire database, and etcd continues even if the caller aborts. */
const FULL_SCAN_DEADLINE_MS = DEFRAG_BLOCKED_SECONDS_MAX * 1_000;
/** Raising or disarming an alarm is one raft proposal. */
const ALARM_DEADLINE_MS = 5_000;
/** One raft proposal and one commit. It takes longer only during a compaction, and the caller then tries again. */
const FLUSH_DEADLINE_MS = 1_500;
/** The compacted revision of a database that was never compacted. No request for it can compact anything. */
const REVISION_NONE = -1;

/** `AlarmRequest.AlarmAction` and `AlarmType` of etcd's rpc.proto. */
const ALARM_GET = 0;
const ALARM_ACTIVATE = 1;
const ALARM_DEACTIVATE = 2;
const ALARMS = { NOSPACE: 1, CORRUPT: 2 } as const;

/** Implements `MaintenanceApi` over gRPC. */
export function createEtcd3MaintenanceApi(
  clients: Etcd3Clients,
  statusDeadlineMs = STATUS_DEADLINE_MS,
): MaintenanceApi {
  return {
    status: (clientUrl, signal) => readStatus(requesterFor(clients, clientUrl, signal), statusDeadlineMs),
    revision: (clientUrl, signal) => readRevision(requesterFor(clients, clientUrl, signal)),
    hashKv: (clientUrl, revision, signal) => readHash(requesterFor(clients, clientUrl, signal), revision),
    flushCompaction: (clientUrl, signal) => flushCompaction(requesterFor(clients, clientUrl, signal)),
    defragment: (clientUrl, signal) =>
      requesterFor(
        clients,
        clientUrl,
        signal,
      )(async (client, options) => {
        await client.maintenance.defragment(options);
      }, FULL_SCAN_DEADLINE_MS),
    raiseSpaceAlarm: (clientUrl, memberId, signal) =>
      requesterFor(
        clients,
        clientUrl,
        signal,
      )(async (client, options) => {
        const alarm = { action: ALARM_ACTIVATE, alarm: ALARMS.NOSPACE, memberID: decimalOf(memberId) };
        await client.maintenance.alarm(alarm, options);
      }, ALARM_DEADLINE_MS),
    disarmAlarms: (clientUrl, alarm, signal) =>
      disarmAlarms(requesterFor(clients, clientUrl, signal), ALARMS[alarm]),
  };
}

async function readStatus(request: Requester, deadlineMs: number): Promise<Answer<EtcdStatus>> {
  const result = await request((client, options) => client.maintenance.status(options), deadlineMs);
  if (result.kind === 'unknown') {
    return result;
  }
  const wire = result.value;
  const clusterId = etcdIdOfDecimal(wire.header.cluster_id);
  const memberId = etcdIdOfDecimal(wire.header.member_id);
  if (clusterId === undefined || memberId === undefined) {
    return { kind: 'unknown', why: 'etcd returned an invalid status, with an ID of zero' };
  }
  return {
    kind: 'answered',
    value: {
      clusterId,
      memberId,
      isLearner: wire.isLearner,
      leaderId: etcdIdOfDecimal(wire.leader) ?? null,
      version: wire.version,
      raftTerm: BigInt(wire.raftTerm),
      raftIndex: BigInt(wire.raftIndex),
      raftAppliedIndex: BigInt(wire.raftAppliedIndex),
      revision: BigInt(wire.header.revision),
      dbSizeBytes: Number(wire.dbSize),
      dbSizeInUseBytes: Number(wire.dbSizeInUse),
      errors: wire.errors,
    },
  };
}

/**
 * Disarms an alarm for each member. Alarms are per member, and etcd disarms one only if the request names that member
 * (3.5–3.7).
 */
async function disarmAlarms(request: Requester, alarm: number): Promise<Answer<void>> {
  const raised = await request(
    (client, options) => client.maintenance.alarm({ action: ALARM_GET, alarm }, options),
    ALARM_DEADLINE_MS,
  );
  if (raised.kind === 'unknown') {
    return raised;
  }
  for (const { memberID } of raised.value.alarms) {
    const disarmed = await request(
      (client, options) => client.maintenance.alarm({ action: ALARM_DEACTIVATE, alarm, memberID }, options),
      ALARM_DEADLINE_MS,
    );
    if (disarmed.kind === 'unknown') {
      return disarmed;
    }
  }
  return { kind: 'answered', value: undefined };
}

/**
 * Requests a physical compaction of a revision that is always compacted already. etcd rejects the request, but first
 * waits for earlier compactions and commits its database (3.5–3.7). The NOSPACE alarm does not block the request.
 */
async function flushCompaction(request: Requester): Promise<Answer<void>> {
  const result = await request(
    (client, options) => client.kv.compact({ revision: REVISION_NONE, physical: true }, options),
    FLUSH_DEADLINE_MS,
  );
  return result.kind === 'answered' || isAlreadyCompacted(result.why)
    ? { kind: 'answered', value: undefined }
    : result;
}

async function readRevision(request: Requester): Promise<Answer<bigint>> {
  const result = await request((client, options) => client.maintenance.status(options), REVISION_DEADLINE_MS);
  return mapAnswer(result, (wire) => BigInt(wire.header.revision));
}

async function readHash(request: Requester, revision: bigint): Promise<Answer<HashKv>> {
  const result = await request((client, options) => client.hashKv(revision, options), FULL_SCAN_DEADLINE_MS);
  return mapAnswer(result, (wire) => ({
    hash: Number(wire.hash),
    revision: BigInt(wire.header.revision),
    compactRevision: BigInt(wire.compact_revision),
  }));
}
