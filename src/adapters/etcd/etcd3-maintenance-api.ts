import type { CallOptions } from '@grpc/grpc-js';
import type { EtcdStatus } from '../../model/local-etcd.ts';
import { decimalOf, etcdIdOfDecimal } from '../../model/member.ts';
import { STAND_STILL_SECONDS_MAX } from '../../model/stand-still.ts';
import { type CallResult, callOnce } from './etcd3-call.ts';
import type { Etcd3Clients, HashingEtcd3 } from './etcd3-clients.ts';
import type { Answer, HashKv, MaintenanceApi } from './member-api.ts';

/** Status is answered from memory. */
const STATUS_DEADLINE_MS = 500;
/** Whoever asks for the revision goes on to a hash or a restore, and can wait for a member that is busy. */
const REVISION_DEADLINE_MS = 60_000;
/** Hashing and defragmenting read the whole database, and etcd goes on with it when its caller gives up. */
const WHOLE_DATABASE_DEADLINE_MS = STAND_STILL_SECONDS_MAX * 1_000;
/** Raising an alarm is one raft proposal, and so is disarming it. */
const ALARM_DEADLINE_MS = 5_000;

/** `AlarmRequest.AlarmAction` and `AlarmType` of etcd's rpc.proto. */
const ALARM_GET = 0;
const ALARM_ACTIVATE = 1;
const ALARM_DEACTIVATE = 2;
const ALARMS = { NOSPACE: 1, CORRUPT: 2 } as const;

/** Questions to single members over gRPC. */
export function createEtcd3MaintenanceApi(
  clients: Etcd3Clients,
  statusDeadlineMs = STATUS_DEADLINE_MS,
): MaintenanceApi {
  const askerOf =
    (clientUrl: string): Ask =>
    (call, deadlineMs, signal) =>
      callOnce(
        async (options, given) => call(await clients.reach(clientUrl, given), options),
        deadlineMs,
        signal,
      );
  return {
    status: (clientUrl, signal) => readStatus(askerOf(clientUrl), statusDeadlineMs, signal),
    revision: (clientUrl, signal) => readRevision(askerOf(clientUrl), signal),
    hashKv: (clientUrl, revision, signal) => readHash(askerOf(clientUrl), revision, signal),
    defragment: async (clientUrl, signal) =>
      answerOf(
        await askerOf(clientUrl)(
          (client, options) => client.maintenance.defragment(options),
          WHOLE_DATABASE_DEADLINE_MS,
          signal,
        ),
        () => undefined,
      ),
    raiseSpaceAlarm: async (clientUrl, memberId, signal) =>
      answerOf(
        await askerOf(clientUrl)(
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
    disarmAlarms: (clientUrl, alarm, signal) => disarmAlarms(askerOf(clientUrl), ALARMS[alarm], signal),
  };
}

/** Asks one member once. */
type Ask = <T>(
  call: (client: HashingEtcd3, options: CallOptions) => Promise<T>,
  deadlineMs: number,
  signal: AbortSignal,
) => Promise<CallResult<T>>;

async function readStatus(ask: Ask, deadlineMs: number, signal: AbortSignal): Promise<Answer<EtcdStatus>> {
  const result = await ask((client, options) => client.maintenance.status(options), deadlineMs, signal);
  if (!result.ok) {
    return { kind: 'unknown', why: result.text };
  }
  const wire = result.value;
  const clusterId = etcdIdOfDecimal(wire.header.cluster_id);
  const memberId = etcdIdOfDecimal(wire.header.member_id);
  if (clusterId === undefined || memberId === undefined) {
    return { kind: 'unknown', why: 'the status carries an ID of zero' };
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

/** Each member has an alarm of its own, and etcd lifts none that is not named by its member (3.5–3.7). */
async function disarmAlarms(ask: Ask, alarm: number, signal: AbortSignal): Promise<Answer<void>> {
  const raised = await ask(
    (client, options) => client.maintenance.alarm({ action: ALARM_GET, alarm }, options),
    ALARM_DEADLINE_MS,
    signal,
  );
  if (!raised.ok) {
    return { kind: 'unknown', why: raised.text };
  }
  for (const { memberID } of raised.value.alarms) {
    const lifted = await ask(
      (client, options) => client.maintenance.alarm({ action: ALARM_DEACTIVATE, alarm, memberID }, options),
      ALARM_DEADLINE_MS,
      signal,
    );
    if (!lifted.ok) {
      return { kind: 'unknown', why: lifted.text };
    }
  }
  return { kind: 'answered', value: undefined };
}

async function readRevision(ask: Ask, signal: AbortSignal): Promise<Answer<bigint>> {
  const result = await ask(
    (client, options) => client.maintenance.status(options),
    REVISION_DEADLINE_MS,
    signal,
  );
  return answerOf(result, (wire) => BigInt(wire.header.revision));
}

async function readHash(ask: Ask, revision: bigint, signal: AbortSignal): Promise<Answer<HashKv>> {
  const result = await ask(
    (client, options) => client.hashKv(revision, options),
    WHOLE_DATABASE_DEADLINE_MS,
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
