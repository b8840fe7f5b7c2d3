import type { HashingEtcd3 } from '../../../src/adapters/etcd/etcd3-clients.ts';
import type { Answer, Request } from './operation.ts';

/** Long enough for an election. A request that takes longer is recorded without a response. */
const DEADLINE_MS = 1_500;

/** Sends `request` as one call. Rejects if the outcome is unknown. */
export async function sendRequest({ kv }: HashingEtcd3, request: Request): Promise<Answer> {
  const key = Buffer.from(request.key);
  const options = { deadline: Date.now() + DEADLINE_MS };
  switch (request.kind) {
    case 'get': {
      const { kvs } = await kv.range({ key }, options);
      return { was: textOf(kvs[0]) };
    }
    case 'put': {
      const put = await kv.put({ key, value: Buffer.from(request.value), prev_kv: true }, options);
      return { was: textOf(put.prev_kv) };
    }
    case 'delete': {
      const { prev_kvs } = await kv.deleteRange({ key, prev_kv: true }, options);
      return { was: textOf(prev_kvs[0]) };
    }
    case 'cas': {
      const read = { request_range: { key } };
      const write = { request_put: { key, value: Buffer.from(request.value) } };
      const isExpected =
        request.expected === null
          ? ({ key, result: 'Equal', target: 'Version', version: '0' } as const)
          : ({ key, result: 'Equal', target: 'Value', value: Buffer.from(request.expected) } as const);
      const transaction = { compare: [isExpected], success: [read, write], failure: [read] };
      const { succeeded, responses } = await kv.txn(transaction, options);
      return { was: textOf(responses[0]?.response_range.kvs[0]), done: succeeded };
    }
  }
}

function textOf(kv: { readonly value: Buffer } | null | undefined): string | null {
  return kv?.value.toString() ?? null;
}
