import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { describe, it, type TestContext } from 'node:test';
import type { AgentStatus } from '../../../../src/model/agent-status.ts';
import {
  AgentStatusPoller,
  type FollowedPod,
} from '../../../../src/operator/cluster/observe/agent-status-poller.ts';
import { createHttpClient } from '../../../../src/runtime/http-client.ts';
import { anAgentStatus } from '../../../support/agent-status-fixture.ts';
import {
  createFakeAgentServers,
  type FakeAgentServer,
  type FakeAgentServers,
} from '../../../support/fake-agent-servers.ts';
import { NO_IPV6_LOOPBACK } from '../../../support/ipv6-loopback.ts';
import { claimLoopbackAddresses, type LoopbackAddresses } from '../../../support/loopback-address.ts';
import { aManualClock, type ManualClock } from '../../../support/manual-clock.ts';

const PORT = 2382;

type Followed = {
  readonly watch: AgentStatusPoller;
  readonly addresses: LoopbackAddresses;
  readonly voices: FakeAgentServers;
  readonly clock: ManualClock;
  readonly pod: FollowedPod;
  /** The number of `onChange` calls so far. */
  readonly changes: () => number;
  /** Resolves when the predicate is true. The predicate is checked again after each change. */
  readonly until: (holds: () => boolean) => Promise<void>;
  /** The ETag of the agent's last report, and whether the agent is reachable. */
  readonly lastReport: () => { readonly etag: string; readonly reachable: boolean } | undefined;
};

/** Creates a watch for a cluster with the single Pod `pod-0`. */
async function follow(t: TestContext): Promise<Followed> {
  const addresses = await claimLoopbackAddresses();
  const voices = createFakeAgentServers(PORT);
  const http = createHttpClient();
  const stop = new AbortController();
  const clock = aManualClock();
  const notifications = new EventTarget();
  let changes = 0;
  const onChange = (): void => {
    changes += 1;
    notifications.dispatchEvent(new Event('change'));
  };
  const secureHttp = () => undefined;
  const deps = {
    http,
    secureHttp,
    agentPort: PORT,
    agentTlsPort: PORT + 1,
    clock,
    random: () => 0.5,
    onChange,
  };
  const watch = new AgentStatusPoller(deps, stop.signal);
  t.after(async () => {
    stop.abort();
    await http.close();
    await voices[Symbol.asyncDispose]();
    await addresses[Symbol.asyncDispose]();
  });
  const pod = { uid: 'pod-0', address: addresses.of(0) };
  return {
    watch,
    addresses,
    voices,
    clock,
    pod,
    changes: () => changes,
    until: async (holds) => {
      while (!holds()) {
        await once(notifications, 'change', { signal: t.signal });
      }
    },
    lastReport: () => {
      const report = watch.reportOf(pod.uid);
      return report?.kind === 'heard' ? { etag: report.status.etag, reachable: report.reachable } : undefined;
    },
  };
}

const statusWith = (etag: string, fields: Partial<AgentStatus> = {}): AgentStatus => ({
  ...anAgentStatus(),
  etag,
  ...fields,
});

async function startAgent({ voices, pod }: Followed, status: AgentStatus): Promise<FakeAgentServer> {
  const agent = await voices.open(pod.address, status);
  assert.ok(agent !== undefined);
  return agent;
}

/** Starts a server at the Pod's address that responds with `listener`. */
async function answer(t: TestContext, { pod }: Followed, listener: RequestListener): Promise<void> {
  const server = createServer(listener).listen(PORT, pod.address);
  await once(server, 'listening');
  t.after(() => {
    server.closeAllConnections();
    server.close();
  });
}

/** Sends this many requests to the fake agent, which gives the watch time for as many requests. */
async function sendRequests(address: string, rounds: number): Promise<void> {
  for (let round = 0; round < rounds; round++) {
    await (await fetch(`http://${address}:${PORT}/status`)).text();
  }
}

