import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { createAgentHttp } from '../../../src/agent/observe/peer-agent-http-client.ts';
import {
  queryOtherPods,
  type SiblingQuery,
  type SiblingSurveyDeps,
} from '../../../src/agent/observe/query-other-pods.ts';
import type { AgentStatus } from '../../../src/model/agent-status.ts';
import type { HttpClient } from '../../../src/runtime/http-client.ts';
import { anAgentStatus } from '../../support/agent-status-fixture.ts';
import { aFakeClusterApi, type FakeClusterApi } from '../../support/fake-cluster-api.ts';
import { CLUSTER, NAMES } from '../../support/member-view-fixture.ts';

const EVERYTHING: Omit<SiblingQuery, 'ordinals'> = { pods: true, agents: true, reach: true };

type Responses = Readonly<Record<string, unknown>>;

/** Returns an HTTP client with these responses, keyed by URL. Every other URL refuses the connection. */
function createFakeHttp(responses: Responses, asked: string[] = []): HttpClient {
  return {
    close: async () => undefined,
    send: async ({ url }) => {
      asked.push(url);
      const response = responses[url];
      if (response === undefined) {
        return { kind: 'refused' };
      }
      const body = typeof response === 'string' ? response : JSON.stringify(response);
      return { kind: 'answered', status: 200, header: () => '', body };
    },
  };
}

function depsOf(http: HttpClient, cluster: FakeClusterApi = aFakeClusterApi()): SiblingSurveyDeps {
  return {
    api: cluster.api,
    agents: createAgentHttp(http),
    names: NAMES,
    agentPort: 2382,
    channel: 'plain',
    agentTlsPort: 2383,
    ordinal: 1,
  };
}

function withPods(): FakeClusterApi {
  const cluster = aFakeClusterApi();
  cluster.putPod('demo-0', 'pod-0', '127.80.0.10');
  cluster.putPod('demo-2', 'pod-2', '127.80.0.12');
  return cluster;
}

