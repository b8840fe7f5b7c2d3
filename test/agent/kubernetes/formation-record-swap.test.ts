import assert from 'node:assert/strict';
import type { IncomingMessage } from 'node:http';
import { text } from 'node:stream/consumers';
import { describe, it } from 'node:test';
import { formatFormationRecord, parseFormationRecord } from '../../../src/model/cluster-formation-record.ts';
import { serveHttp } from '../../support/http-origin.ts';
import { forming, unformed } from '../../support/member-view-fixture.ts';
import { apiOver, overHttp } from './http-kubernetes-client-fixture.ts';

describe('a swap of the record', () => {
  it('preserves everything else in the ConfigMap', async (t) => {
    const metadata = {
      name: 'demo-formation',
      namespace: 'default',
      uid: 'map-1',
      resourceVersion: '7',
      labels: { 'app.kubernetes.io/instance': 'demo' },
      annotations: { 'etcd.etcd.io/adopt': 'yes' },
      ownerReferences: [{ apiVersion: 'v1', kind: 'EtcdCluster', name: 'demo', uid: 'u', controller: true }],
      finalizers: ['keep'],
    };
    const before = {
      kind: 'ConfigMap',
      apiVersion: 'v1',
      metadata,
      immutable: false,
      data: { record: formatFormationRecord(unformed()), notes: 'by hand', return: '{}' },
      binaryData: { blob: 'AAAA' },
    };
    const written: Promise<string>[] = [];
    const url = await serveHttp(t, (request: IncomingMessage, response) => {
      if (request.method === 'PUT') {
        written.push(text(request));
      } else {
        request.resume();
      }
      request.once('end', () => response.writeHead(200).end(JSON.stringify(before)));
    });
    assert.equal((await apiOver(overHttp(t), url).swapRecord(forming(), '7', t.signal)).kind, 'written');
    const [body = ''] = await Promise.all(written);
    const { data, ...rest } = JSON.parse(body);
    const { data: dataBefore, ...restBefore } = before;
    assert.deepEqual(rest, restBefore);
    assert.equal(data.notes, dataBefore.notes);
    assert.equal(data.return, dataBefore.return);
    assert.deepEqual(parseFormationRecord(data.record), forming());
  });

  it('writes nothing if the record has changed since it was read', async (t) => {
    const methods: string[] = [];
    const url = await serveHttp(t, (request, response) => {
      methods.push(request.method ?? '');
      response.writeHead(200).end(JSON.stringify({ metadata: { resourceVersion: '8' }, data: {} }));
    });
    assert.equal((await apiOver(overHttp(t), url).swapRecord(forming(), '7', t.signal)).kind, 'conflict');
    assert.deepEqual(methods, ['GET']);
  });

  it('is a conflict only if the API reports one, and unknown for every other failure', async (t) => {
    const outcomes: Readonly<Record<number, string>> = {
      200: 'written',
      409: 'conflict',
      404: 'unknown',
      422: 'unknown',
    };
    for (const [status, outcome] of Object.entries(outcomes)) {
      const url = await serveHttp(t, (request, response) => {
        response.writeHead(request.method === 'PUT' ? Number(status) : 200);
        response.end(JSON.stringify({ metadata: { resourceVersion: '7' } }));
      });
      assert.equal((await apiOver(overHttp(t), url).swapRecord(forming(), '7', t.signal)).kind, outcome);
    }
  });
});
