/** What the chart's members have in addition to the operator's: rolling updates, and the agents' password sync. */
import { ledClusterOf } from '../../../src/agent/chart/run-password-sync.ts';
import { RootPasswordSync } from '../../../src/agent/chart/sync-root-password.ts';
import { ordinalsOf } from '../../../src/model/member-names-and-urls.ts';
import { isPlain, TLS_ANNOTATION, type TlsMode, tlsModeIn } from '../../../src/resources/tls-mode.ts';
import { errorText } from '../../../src/runtime/error-text.ts';
import type { Agent } from '../agent-state.ts';
import type { Pod } from '../kube-state.ts';
import { addressOf } from '../operator/member-objects.ts';
import type { Json } from '../operator/object-store.ts';
import { CLUSTER, later, sleep, traceLine } from '../operator/stage.ts';
import { NAMES } from '../world.ts';
import { apiOf, authApiOf } from './connections.ts';
import { isReady, isRolledOut, isUpdated, type Release, spawn, waitFor } from './release.ts';
import type { ReleaseChecker } from './release-checker.ts';
import { OWN_TLS, TOO_MANY_CPUS } from './render-values.ts';

export function runMembers(release: Release, checker: ReleaseChecker): void {
  const { world, store } = release;
  const tlsOf = ({ ordinal }: Pod): TlsMode =>
    tlsModeIn(store.get('Pod', `${CLUSTER}-${ordinal}`)?.metadata.annotations[TLS_ANNOTATION]);
  world.kube.hasClusterUid = false;
  world.kube.canStart = (pod) => {
    const name = `${CLUSTER}-${pod.ordinal}`;
    const { labels = {}, annotations = {} } = store.get('Pod', name)?.metadata ?? {};
    const isTooLarge = annotations.cpu === `${TOO_MANY_CPUS}` && !release.hasLargeNodes;
    if (pod.agentStarts === 0 && (release.obstacles.has('members') || isTooLarge)) {
      const conditions = [{ type: 'PodScheduled', status: 'False', reason: 'Unschedulable' }];
      store.edit('Pod', name, (draft) => Object.assign(draft, { status: { phase: 'Pending', conditions } }));
      return false;
    }
    const tls = tlsOf(pod);
    const secrets = isPlain(tls)
      ? []
      : [`${CLUSTER}-agent-tls`, `${CLUSTER}-server-tls`, ...(tls.client === 'tls' ? [OWN_TLS] : [])];
    const isTooOld = labels['app.kubernetes.io/version'] < `3.${checker.dataMinor ?? 0}`;
    return !isTooOld && !world.kube.stranded.has(pod) && secrets.every((each) => store.get('Secret', each));
  };
  const syncing = new WeakSet<Agent>();
  const started = new WeakSet<Pod>();
  world.kube.isEphemeralRelease = release.isEphemeral;
  release.hasStarted = (pod) => !release.isEphemeral || isPlain(tlsOf(pod)) || started.has(pod);
  let current: Json;
  release.setForNewPod = (set) =>
    isPartitioned(set) ? { ...set, spec: { ...set.spec, template: current.spec.template } } : set;
  const tick = (): void => {
    const set = store.get('StatefulSet', CLUSTER);
    current = current?.metadata.uid !== set?.metadata.uid || isRolledOut(release) ? set : current;
    if (set?.status !== undefined && set.status.currentRevision !== current.status?.updateRevision) {
      const currentRevision = current.status?.updateRevision;
      store.edit('StatefulSet', CLUSTER, ({ status }) => Object.assign(status, { currentRevision }));
    }
    rollOut(release);
    for (const pod of world.kube.pods) {
      const { agent, ordinal } = pod;
      if (agent !== undefined && !syncing.has(agent)) {
        syncing.add(agent);
        store.edit('Pod', `${CLUSTER}-${ordinal}`, ({ spec }) =>
          Object.assign(spec, { nodeName: `node-${ordinal}` }),
        );
        spawn(release, isPlain(tlsOf(pod)) ? Promise.resolve() : syncPassword(release, agent, started));
      }
    }
    later(release, world.random.between(200, 1_000), tick);
  };
  tick();
}

function isPartitioned({ spec }: Json): boolean {
  return spec.updateStrategy.rollingUpdate?.partition > 0;
}

/** Replaces Pods from the highest ordinal down. With the Parallel policy, lower ordinals need not be ready. */
function rollOut(release: Release): void {
  const set = release.store.get('StatefulSet', CLUSTER);
  if (
    set?.spec.updateStrategy.type !== 'RollingUpdate' ||
    isPartitioned(set) ||
    set.status?.observedGeneration !== set.metadata.generation
  ) {
    return;
  }
  for (const ordinal of ordinalsOf(set.spec.replicas).toReversed()) {
    const pod = release.store.get('Pod', `${CLUSTER}-${ordinal}`);
    if (pod !== undefined && !isUpdated(release, pod)) {
      release.store.remove('Pod', pod.metadata.name);
    }
    if (!isReady(pod) || !isUpdated(release, pod)) {
      return;
    }
  }
}

/** The same loop as `runPasswordSync`, which opens real connections. */
async function syncPassword(release: Release, agent: Agent, started: WeakSet<Pod>): Promise<void> {
  const { signal } = new AbortController();
  const process = {
    dead: Object.defineProperty(new AbortController().signal, 'aborted', { get: () => !agent.isAlive }),
  };
  const address = addressOf(agent.pod);
  const log = (text: string): void => traceLine(release, `CHART m${agent.pod.ordinal} ${text}`);
  const sync = new RootPasswordSync({
    api: apiOf(release, process),
    auth: authApiOf(release, process),
    clientUrl: `https://${address}`,
    cluster: CLUSTER,
    namespace: CLUSTER,
    nowMs: () => release.world.nowMs,
    logger: { info: (fields: unknown) => log(JSON.stringify(fields)) },
  });
  const probe = async (): Promise<void> => {
    while (release.isEphemeral && agent.isAlive && !started.has(agent.pod)) {
      await sleep(release, 1_000);
      if (await sync.mayServeClients(signal).catch(() => false)) {
        started.add(agent.pod);
      }
    }
  };
  spawn(release, probe());
  while (agent.isAlive) {
    const status = release.publishers.get(agent)?.status;
    const led = status && ledClusterOf(NAMES, status);
    await (led && sync.run(led, signal).catch((error: unknown) => log(errorText(error))));
    await waitFor(release, led === undefined ? 1 : 15, () => release.rechecks.delete(address));
  }
}
