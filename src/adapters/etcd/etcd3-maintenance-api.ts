import type { CallOptions } from '@grpc/grpc-js';
import { DEFRAG_BLOCKED_SECONDS_MAX } from '../../model/defrag-timeout.ts';
import type { EtcdStatus } from '../../model/local-etcd-state.ts';
import { decimalOf, etcdIdOfDecimal } from '../../model/member.ts';
import { isAlreadyCompacted } from './classify-error.ts';
import { type CallResult, callOnce } from './etcd3-call.ts';
import type { Etcd3Clients, HashingEtcd3 } from './etcd3-clients.ts';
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
  const requesterFor =
    (clientUrl: string): Requester =>
    (call, deadlineMs, signal) =>
      callOnce(
        async (options, callSignal) => call(await clients.reach(clientUrl, callSignal), options),
        deadlineMs,
        signal,
      );
  return {
    status: (clientUrl, signal) => readStatus(requesterFor(clientUrl), statusDeadlineMs, signal),
    revision: (clientUrl, signal) => readRevision(requesterFor(clientUrl), signal),
    hashKv: (clientUrl, revision, signal) => readHash(requesterFor(clientUrl), revision, signal),
    flushCompaction: (clientUrl, signal) => flushCompaction(requesterFor(clientUrl), signal),
    defragment: async (clientUrl, signal) =>
      answerOf(
        await requesterFor(clientUrl)(
          (client, options) => client.maintenance.defragment(options),
          FULL_SCAN_DEADLINE_MS,
          signal,
        ),
        () => undefined,
      ),
    raiseSpaceAlarm: async (clientUrl, memberId, signal) =>
      answerOf(
        await requesterFor(clientUrl)(
          (client, options) =>
            client.maintenance.alarm(
              { action: ALARM_ACTIVATE, alarm: ALARMS.NOSPACE, memberID: decimalOf(memberId) },
              options,
            ),
          ALARM_DEADLINE_MS,
          signal,
        ),
        () => undefined,
      ),
    disarmAlarms: (clientUrl, alarm, signal) => disarmAlarms(requesterFor(clientUrl), ALARMS[alarm], signal),
  };
}

/** Makes one call to one member. */
type Requester = <T>(
  call: (client: HashingEtcd3, options: CallOptions) => Promise<T>,
  deadlineMs: number,
  signal: AbortSignal,
) => Promise<CallResult<T>>;

async function readStatus(
  request: Requester,
  deadlineMs: number,
  signal: AbortSignal,
): Promise<Answer<EtcdStatus>> {
  const result = await request((client, options) => client.maintenance.status(options), deadlineMs, signal);
  if (!result.ok) {
    return { kind: 'unknown', why: result.text };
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
async function disarmAlarms(request: Requester, alarm: number, signal: AbortSignal): Promise<Answer<void>> {
  const raised = await request(
    (client, options) => client.maintenance.alarm({ action: ALARM_GET, alarm }, options),
    ALARM_DEADLINE_MS,
    signal,
  );
  if (!raised.ok) {
    return { kind: 'unknown', why: raised.text };
  }
  for (const { memberID } of raised.value.alarms) {
    const disarmed = await request(
      (client, options) => client.maintenance.alarm({ action: ALARM_DEACTIVATE, alarm, memberID }, options),
      ALARM_DEADLINE_MS,
      signal,
    );
    if (!disarmed.ok) {
      return { kind: 'unknown', why: disarmed.text };
    }
  }
  return { kind: 'answered', value: undefined };
}

/**
 * Requests a physical compaction of a revision that is always compacted already. etcd rejects the request, but first
 * waits for earlier compactions and commits its database (3.5–3.7). The NOSPACE alarm does not block the request.
 */
async function flushCompaction(request: Requester, signal: AbortSignal): Promise<Answer<void>> {
  const result = await request(
    (client, options) => client.kv.compact({ revision: REVISION_NONE, physical: true }, options),
    FLUSH_DEADLINE_MS,
    signal,
  );
  return result.ok || isAlreadyCompacted(result.text)
    ? { kind: 'answered', value: undefined }
    : { kind: 'unknown', why: result.text };
}

async function readRevision(request: Requester, signal: AbortSignal): Promise<Answer<bigint>> {
  const result = await request(
    (client, options) => client.maintenance.status(options),
    REVISION_DEADLINE_MS,
    signal,
  );
  return answerOf(result, (wire) => BigInt(wire.header.revision));
}

async function readHash(request: Requester, revision: bigint, signal: AbortSignal): Promise<Answer<HashKv>> {
  const result = await request(
    (client, options) => client.hashKv(revision, options),
    FULL_SCAN_DEADLINE_MS,
    signal,
  );
  return answerOf(result, (wire) => ({
    hash: Number(wire.hash),
    revision: BigInt(wire.header.revision),
    compactRevision: BigInt(wire.compact_revision),
  }));
}

function answerOf<W, T>(result: CallResult<W>, read: (wire: W) => T): Answer<T> {
  return result.ok ? { kind: 'answered', value: read(result.value) } : { kind: 'unknown', why: result.text };
}
