/** Clients write more data than a cluster can hold. */
import assert from 'node:assert/strict';
import * as v from 'valibot';
import { e2eTest } from '../support/e2e-test.ts';
import { base64, callEtcd, requesterOf } from '../support/etcd-request.ts';
import { assertInvariants } from '../support/oracle.ts';
import { applyCluster, type TestCluster } from '../support/test-cluster.ts';

/** Each value is close to the request size limit, and the writes add up to more than the volume size. */
const VALUE = Buffer.alloc(900_000, 'x').toString('base64');
const WRITES_MAX = 600;
/** The range of all keys that start with `big/`, for etcd's gateway. `0` is the character after `/`. */
const BIG = { key: base64('big/'), range_end: base64('big0') };

const foundSchema = v.object({ kvs: v.array(v.object({ key: v.string() })) });
const deletedSchema = v.object({ header: v.object({ revision: v.string() }) });

e2eTest(
  'a small cluster on emptyDir volumes fills up: writes are rejected, no Pod is evicted, and no key is lost',
  { minutes: 10 },
  async (testbed) => {
    const storage = { medium: 'Ephemeral', size: '512Mi' } as const;
    const cluster = await applyCluster(testbed, { spec: { size: 3, storage } });
    await cluster.untilSettled({ size: 3 });
    const before = cluster.pods().map(({ uid }) => uid);
    const accepted = await fill(cluster);
    testbed.note(`${accepted.length} writes of 900 kB were accepted`);
    const { view } = cluster.space;
    const ready = await view.until('the cluster is not ready', () =>
      cluster.status().conditions?.find(({ type, status }) => type === 'Ready' && status === 'False'),
    );
    assert.equal(ready.reason, 'WritesRefused');
    const found = v.parse(
      foundSchema,
      JSON.parse(await callEtcd(cluster, '/v3/kv/range', { ...BIG, keys_only: true })),
    );
    const keys = new Set(found.kvs.map(({ key }) => key));
    assert.deepEqual(
      accepted.filter((key) => !keys.has(key)),
      [],
    );
    const { header } = v.parse(deletedSchema, JSON.parse(await callEtcd(cluster, '/v3/kv/deleterange', BIG)));
    await callEtcd(cluster, '/v3/kv/compaction', { revision: header.revision, physical: true });
    await assertInvariants(cluster, {
      size: 3,
      warnings: [
        { about: 'EtcdCluster/demo', reason: 'HistoryGrowing', message: /quota/ },
        { about: 'EtcdCluster/demo', reason: 'MemberWarns', message: /SpaceLow.*80%/ },
        { about: 'EtcdCluster/demo', reason: 'MemberNeedsHuman', message: /SpaceExhausted/ },
      ],
    });
    assert.deepEqual(
      cluster.pods().map(({ uid }) => uid),
      before,
    );
  },
);

/** Writes until etcd rejects a write, and returns the acknowledged keys. */
async function fill(cluster: TestCluster): Promise<readonly string[]> {
  const askEtcd = requesterOf(cluster);
  const accepted: string[] = [];
  while (accepted.length < WRITES_MAX) {
    const key = base64(`big/${accepted.length}`);
    const answer = await askEtcd('demo-0', '/v3/kv/put', { key, value: VALUE });
    if (answer.kind !== 'answered' || answer.status !== 200) {
      assert.match(JSON.stringify(answer), /database space exceeded/);
      return accepted;
    }
    accepted.push(key);
  }
  throw new Error(`${accepted.length} writes were accepted, which is more than the volume can hold`);
}
