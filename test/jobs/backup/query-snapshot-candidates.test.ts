import assert from 'node:assert/strict';
import { it } from 'node:test';
import { listConfirmedMembers } from '../../../src/jobs/backup/query-snapshot-candidates.ts';

it('reports the error of the first URL, not of a member that never existed, if no member confirms the list', async (t) => {
  const lateAnswer = Promise.withResolvers<void>();
  const listMembers = async (url: string) => {
    if (url === 'http://demo-0:2379') {
      await lateAnswer.promise;
      return { kind: 'unknown', why: 'etcdserver: request timed out' } as const;
    }
    lateAnswer.resolve();
    return { kind: 'unknown', why: 'it has no address' } as const;
  };
  await assert.rejects(
    listConfirmedMembers({ listMembers }, ['http://demo-0:2379', 'http://demo-8:2379'], t.signal),
    {
      code: 'BACKUP_NO_MEMBER',
      message: /demo-0:2379: etcdserver: request timed out/,
    },
  );
});