describe('a survey of the siblings', () => {
  it('reports which Pods exist, and the status of their agents', async (t) => {
    const http = createFakeHttp({
      'http://127.80.0.10:2382/status': anAgentStatus({ ordinal: 0 }),
      'http://127.80.0.10:2382/reach?ordinal=1': { reachable: true },
      'http://127.80.0.12:2382/status': anAgentStatus({ ordinal: 2, stage: 'joining', hasData: false }),
    });
    const found = await queryOtherPods(
      depsOf(http, withPods()),
      { ordinals: [0, 2, 3], ...EVERYTHING },
      t.signal,
    );
    const common = {
      kind: 'answers',
      decides: 'settled',
      etcdVersion: '3.6.16',
      runsCluster: CLUSTER,
      leaderId: 'a0',
      room: undefined,
      diskPace: undefined,
    } as const;
    assert.deepEqual(
      found.map(({ ordinal, pod, agent }) => [ordinal, pod.known && pod.value.kind, agent]),
      [
        [
          0,
          'present',
          {
            ...common,
            stage: 'serving',
            hasData: true,
            hasDataOf: CLUSTER,
            isEmpty: false,
            canReachMe: true,
          },
        ],
        [2, 'present', { ...common, stage: 'joining', hasData: false, isEmpty: true, canReachMe: 'unasked' }],
        [3, 'absent', { kind: 'silent' }],
      ],
    );
  });

  it('treats a volume as empty only if the agent of that exact Pod has read it', async (t) => {
    const empty = { ...anAgentStatus({ ordinal: 2, hasData: false }), isEmpty: true };
    const { isEmpty: _omitted, ...ofOldAgent } = empty;
    const cases: readonly (readonly [AgentStatus, boolean])[] = [
      [empty, true],
      [{ ...empty, isEmpty: false }, false],
      [ofOldAgent, true],
      [{ ...ofOldAgent, volumeId: null }, false],
      [{ ...ofOldAgent, hasData: true }, false],
      [{ ...empty, podUid: 'pod-before' }, false],
      [{ ...empty, ordinal: 0 }, false],
    ];
    for (const [status, isEmpty] of cases) {
      const http = createFakeHttp({ 'http://127.80.0.12:2382/status': status });
      const [found] = await queryOtherPods(
        depsOf(http, withPods()),
        { ordinals: [2], ...EVERYTHING },
        t.signal,
      );
      assert.ok(found?.agent.kind === 'answers');
      assert.equal(found.agent.isEmpty, isEmpty, JSON.stringify(status));
    }
  });

  it('checks reachability only from serving members, and skips the agents of missing Pods', async (t) => {
    const asked: string[] = [];
    const http = createFakeHttp(
      { 'http://127.80.0.12:2382/status': anAgentStatus({ stage: 'registered' }) },
      asked,
    );
    await queryOtherPods(depsOf(http, withPods()), { ordinals: [2, 3], ...EVERYTHING }, t.signal);
    assert.deepEqual(asked, ['http://127.80.0.12:2382/status']);
  });

  it('makes only the requested queries', async (t) => {
    const cluster = withPods();
    const asked: string[] = [];
    const deps = depsOf(createFakeHttp({}, asked), cluster);
    const query = { ordinals: [0], pods: false, agents: false, reach: false };
    const [nothing] = await queryOtherPods(deps, query, t.signal);
    assert.deepEqual(
      [nothing?.pod.known, nothing?.agent.kind, cluster.calls, asked],
      [false, 'silent', [], []],
    );
    await queryOtherPods(deps, { ...query, pods: true }, t.signal);
    assert.deepEqual([cluster.calls, asked], [['readPod demo-0'], []]);
  });

  it('reaches an agent by name if the API does not provide its address', async (t) => {
    const byName = 'http://demo-0.demo-peer.default.svc.cluster.local:2382/status';
    const http = createFakeHttp({ [byName]: anAgentStatus() });
    const cluster = aFakeClusterApi();
    cluster.putPod('demo-0', 'pod-0', '');
    const pending = await queryOtherPods(depsOf(http, cluster), { ordinals: [0], ...EVERYTHING }, t.signal);
    assert.equal(pending[0]?.agent.kind, 'answers');
    cluster.fail('unreachable');
    const unknown = await queryOtherPods(depsOf(http, cluster), { ordinals: [0], ...EVERYTHING }, t.signal);
    assert.deepEqual([unknown[0]?.pod.known, unknown[0]?.agent.kind], [false, 'answers']);
  });

  it('puts an IPv6 address in URL brackets', async (t) => {
    const http = createFakeHttp({ 'http://[fd00::10]:2382/status': anAgentStatus() });
    const cluster = aFakeClusterApi();
    cluster.putPod('demo-0', 'pod-0', 'fd00::10');
    const [found] = await queryOtherPods(depsOf(http, cluster), { ordinals: [0], ...EVERYTHING }, t.signal);
    assert.equal(found?.agent.kind, 'answers');
  });

  it('distinguishes an agent that times out from one that is absent', async (t) => {
    const late: HttpClient = {
      close: async () => undefined,
      send: async () => ({ kind: 'unknown', why: 'no answer in time' }),
    };
    const query = { ordinals: [0], ...EVERYTHING };
    const [found] = await queryOtherPods(depsOf(late, withPods()), query, t.signal);
    assert.deepEqual(found?.agent, { kind: 'silent', late: true });
  });

  it('treats an agent as not responding if its response is not a status', async (t) => {
    for (const response of ['not JSON', {}, { ...anAgentStatus(), decision: null }]) {
      const http = createFakeHttp({ 'http://127.80.0.10:2382/status': response });
      const [found] = await queryOtherPods(
        depsOf(http, withPods()),
        { ordinals: [0], ...EVERYTHING },
        t.signal,
      );
      assert.deepEqual(found?.agent, { kind: 'silent' });
    }
  });

  it('counts this member as reachable only if the other agent confirms it', async (t) => {
    for (const response of [undefined, 'not JSON', {}, { reachable: 'yes' }, { reachable: false }]) {
      const http = createFakeHttp({
        'http://127.80.0.10:2382/status': anAgentStatus(),
        'http://127.80.0.10:2382/reach?ordinal=1': response,
      });
      const [found] = await queryOtherPods(
        depsOf(http, withPods()),
        { ordinals: [0], ...EVERYTHING },
        t.signal,
      );
      assert.ok(found?.agent.kind === 'answers');
      assert.equal(found.agent.canReachMe, false);
    }
  });
});
