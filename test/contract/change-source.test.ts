/** The behavior of etcd that rollback detection relies on. The model of etcd must pass the same tests. */

import assert from 'node:assert/strict';
import { describe, it, type TestContext } from 'node:test';
import type { MaintenanceApi } from '../../src/adapters/etcd/member-api.ts';
import { ModelEtcd, modelApis } from '../jobs/support/model-etcd.ts';
import { TRIED_ETCD_VERSIONS } from '../support/tried-etcd-versions.ts';
import { startLoneMember } from './lone-member.ts';
import type { apisOf } from './stored-cluster-fixture.ts';

type Source = {
  readonly url: string;
  readonly apis: Pick<ReturnType<typeof apisOf>, 'changes'> & {
    readonly maintenance: Pick<MaintenanceApi, 'hashKv'>;
  };
  readonly put: (key: string) => Promise<unknown>;
  readonly compact: (revision: bigint) => Promise<unknown>;
  /** Copies the data, and returns a function that rolls the member back to the copy. */
  readonly copy: () => Promise<() => Promise<void>>;
};

async function aModel(): Promise<Source> {
  let etcd = new ModelEtcd('a1');
  return {
    url: '',
    apis: modelApis(() => etcd),
    put: async (key) => etcd.put(key, 'x'),
    compact: async (revision) => Object.assign(etcd, { compactRevision: revision }),
    copy: async () => {
      const { revision } = etcd;
      return async () => {
        etcd = etcd.rolledBackTo(revision);
      };
    },
  };
}

itIsAChangeSource('the model of etcd', aModel);
for (const version of TRIED_ETCD_VERSIONS) {
  itIsAChangeSource(`etcd ${version}`, (t) => startLoneMember(t, version));
}

function itIsAChangeSource(name: string, open: (t: TestContext) => Promise<Source>): void {
  const first = async ({ apis, url }: Source, revision: bigint, signal: AbortSignal) => {
    for await (const change of apis.changes.changes(url, revision, signal)) {
      return change.events.map(({ key }) => Buffer.from(key).toString()).join();
    }
    return assert.fail('the watch ended');
  };
  const hashOf = async ({ apis, url }: Source, revision: bigint, signal: AbortSignal) => {
    const answer = await apis.maintenance.hashKv(url, revision, signal);
    return answer.kind === 'answered' ? answer.value.hash : undefined;
  };

  describe(name, () => {
    it('serves past changes until they are compacted', async (t) => {
      const source = await open(t);
      for (const key of ['a', 'b', 'c']) {
        await source.put(key);
      }
      assert.equal(await source.apis.changes.revisionOf(source.url, t.signal), 4n);
      assert.equal(await first(source, 2n, t.signal), 'a');
      await source.compact(3n);
      await assert.rejects(first(source, 2n, t.signal), { code: 'HISTORY_COMPACTED', compactRevision: 3n });
      assert.equal(await first(source, 3n, t.signal), 'b');
      assert.equal(await hashOf(source, 2n, t.signal), undefined);
    });

    it('has a different hash after a rollback, even if the last change is the same', async (t) => {
      const source = await open(t);
      await source.put('base');
      const rollBack = await source.copy();
      await source.put('undone');
      await source.put('same');
      const before = [await hashOf(source, 2n, t.signal), await hashOf(source, 4n, t.signal)];
      await rollBack();
      assert.equal(await hashOf(source, 4n, t.signal), undefined);
      await source.put('new');
      await source.put('same');
      assert.equal(await hashOf(source, 2n, t.signal), before[0] ?? assert.fail('no hash'));
      assert.notEqual((await hashOf(source, 4n, t.signal)) ?? before[1], before[1]);
    });
  });
}
