/** Applies the standalone manifests to a real API server, using the commands that they document. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, it } from 'node:test';
import { kubernetesBinDirectory } from '../../scripts/tools/kubernetes-binaries.ts';
import { decide } from '../../src/agent/decide/decide.ts';
import { parseFormationRecord } from '../../src/model/cluster-formation-record.ts';
import {
  aMemberView,
  aSelf,
  emptyVolume,
  NAMES,
  recorded,
  unformed,
} from '../support/member-view-fixture.ts';
import { type RealApiServer, startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';

const KUBECTL = join(kubernetesBinDirectory(), 'kubectl');
const MANIFESTS = join(import.meta.dirname, '..', '..', 'manifests', 'standalone');
const TEMPLATE = join(MANIFESTS, 'formation.gotemplate');
const RECORD = '/api/v1/namespaces/alone/configmaps/etcd-formation';
const SET = '/apis/apps/v1/namespaces/alone/statefulsets/etcd';

let server: RealApiServer;
let api: RealApiClient;
let folder: string;
before(
  async () => {
    server = await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS));
    api = createRealApiClient(server);
    folder = await mkdtemp(join(tmpdir(), 'standalone-'));
    await writeFile(join(folder, 'ca.crt'), server.ca);
    await api.send('POST', '/api/v1/namespaces', { metadata: { name: 'alone' } });
  },
  { timeout: START_TIMEOUT_MS },
);
after(async () => {
  await rm(folder, { recursive: true, force: true });
  await api[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

type Outcome = { readonly code: unknown; readonly stdout: string; readonly stderr: string };

function accessFlags(): readonly string[] {
  return [
    `--server=${server.url}`,
    `--token=${server.token}`,
    `--certificate-authority=${join(folder, 'ca.crt')}`,
    `--cache-dir=${folder}`,
  ];
}

function kubectl(args: readonly string[], input = ''): Promise<Outcome> {
  return run(KUBECTL, [...accessFlags(), '--namespace=alone', ...args], input);
}

/** Runs a command as written, in a shell in which kubectl has access to the API server. */
function runInShell(command: string): Promise<Outcome> {
  return run('/bin/sh', ['-c', `kubectl() { ${KUBECTL} ${accessFlags().join(' ')} "$@"; }\n${command}`], '');
}

async function run(file: string, args: readonly string[], input: string): Promise<Outcome> {
  const child = spawn(file, args, { env: {} });
  child.stdin.end(input);
  const [stdout, stderr, [code]] = await Promise.all([
    text(child.stdout),
    text(child.stderr),
    once(child, 'close'),
  ]);
  return { code, stdout, stderr };
}

async function applyAll(): Promise<void> {
  const { code, stderr } = await kubectl(['apply', '-f', join(MANIFESTS, 'etcd.yaml')]);
  assert.equal(code, 0, stderr);
}

async function createRecord(): Promise<Outcome> {
  const made = await kubectl(['get', 'statefulset', 'etcd', '-o', `go-template-file=${TEMPLATE}`]);
  assert.equal(made.code, 0, made.stderr);
  return kubectl(['create', '-f', '-'], made.stdout);
}

async function readAt(path: string, field: string): Promise<unknown> {
  return valueAt((await api.send('GET', path)).body, field);
}

describe('an etcd without an operator', () => {
  it('has no formation record after it is applied, until a user creates the record', async () => {
    await applyAll();
    assert.equal((await api.send('GET', RECORD)).status, 404);
    const { code, stderr } = await createRecord();
    assert.equal(code, 0, stderr);
    assert.deepEqual(parseFormationRecord(String(await readAt(RECORD, 'data.record'))), {
      phase: 'Unformed',
      clusterUid: await readAt(SET, 'metadata.uid'),
      generation: 1,
      maxLearners: 8,
    });
  });

  it('can form without some members, using the exact command that an agent prints', async () => {
    const names = { ...NAMES, cluster: 'etcd', namespace: 'alone' };
    const { message } = decide(
      aMemberView({
        self: aSelf({ names }),
        volume: emptyVolume({ clusterUid: null, clusterId: null, maxLearners: null }),
        record: recorded(unformed()),
        siblings: [],
      }),
    );
    const { code, stderr } = await runInShell(/`(kubectl .*)`/.exec(message)?.[1] ?? message);
    assert.equal(code, 0, stderr);
    const data = await readAt(RECORD, 'data');
    assert.partialDeepStrictEqual(data, { 'form-without': 'etcd-0 etcd-2' });
    assert.match(JSON.stringify(data), /Unformed/, 'the formation record is unchanged');
  });

  it('keeps the record that its agents wrote if the commands are repeated', async () => {
    const written = JSON.stringify({
      phase: 'Formed',
      clusterUid: 'u',
      generation: 1,
      maxLearners: 8,
      clusterId: '1',
    });
    const contentType = 'application/merge-patch+json';
    await api.send('PATCH', RECORD, { data: { record: written } }, { contentType });
    await applyAll();
    const again = await createRecord();
    assert.match(again.stderr, /AlreadyExists/);
    assert.notEqual(again.code, 0);
    assert.equal(await readAt(RECORD, 'data.record'), written);
  });

  it('keeps its formation record when it is deleted, because its volumes are also retained', async () => {
    const { code, stderr } = await kubectl(['delete', '-f', join(MANIFESTS, 'etcd.yaml'), '--wait=false']);
    assert.equal(code, 0, stderr);
    assert.equal((await api.send('GET', RECORD)).status, 200);
  });

  it('is scaled with kubectl scale', async () => {
    await applyAll();
    const { code, stderr } = await kubectl(['scale', 'statefulset', 'etcd', '--replicas=5']);
    assert.equal(code, 0, stderr);
    assert.equal(await readAt(SET, 'spec.replicas'), 5);
  });

  it('allows only one learner at a time on etcd 3.5', async () => {
    const env = [{ name: 'QUORATE_ETCD_VERSION', value: '3.5.35' }];
    const patch = { spec: { template: { spec: { initContainers: [{ name: 'agent', env }] } } } };
    const contentType = 'application/strategic-merge-patch+json';
    assert.equal((await api.send('PATCH', SET, patch, { contentType })).status, 200);
    await api.send('DELETE', RECORD);
    await createRecord();
    assert.match(String(await readAt(RECORD, 'data.record')), /"maxLearners":1}/);
  });
});
