/** Runs the plugin against a fake API server that has one cluster with one stuck member. */
import assert from 'node:assert/strict';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { describe, it, type TestContext } from 'node:test';
import { parse } from 'yaml';
import { ago } from '../support/examination-fixture.ts';
import { serveHttp } from '../support/http-origin.ts';
import { kubeconfigOf } from '../support/kubeconfig-fixture.ts';
import { type Outcome, runProgram } from '../support/run-program.ts';

const PROGRAM = join(import.meta.dirname, '../../src/plugin/main.ts');

function metadata(name: string, labels = {}): object {
  return {
    name,
    namespace: 'default',
    uid: name,
    resourceVersion: '1',
    generation: 1,
    labels,
    creationTimestamp: ago(60),
  };
}

function aPod(ordinal: number, waiting?: object): object {
  const state = waiting === undefined ? { running: {} } : { waiting };
  const conditions = ['Ready', 'ContainersReady'].map((type) => ({
    type,
    status: waiting === undefined ? 'True' : 'False',
    lastTransitionTime: ago(60),
  }));
  return {
    metadata: metadata(`demo-${ordinal}`, { 'etcd.etcd.io/cluster': 'demo' }),
    spec: { nodeName: 'node1', containers: [{ name: 'etcd', image: 'etcd:1' }] },
    status: { conditions, containerStatuses: [{ name: 'etcd', ready: waiting === undefined, state }] },
  };
}

const members = [0, 1, 2].map((ordinal) => ({ name: `demo-${ordinal}`, id: `a${ordinal}`, role: 'Voter' }));
const status = {
  phase: 'Running',
  size: 3,
  version: 'v3.6.16',
  observedGeneration: 1,
  lastUpdateTime: ago(1),
  members,
};
const OBJECTS: Readonly<Record<string, readonly object[]>> = {
  etcdclusters: [{ metadata: metadata('demo'), spec: { size: 3 }, status }],
  pods: [aPod(0), aPod(1), aPod(2, { reason: 'CrashLoopBackOff', message: 'back-off 10s' })], // prose-check: allow
};
const DECISION = JSON.stringify({
  level: 30,
  time: ago(5),
  decision: 'wait',
  reason: 'EtcdFails',
  msg: 'etcd exited.',
});

/** Runs the plugin with a fake kubectl that prints its arguments and exits with 3. */
async function runPlugin(t: TestContext, ...args: readonly string[]): Promise<Outcome> {
  const programs = await mkdtemp(join(tmpdir(), 'quorate-path-'));
  t.after(() => rm(programs, { recursive: true, force: true }));
  await writeFile(join(programs, 'kubectl'), '#!/bin/sh\necho "kubectl $*"\nexit 3\n', { mode: 0o755 });
  const origin = await serveHttp(t, (request, response) => {
    const [path = '', query = ''] = (request.url ?? '').split('?');
    const items = OBJECTS[path.split('/').at(-1) ?? ''] ?? [];
    const isLog = path.endsWith('/log');
    response.end(
      isLog && query.includes('agent')
        ? DECISION
        : JSON.stringify({ metadata: { resourceVersion: '1' }, items }),
    );
  });
  const kubeconfig = ['--kubeconfig', await kubeconfigOf(t, origin)];
  const [command = '', ...rest] = args;
  const env = { PATH: `${programs}:${process.env['PATH']}` };
  return runProgram(PROGRAM, [command, ...kubeconfig, ...rest], env);
}

describe('kubectl etcd', () => {
  it('shows clusters and members', async (t) => {
    assert.match((await runPlugin(t, 'status')).stdout, /^demo +Running +2\/3 /m);
    assert.match((await runPlugin(t, 'status', 'demo')).stdout, /^demo-2 +Voter +no .* CrashLoopBackOff$/m);
    const { code, stdout } = await runPlugin(t, 'members', 'demo', '-o', 'json');
    assert.deepEqual([code, JSON.parse(stdout).members.length], [0, 3]);
  });

  it('prints the cause first, and the decisions of the agents below', async (t) => {
    const { code, stdout } = await runPlugin(t, 'why', 'demo');
    assert.equal(code, 1);
    assert.match(stdout, /^demo-2 cannot run: .* Next: kubectl .* logs demo-2 -c etcd --previous\n/);
    assert.match(stdout, /^\S+Z +agent +demo-0,demo-1,demo-2 +EtcdFails \(x3\) etcd exited\.$/m);
  });

  it('runs the doctor checks, and writes the same findings to a support bundle', async (t) => {
    const { code, stdout } = await runPlugin(t, 'doctor', 'demo');
    assert.equal(code, 1);
    assert.match(stdout, /^✗ members: demo-2: /m);
    const bundle = parse((await runPlugin(t, 'support-bundle', 'demo', '-f', '-')).stdout);
    assert.equal(bundle.doctor.length, stdout.match(/^[✓!✗?] /gm)?.length);
  });

  it("runs etcdctl through the user's kubectl, and returns its exit status", async (t) => {
    const { code, stdout } = await runPlugin(t, 'shell', 'demo', '--', 'get', 'a key', '--prefix');
    assert.equal(code, 3);
    assert.match(
      stdout,
      /^kubectl .*--namespace=default exec -i demo-0 -c etcd -- etcdctl .* get a key --prefix\n$/,
    );
  });

  it('explains why leadership cannot be transferred', async (t) => {
    const { code, stderr } = await runPlugin(t, 'move-leader', 'demo');
    assert.equal(code, 1);
    assert.match(stderr, /demo.* no leader.*`kubectl etcd why demo`/);
  });

  it('plans an upgrade', async (t) => {
    const { code, stdout } = await runPlugin(t, 'upgrade', 'demo', '--plan', '--to', '3.7.3');
    assert.equal(code, 0);
    assert.match(
      stdout,
      /^1\. 3\.6\.16 → 3\.7\.3\. .*no active backup schedule.*\n\n.*: kubectl .* patch etcd demo .*"v3\.7\.3"/,
    );
  });

  it('fails to back up or restore a cluster that has no EtcdBackup', async (t) => {
    for (const args of [
      ['backup', 'demo'],
      ['restore', 'demo', '--dry-run'],
    ]) {
      const { code, stderr } = await runPlugin(t, ...args);
      assert.deepEqual([code, /demo has no EtcdBackup/.test(stderr)], [1, true]);
    }
  });

  it('does not recover a cluster that has not lost quorum', async (t) => {
    const { code, stderr } = await runPlugin(t, 'recover', 'demo', '--yes');
    assert.equal(code, 1);
    assert.match(stderr, /demo does not need a recovery/);
  });
});
