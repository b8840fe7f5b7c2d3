/**
 * Creates the first restore record of a cluster. Format 1 kept the state of a restore in the keys
 * `restore`, `return` and `hold`, and in the status of the EtcdRestore. A restore that was running continues.
 */
import type { RestoreRecord, Transaction } from '../restore-progress-record.ts';
import { REVISION_MARGIN } from '../restore-revision-bump.ts';
import type { RestoreFacts, RestoreRequest } from './state-machine-types.ts';
import { withFinished } from './state-transitions.ts';

/** Returns the record of a cluster that has no EtcdRestores. */
export function emptyRestoreRecord({ formation, source }: RestoreFacts['stored']): RestoreRecord {
  const wasRestored = source !== undefined || formation.generation > 1;
  return {
    history: [],
    // Each restore of format 1 raised the revision by the margin.
    revisionFloor: wasRestored ? formation.generation * REVISION_MARGIN : 0,
    // Adopted volumes, or a re-created ConfigMap, show restores that left no trace here.
    ...(wasRestored && source === undefined ? { isHistoryIncomplete: true } : {}),
  };
}

export function migrateLegacyRestoreState(facts: RestoreFacts): RestoreRecord {
  const record = facts.requests.reduce(
    (sum, { name, uid, specDigest, result }) =>
      result === undefined ? sum : withFinished(sum, { name, uid, specDigest, ...result }),
    emptyRestoreRecord(facts.stored),
  );
  const active = fencingOf(facts, record) ?? cutoverOf(facts, record);
  return active === undefined ? record : { ...record, active };
}

function fencingOf(facts: RestoreFacts, record: RestoreRecord): Transaction | undefined {
  const { formation, hold } = facts.stored;
  const request = unfinished(facts, hold?.by);
  return request === undefined || formation.phase !== 'Formed' || hold?.generation !== formation.generation
    ? undefined
    : {
        ...baseOf(request, record, facts),
        state: 'Fencing',
        from: { clusterId: formation.clusterId, generation: formation.generation },
        fenced: [...hold.members],
      };
}

function cutoverOf(facts: RestoreFacts, record: RestoreRecord): Transaction | undefined {
  const { formation, source } = facts.stored;
  const request = unfinished(facts, source?.by);
  // Format 1 could abandon a cluster between its old and its new data. Without a request, that is rolled back.
  const isAbandoned = source?.replaces !== undefined && formation.phase !== 'Formed';
  if (source === undefined || (request === undefined && !isAbandoned)) {
    return undefined;
  }
  const { generation, replaces, seed, by = '', bytes = 0 } = source;
  const { revision = 0 } = request?.format1Data ?? {};
  return {
    ...baseOf(
      request ?? { name: '', uid: `abandoned-${by}`, specDigest: '', kind: 'Replace' },
      record,
      facts,
    ),
    state: formation.generation > generation ? 'RollingBack' : 'Seeding',
    ...(replaces === undefined
      ? {}
      : { from: { clusterId: replaces.clusterId, generation: replaces.generation } }),
    ...(seed === undefined ? {} : { survivor: { name: `${facts.cluster.name}-${seed}`, ordinal: seed } }),
    cutover: { generation, hadQuorum: false, podUids: [] },
    offered: [{ revision, startRevision: revision + REVISION_MARGIN, bytes }],
  };
}

function unfinished({ requests }: RestoreFacts, uid: string | undefined): RestoreRequest | undefined {
  return requests.find((request) => request.uid === uid && request.result === undefined);
}

function baseOf(
  {
    name,
    uid,
    specDigest,
    kind,
    isDryRun,
  }: Pick<RestoreRequest, 'name' | 'uid' | 'specDigest' | 'kind'> & {
    readonly isDryRun?: boolean;
  },
  record: RestoreRecord,
  { nowMs, cluster }: RestoreFacts,
): Omit<Transaction, 'state'> {
  const now = new Date(nowMs).toISOString();
  const revisionFloor = Math.max(record.revisionFloor, cluster.revision);
  return {
    name,
    uid,
    specDigest,
    kind,
    ...(isDryRun ? { isDryRun } : {}),
    startedAt: now,
    since: now,
    revisionFloor,
    offered: [],
  };
}
