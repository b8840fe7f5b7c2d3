import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { ObjectReader } from '../../../src/adapters/kube/object-client-interface.ts';
import { ensureSafetyBackup } from '../../../src/operator/backup/ensure-safety-backup.ts';
import { pagedList } from '../../support/paged-list.ts';

const aBackup = (name: string, spec: object) => ({
  metadata: { name, namespace: 'team' },
  spec: { storageType: 'Local', local: { claimName: name }, ...spec },
});
const RUNS = Array.from({ length: 1_200 }, (_, run) => aBackup(`auth-${run}`, { clusterName: 'auth' }));
const SCHEDULE = aBackup('shop-nightly', { clusterName: 'shop', schedule: '@daily' });

/** Adds the PVC of each backup that is created to `claims`. */
function ensure(list: ObjectReader['list'], claims: string[] = []) {
  return ensureSafetyBackup(
    {
      reader: { read: async () => ({ kind: 'not-found', message: '' }), list },
      records: {
        create: async (_type, object) => {
          claims.push(Object(object).spec.local.claimName);
          return { kind: 'conflict', reason: 'AlreadyExists', message: '' };
        },
      },
    },
    { namespace: 'team', cluster: 'shop', operationId: 'before', templateName: undefined, nowMs: 0 },
    new AbortController().signal,
  );
}

/** Returns the kind of the status, and the PVCs of the backups that were created. */
async function ensureWith(list: ObjectReader['list']) {
  const claims: string[] = [];
  return [(await ensure(list, claims))?.kind, claims];
}

describe('a safety backup in a namespace with many EtcdBackups', () => {
  it('uses a schedule after the first page', async () => {
    assert.deepEqual(await ensureWith(pagedList([...RUNS, SCHEDULE])), ['under-way', ['shop-nightly']]);
  });

  it('is skipped if no page has a schedule', async () => {
    assert.deepEqual(await ensureWith(pagedList(RUNS)), [undefined, []]);
  });

  it('is not skipped if a later page cannot be read', async () => {
    const list: ObjectReader['list'] = async (type, query, signal) =>
      query.continueToken === undefined
        ? pagedList(RUNS)(type, query, signal)
        : { kind: 'gone', message: 'expired' };
    assert.deepEqual(await ensureWith(list), ['under-way', []]);
  });

  it('is not skipped if the list never ends', async () => {
    const page = { items: [], resourceVersion: '1', continueToken: 'more' };
    assert.deepEqual(await ensureWith(async () => ({ kind: 'done', value: page })), ['under-way', []]);
  });
});

describe('a safety backup after a failed request', () => {
  it('is abandoned only if the API server rejected the request', async () => {
    for (const [status, kind] of [
      [408, 'under-way'],
      [429, 'under-way'],
      [403, 'given-up'],
    ] as const) {
      const statusAndClaims = await ensureWith(async () => ({
        kind: 'refused',
        status,
        reason: '',
        message: 'no',
      }));
      assert.deepEqual(statusAndClaims, [kind, []], `HTTP ${status}`);
    }
  });

  it('says why it has not started', async () => {
    assert.deepEqual(await ensure(async () => ({ kind: 'unknown', why: 'failed calling webhook' })), {
      kind: 'under-way',
      problem: 'A request to the API server failed: failed calling webhook.',
    });
  });
});
