import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { formatFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import type { HttpClient, HttpClientResult } from '../../../src/runtime/http-client.ts';
import fc from '../../support/fast-check.ts';
import { serveHttp } from '../../support/http-origin.ts';
import { formed, forming, RESTORE, unformed } from '../../support/member-view-fixture.ts';
import { always, answered, apiOver, overHttp } from './http-kubernetes-client-fixture.ts';

describe('the agent’s calls to the API', () => {
  it('use the Kubernetes paths, and reread the token for each call', async (t) => {
    const requests: string[] = [];
    const url = await serveHttp(t, (request, response) => {
      requests.push(
        `${request.method} ${request.url} ${request.headers.authorization} ${request.headers.accept}`,
      );
      response.writeHead(404).end('{}');
    });
    let token = 'first';
    const api = apiOver(overHttp(t), url, async () => ({ token }));
    await api.readStatefulSet(t.signal);
    await api.readRecord(t.signal);
    token = 'second';
    await api.readPod('demo-2', t.signal);
    assert.deepEqual(requests, [
      'GET /apis/apps/v1/namespaces/default/statefulsets/demo Bearer first application/json',
      'GET /api/v1/namespaces/default/configmaps/demo-formation Bearer first application/json',
      'GET /api/v1/namespaces/default/pods/demo-2 Bearer second application/json',
    ]);
  });

  it('are unknown and not sent if the token or the CA cannot be read', async (t) => {
    const http: HttpClient = { send: () => assert.fail('a request was sent'), close: async () => undefined };
    const api = apiOver(http, 'http://api', () => Promise.reject(new Error('ENOENT: no such file')));
    const set = await api.readStatefulSet(t.signal);
    assert.ok(!set.known);
    assert.match(set.why, /token or CA.*ENOENT/);
    assert.equal((await api.swapRecord(forming(), '7', t.signal)).kind, 'unknown');
  });

  it('never treat a missing StatefulSet as having size 0', async (t) => {
    const set = await apiOver(always(answered(404, {}))).readStatefulSet(t.signal);
    assert.ok(!set.known);
    assert.match(set.why, / 404$/);
  });

  it('default an omitted replica count to 1, as Kubernetes does', async (t) => {
    const set = await apiOver(always(answered(200, { metadata: { uid: 'u' }, spec: {} }))).readStatefulSet(
      t.signal,
    );
    assert.deepEqual(set, {
      known: true,
      value: { uid: 'u', replicas: 1, deleting: false },
      observedAtMs: 42,
    });
  });

  it('read the free-space ratio for startup defragmentation, and ignore invalid values', async (t) => {
    const ratios = { '0.3': 0.3, '': undefined, '0': undefined, '1': undefined, much: undefined };
    for (const [text, freeRatio] of Object.entries(ratios)) {
      const annotations = { 'etcd.etcd.io/defragment-at-start': text };
      const status = { readyReplicas: 2 };
      const answer = answered(200, { metadata: { uid: 'u', annotations }, spec: {}, status });
      const set = await apiOver(always(answer)).readStatefulSet(t.signal);
      assert.ok(set.known);
      assert.deepEqual(set.value.defrag, freeRatio && { freeRatio, readyPods: 2 }, text);
    }
  });

  it('read a ConfigMap without a record as an absent record', async (t) => {
    for (const data of [undefined, {}, { other: 'x' }]) {
      const map = { metadata: { resourceVersion: '7' }, data };
      const record = await apiOver(always(answered(200, map))).readRecord(t.signal);
      assert.deepEqual(record, { known: true, value: 'absent', observedAtMs: 42 });
    }
  });

  it('read a Pod whose status may be incomplete', async (t) => {
    const metadata = { uid: 'pod-1' };
    const pods: readonly (readonly [object, object])[] = [
      [{ metadata }, { address: '', running: false, deleting: false }],
      [
        { metadata, status: { phase: 'Pending' } },
        { address: '', running: false, deleting: false },
      ],
      [
        {
          metadata: { ...metadata, deletionTimestamp: '2026-01-02T03:04:05Z' },
          status: { phase: 'Running', podIP: '10.0.0.7' },
        },
        { address: '10.0.0.7', running: true, deleting: true },
      ],
    ];
    for (const [json, expected] of pods) {
      const pod = await apiOver(always(answered(200, json))).readPod('demo-1', t.signal);
      const value = { kind: 'present', podUid: 'pod-1', ...expected };
      assert.deepEqual(pod, { known: true, value, observedAtMs: 42 });
    }
  });

  it('read the last termination state of the etcd container, if it is valid', async (t) => {
    const endIn = async (containerStatuses: unknown): Promise<unknown> => {
      const json = { metadata: { uid: 'pod-1' }, status: { phase: 'Running', containerStatuses } };
      const pod = await apiOver(always(answered(200, json))).readPod('demo-1', t.signal);
      assert.ok(pod.known && pod.value.kind === 'present' && pod.value.running);
      return pod.value.etcdEnd;
    };
    const terminated = { exitCode: 137, reason: 'OOMKilled', finishedAt: '2026-01-02T03:04:05Z' };
    const other = { name: 'backup', lastState: { terminated: { exitCode: 1 } } };
    assert.deepEqual(await endIn([other, { name: 'etcd', lastState: { terminated } }]), {
      exitCode: 137,
      reason: 'OOMKilled',
      words: '',
    });
    assert.equal(await endIn([other, { name: 'etcd', lastState: {}, state: { running: {} } }]), undefined);
    assert.equal(await endIn('garbled'), undefined);
  });

  it('read a record with its version', async (t) => {
    const map = { metadata: { resourceVersion: '7' }, data: { record: formatFormationRecord(formed()) } };
    const record = await apiOver(always(answered(200, map))).readRecord(t.signal);
    assert.deepEqual(record, {
      known: true,
      value: { record: formed(), resourceVersion: '7' },
      observedAtMs: 42,
    });
  });

  it('read the members that a user has allowed the cluster to form without', async (t) => {
    const data = { record: formatFormationRecord(unformed()), 'form-without': 'demo-0, demo-2 ' };
    const map = { metadata: { resourceVersion: '7' }, data };
    const record = await apiOver(always(answered(200, map))).readRecord(t.signal);
    assert.ok(record.known && record.value !== 'absent');
    assert.deepEqual(record.value.formWithout, ['demo-0', 'demo-2']);
  });

  it('read the other ConfigMap entries, and are unknown if a restore or rollback entry is invalid', async (t) => {
    const notes = {
      restore: { ...RESTORE, bytes: 64_000_000 },
      return: { generation: 3, fromGeneration: 1 },
    };
    const read = (data: object) => {
      const map = {
        metadata: { resourceVersion: '7' },
        data: { record: formatFormationRecord(formed()), ...data },
      };
      return apiOver(always(answered(200, map))).readRecord(t.signal);
    };
    const found = await read({
      restore: JSON.stringify(notes.restore),
      return: JSON.stringify(notes.return),
    });
    assert.deepEqual(found.known && found.value, {
      record: formed(),
      resourceVersion: '7',
      restore: notes.restore,
      dataReturn: notes.return,
    });
    const applied = { clusterId: 'c1', notedAt: '2026-01-02T03:04:05Z', indexes: { a1: '812' } };
    for (const [text, more] of [
      [JSON.stringify(applied), { applied }],
      [JSON.stringify({ ...applied, indexes: { a1: '8e2' } }), {}],
    ] as const) {
      const result = await read({ applied: text });
      assert.deepEqual(result.known && result.value, { record: formed(), resourceVersion: '7', ...more });
    }
    for (const [key, why] of [
      ['restore', /cannot be parsed.*entry "restore"/],
      ['return', /cannot be parsed.*entry "return"/],
    ] as const) {
      const garbled = await read({ [key]: '{}' });
      assert.ok(!garbled.known);
      assert.match(garbled.why, why);
    }
  });

  it('report why a result is unknown', async (t) => {
    const cases: readonly (readonly [HttpClientResult, RegExp])[] = [
      [{ kind: 'refused' }, /refusing connections/],
      [{ kind: 'unresolved', why: 'api has no address' }, /\(api has no address\)/],
      [{ kind: 'unknown', why: 'no answer in time' }, /\(no answer in time\)/],
      [answered(403, {}), / 403$/],
      [answered(403, { kind: 'Status', message: 'pods is forbidden' }), / 403: pods is forbidden$/],
      [answered(403, { kind: 'Status', message: 'x'.repeat(9_000) }), /^.{60,400}$/],
      [answered(200, 'not JSON'), /not JSON/],
      [answered(200, { metadata: {} }), /unexpected format.*metadata\.uid/],
    ];
    for (const [answer, why] of cases) {
      const set = await apiOver(always(answer)).readStatefulSet(t.signal);
      assert.ok(!set.known);
      assert.match(set.why, why);
    }
  });

  it('treat only the API server’s own 404 as absence, not a proxy’s', async (t) => {
    const status = { kind: 'Status', apiVersion: 'v1', status: 'Failure', reason: 'NotFound', code: 404 };
    const absent = await apiOver(always(answered(404, status))).readPod('demo-0', t.signal);
    assert.deepEqual(absent, { known: true, value: { kind: 'absent' }, observedAtMs: 42 });
    for (const body of ['404 page not found', '', {}, { ...status, reason: 'Forbidden' }]) {
      const api = apiOver(always(answered(404, body)));
      assert.equal((await api.readPod('demo-0', t.signal)).known, false);
      assert.equal((await api.readRecord(t.signal)).known, false);
    }
  });

  it('never treat an invalid response as absence', async (t) => {
    const answer = fc.oneof(
      fc.tuple(fc.integer({ min: 100, max: 599 }), fc.json()).map(([status, body]) => answered(status, body)),
      fc.string().map((body) => answered(200, body)),
      fc.constant<HttpClientResult>({ kind: 'unknown', why: 'reset' }),
    );
    await fc.assert(
      fc.asyncProperty(answer, async (each) => {
        const api = apiOver(always(each));
        assert.equal((await api.readPod('demo-0', t.signal)).known, false);
        assert.equal((await api.readRecord(t.signal)).known, false);
        assert.equal((await api.readStatefulSet(t.signal)).known, false);
        assert.equal((await api.swapRecord(formed(), '7', t.signal)).kind, 'unknown');
      }),
    );
  });
});