describe('a polled agent', () => {
  it('triggers a change with its first report and with each new report', async (t) => {
    const followed = await follow(t);
    const agent = await startAgent(followed, statusWith('e1'));
    assert.equal(followed.watch.reportOf('pod-0'), undefined, 'the agent is not polled yet');
    followed.watch.follow([followed.pod]);
    assert.equal(followed.watch.reportOf('pod-0')?.kind, 'never');
    await followed.until(() => followed.lastReport()?.etag === 'e1');
    agent.show(statusWith('e2'));
    await followed.until(() => followed.lastReport()?.etag === 'e2');
    assert.equal(followed.changes(), 2);
  });

  it('triggers no change with an identical report, but refreshes the report time', async (t) => {
    const followed = await follow(t);
    const agent = await startAgent(followed, statusWith('e1'));
    followed.watch.follow([followed.pod]);
    await followed.until(() => followed.lastReport() !== undefined);
    const changes = followed.changes();
    const askedBefore = agent.requestCount();
    followed.clock.advance(30_000);
    while (agent.requestCount() < askedBefore + 3) {
      agent.confirm();
      await sendRequests(followed.pod.address, 1);
    }
    const report = followed.watch.reportOf('pod-0');
    assert.ok(report?.kind === 'heard');
    assert.equal(report.reportedAtMs, followed.clock.nowMs());
    assert.equal(followed.changes(), changes, 'an identical report must not trigger a reconcile');
  });

  it('sends its changes in one response, and its counters are kept without a change', async (t) => {
    const followed = await follow(t);
    const first = statusWith('e1');
    const agent = await startAgent(followed, first);
    followed.watch.follow([followed.pod]);
    for (const etag of ['e1', 'e2', 'e3']) {
      agent.show(statusWith(etag));
      await followed.until(() => followed.lastReport()?.etag === etag);
    }
    assert.equal(agent.requestCount(), 2);
    agent.show(statusWith('e3', { etcd: { ...first.etcd, raftIndex: '777' } }));
    agent.confirm();
    await agent.nextRequest();
    const report = followed.watch.reportOf('pod-0');
    assert.deepEqual(
      [report?.kind === 'heard' && report.status.etcd.raftIndex, followed.changes()],
      ['777', 3],
    );
  });

  it('is not polled in a tight loop if it responds immediately without changes', async (t) => {
    const followed = await follow(t);
    let asked = 0;
    await answer(t, followed, (_request, response) => {
      asked += 1;
      response.end(JSON.stringify(statusWith('e1')));
    });
    followed.watch.follow([followed.pod]);
    await followed.until(() => followed.lastReport() !== undefined);
    const before = asked;
    await sendRequests(followed.pod.address, 100);
    assert.ok(asked - before - 100 < 50, `polled ${asked - before - 100} times during 100 other requests`);
  });

  it('keeps its last report when it stops responding, and triggers a change when it responds again', async (t) => {
    const followed = await follow(t);
    const agent = await startAgent(followed, statusWith('e1'));
    followed.watch.follow([followed.pod]);
    await followed.until(() => followed.lastReport()?.reachable === true);
    await agent.stopListening();
    await followed.until(() => followed.lastReport()?.reachable === false);
    assert.equal(followed.lastReport()?.etag, 'e1');
    await agent.listen();
    await followed.until(() => followed.lastReport()?.reachable === true);
    assert.equal(followed.changes(), 3);
  });

  it('is ignored if its address now belongs to another Pod', async (t) => {
    const followed = await follow(t);
    const agent = await startAgent(followed, statusWith('e1'));
    followed.watch.follow([followed.pod]);
    await followed.until(() => followed.lastReport() !== undefined);
    agent.show(statusWith('e2', { podUid: 'another' }));
    await followed.until(() => followed.lastReport()?.reachable === false);
    assert.equal(followed.lastReport()?.etag, 'e1');
  });

  const invalidResponses: readonly (readonly [name: string, RequestListener])[] = [
    ['an error', (_request, response) => void response.writeHead(500).end('oops')],
    ['no JSON', (_request, response) => void response.end('<html>')],
    ['an invalid status', (_request, response) => void response.end('{"etag":"e1"}')],
    ['a redirect', (_request, response) => void response.writeHead(302, { location: '/' }).end()],
    ['a truncated response', (_request, response) => void response.destroy()],
  ];
  for (const [name, listener] of invalidResponses) {
    it(`has no report after ${name}`, async (t) => {
      const followed = await follow(t);
      const asked = Promise.withResolvers<void>();
      let times = 0;
      await answer(t, followed, (request, response) => {
        times += 1;
        listener(request, response);
        if (times === 3) {
          asked.resolve();
        }
      });
      followed.watch.follow([followed.pod]);
      await asked.promise;
      assert.equal(followed.watch.reportOf('pod-0')?.kind, 'never');
      assert.equal(followed.changes(), 0);
    });
  }

  it('triggers a change if its first response times out', async (t) => {
    const followed = await follow(t);
    const since = followed.clock.nowMs();
    followed.watch.follow([followed.pod]);
    await followed.until(() => followed.changes() === 1);
    const report = followed.watch.reportOf('pod-0');
    assert.deepEqual(report, { kind: 'never', polledSinceMs: since });
  });
});

