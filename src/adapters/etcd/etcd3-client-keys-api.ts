import type { IRangeResponse, ITxnRequest, ITxnResponse } from 'etcd3';
import { etcdIdOfDecimal } from '../../model/member.ts';
import { isAlreadyCompacted, writeRefusalIn } from './classify-error.ts';
import type { ClientKeysApi, ConditionalWrite, KeyPage, WriteResult } from './client-keys-api.ts';
import { mapAnswer, requesterFor } from './etcd3-call.ts';
import type { Etcd3Clients } from './etcd3-clients.ts';

/** A page can have 100 MB. */
const DEADLINE_MS = 30_000;

export function createEtcd3ClientKeysApi(clients: Etcd3Clients): ClientKeysApi {
  return {
    range: async (url, { start, end, limit, isKeysOnly, revision }, signal) => {
      const request = { key: start, range_end: end, limit, keys_only: isKeysOnly, revision };
      const answer = await requesterFor(
        clients,
        url,
        signal,
      )((client, options) => client.kv.range(request, options), DEADLINE_MS);
      return answer.kind === 'unknown' && isAlreadyCompacted(answer.why)
        ? { kind: 'answered', value: 'compacted' }
        : mapAnswer(answer, pageOf);
    },
    write: async (url, write, signal) => {
      const request = transactionOf(write);
      const answer = await requesterFor(
        clients,
        url,
        signal,
      )((client, options) => client.kv.txn(request, options), DEADLINE_MS);
      const refusal = answer.kind === 'unknown' ? writeRefusalIn(answer.why) : undefined;
      return refusal === undefined
        ? mapAnswer(answer, (response) => resultOf(write, response))
        : { kind: 'answered', value: refusal };
    },
  };
}

function pageOf({ header, kvs, more }: IRangeResponse): KeyPage {
  return {
    clusterId: etcdIdOfDecimal(header.cluster_id),
    revision: Number(header.revision),
    keys: kvs.map(({ key, value, mod_revision, lease }) => ({
      key,
      value,
      revision: Number(mod_revision),
      isLeased: BigInt(lease) !== 0n,
    })),
    hasMore: more,
  };
}

/** One operation per transaction fits every `max-txn-ops`, and a key that fails its condition holds back no other. */
function transactionOf({ key, value, ifRevision }: ConditionalWrite): ITxnRequest {
  return {
    compare: [{ key, target: 'Mod', result: 'Equal', mod_revision: ifRevision }],
    success: [value === undefined ? { request_delete_range: { key } } : { request_put: { key, value } }],
    failure: [{ request_range: { key } }],
  };
}

function resultOf({ value }: ConditionalWrite, { succeeded, responses }: ITxnResponse): WriteResult {
  const found = responses[0]?.response_range?.kvs[0]?.value;
  return succeeded || (value === undefined ? found === undefined : found?.equals(value))
    ? 'done'
    : 'modified';
}
