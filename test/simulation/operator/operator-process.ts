/** Runs the production operator, and restarts it without any state whenever it dies. */

import { setMaxListeners } from 'node:events';
import { createOperatorMetrics } from '../../../src/operator/operator-metrics.ts';
import { runControllers } from '../../../src/operator/run-controllers.ts';
import { type Clock, systemClock } from '../../../src/runtime/clock.ts';
import type { HttpClient, HttpClientResult } from '../../../src/runtime/http-client.ts';
import { someSettings } from '../../resources/resolved-spec-fixture.ts';
import { authClientOf, issuerOf } from './authentication.ts';
import { addressOf, servesClients } from './member-objects.ts';
import { type Connection, objectApiOf } from './object-api.ts';
import type { Json } from './object-store.ts';
import { later, type Stage, sleep, traceLine } from './stage.ts';

export const NEVER = (): Promise<never> => new Promise(() => undefined);
const metrics = createOperatorMetrics(() => 0);

/** Every third process is a new release, with another agent image. */
const STARTS_PER_RELEASE = 3;

export function startOperator(stage: Stage, restarts = 0): void {
  const { world } = stage;
  const settings = someSettings();
  const image = `quorate:${Math.floor(restarts / STARTS_PER_RELEASE)}`;
  const stop = new AbortController();
  setMaxListeners(0, stop.signal);
  stage.killOperator = () => {
    if (!stop.signal.aborted) {
      traceLine(stage, 'the operator dies');
      stop.abort();
      later(stage, world.random.between(200, 15_000), () => startOperator(stage, restarts + 1));
    }
  };
  const clock: Clock = {
    ...systemClock,
    nowMs: () => world.nowMs,
    timestamp: () => new Date(world.nowMs).toISOString(),
  };
  const log = ({ err }: Json, message: string): void => {
    if (stop.signal.aborted) {
      return;
    }
    traceLine(stage, `operator: ${message}`);
    if (err instanceof TypeError) {
      world.failure ??= err;
    }
  };
  const logger: Json = { info: () => undefined, warn: log, error: log };
  const deps = {
    clock,
    logger,
    metrics,
    random: world.random.next,
    settings: { ...settings, agent: { ...settings.agent, image } },
    api: objectApiOf(stage.store, connectionOf(stage, stop.signal)),
    http: agentClientOf(stage, stop.signal),
    openSecureHttp: () => agentClientOf(stage, stop.signal),
    agentPort: 2382,
    agentTlsPort: 2383,
    workers: 2,
    concurrentUpgrades: 1,
    instance: 'sim',
    onReady: () => undefined,
    namespaces: undefined,
    secretsAccess: undefined,
    issuer: issuerOf(stage),
    openAuthClient: authClientOf(stage),
  };
  runControllers(deps, stop.signal).catch((error: unknown) => {
    world.failure ??= error;
  });
}

/**
 * Returns the connection of one process. A sent call takes effect even if the process dies, but a dead process receives
 * nothing.
 */
function connectionOf(stage: Stage, dead: AbortSignal): Connection {
  const { random } = stage.world;
  return {
    call: async (isWrite, perform) => {
      await (dead.aborted ? NEVER() : sleep(stage, random.between(1, 40)));
      const outcome = perform();
      if (isWrite && random.chance(stage.faults.operatorCrashes) && !dead.aborted) {
        if (random.chance(0.5)) {
          return { kind: 'unknown', why: 'the response was lost' };
        }
        stage.killOperator();
      }
      return dead.aborted ? NEVER() : outcome;
    },
    delivery: () => (dead.aborted ? NEVER() : sleep(stage, lagOf(stage))),
  };
}

function lagOf({ world: { random }, faults }: Stage): number {
  return random.between(1, random.chance(0.3) ? 20 + faults.lagMs : 20);
}

export function agentClientOf(stage: Stage, dead: AbortSignal): HttpClient {
  return {
    close: async () => undefined,
    send: async ({ url, timeoutMs }, signal) => {
      const answer = await systemClock.bounded(timeoutMs, signal, (scope) =>
        Promise.race([requestAgentStatus(stage, new URL(url), scope), systemClock.pause(timeoutMs, scope)]),
      );
      return dead.aborted ? NEVER() : (answer ?? { kind: 'unknown', why: 'no response' });
    },
  };
}

async function requestAgentStatus(
  stage: Stage,
  { hostname, pathname, searchParams }: URL,
  signal: AbortSignal,
): Promise<HttpClientResult> {
  const pod = stage.world.kube.pods.find((each) => addressOf(each) === hostname);
  const publisher = pod?.agent && stage.publishers.get(pod.agent);
  if (pod === undefined || stage.downSinceMs.has(pod)) {
    return NEVER();
  }
  if (pod.agent === undefined || publisher === undefined) {
    return { kind: 'refused' };
  }
  if (pathname === '/readyz') {
    await sleep(stage, stage.world.random.between(1, 20));
    const isReady = pod.agent?.decision?.stage === 'serving' && servesClients(stage, pod);
    return { kind: 'answered', status: isReady ? 200 : 503, header: () => '', body: '' };
  }
  if (pathname === '/recheck') {
    pod.agent.loop?.recheck();
  }
  const since = searchParams.get('since');
  const status = since === null ? publisher.status : await publisher.waitForChange(since, 20_000, signal);
  const leftBytes = stage.faults.areVolumesSmall ? 4e9 : 1e15;
  const room = { leftBytes, neededBytes: 1e8, quotaBytes: 2 ** 31 };
  const version =
    stage.store.get('Pod', status.name)?.metadata.labels['app.kubernetes.io/version'] ?? status.etcd.version;
  await sleep(stage, lagOf(stage));
  const members = status.members.map((member) => ({ ...member, peerUrl: withSchemeOfPod(stage, member) }));
  const etcd = { ...status.etcd, version, ...(status.etcd.state === 'running' && { dbSizeBytes: 1e6 }) };
  const body = JSON.stringify({ log: 'clean', ...status, members, room, etcd });
  return stage.downSinceMs.has(pod) ? NEVER() : { kind: 'answered', status: 200, header: () => '', body };
}

/** The simulated members know only plain text, so their reports get the scheme that their Pods request. */
function withSchemeOfPod({ store }: Stage, { name, peerUrl }: Json): string {
  const mode = store.get('Pod', name)?.metadata.annotations['etcd.etcd.io/tls'];
  return mode?.includes('peer=tls') ? peerUrl.replace('http:', 'https:') : peerUrl;
}