describe('the set of polled Pods', () => {
  it('is replaced by each call: other Pods are no longer polled and have no report', async (t) => {
    const followed = await follow(t);
    const { watch, voices, addresses } = followed;
    const pods = [0, 1].map((ordinal) => ({ uid: `pod-${ordinal}`, address: addresses.of(ordinal) }));
    const [first, second] = await Promise.all(
      pods.map(({ address, uid }) => voices.open(address, statusWith('e1', { podUid: uid }))),
    );
    assert.ok(first !== undefined && second !== undefined);
    watch.follow(pods);
    await followed.until(() => pods.every(({ uid }) => watch.reportOf(uid)?.kind === 'heard'));
    watch.follow(pods.slice(0, 1));
    assert.equal(watch.reportOf('pod-1'), undefined);
    const asked = second.requestCount();
    second.show(statusWith('e2', { podUid: 'pod-1' }));
    first.show(statusWith('e2'));
    await followed.until(() => followed.lastReport()?.etag === 'e2');
    assert.equal(second.requestCount(), asked);
    watch.follow([]);
    assert.equal(watch.reportOf('pod-0'), undefined);
  });

  it('drops the report of a Pod whose address changed, until the agent responds at the new address', async (t) => {
    const followed = await follow(t);
    const { watch, voices, addresses, pod } = followed;
    await startAgent(followed, statusWith('e1'));
    watch.follow([pod]);
    await followed.until(() => followed.lastReport() !== undefined);
    watch.follow([{ ...pod, address: addresses.of(1) }]);
    assert.equal(watch.reportOf('pod-0')?.kind, 'never');
    await voices.open(addresses.of(1), statusWith('e7'));
    await followed.until(() => followed.lastReport()?.etag === 'e7');
  });

  it('may include an IPv6 address', { skip: NO_IPV6_LOOPBACK }, async (t) => {
    const followed = await follow(t);
    await followed.voices.open('::1', statusWith('e6'));
    followed.watch.follow([{ ...followed.pod, address: '::1' }]);
    await followed.until(() => followed.lastReport()?.etag === 'e6');
  });

  it('keeps its open requests if the same Pods are passed again', async (t) => {
    const followed = await follow(t);
    const agent = await startAgent(followed, statusWith('e1'));
    followed.watch.follow([followed.pod]);
    await followed.until(() => followed.lastReport() !== undefined);
    const asked = agent.requestCount();
    followed.watch.follow([followed.pod]);
    await sendRequests(followed.pod.address, 3);
    assert.ok(agent.requestCount() - asked <= 4, 'no second request is open');
    assert.equal(followed.lastReport()?.etag, 'e1');
  });
});
