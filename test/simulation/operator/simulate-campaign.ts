/** Runs a campaign on the simulated operator. Its model has no authentication, no CA rotation and no defragmentation. */

import { CLUSTER_RULES, CLUSTER_TRANSITIONS } from '../../../src/api/validation/cluster-rules.ts';
import { withFields } from '../../campaign/commits.ts';
import { compareMembers } from '../../campaign/compare-objects.ts';
import type { Campaign, Fault } from '../../campaign/draw-campaign.ts';
import { CampaignRun } from '../../campaign/run-campaign.ts';
import type { Member, Snapshot, Target } from '../../campaign/target.ts';
import type { Pod } from '../kube-state.ts';
import { crashNode, killEtcd } from '../kubelet.ts';
import { applyNetworkFault } from '../network-faults.ts';
import { API_VERSION, createObject, createRestore, editSpec, STORE } from './actions.ts';
import { createRun } from './create-run.ts';
import { servesClients, stuckStatusOf } from './member-objects.ts';
import type { Json } from './object-store.ts';
import type { RunResult } from './run-stage.ts';
import { CLUSTER, type Stage, sleep, traceLine } from './stage.ts';

const MINUTES_MAX = 600;

export async function simulateCampaign(
  campaign: Campaign,
  trace?: (line: string) => void,
): Promise<RunResult> {
  const isEphemeral = campaign.spec.storage.medium === 'Ephemeral';
  const { stage, until, checker, seen } = createRun(campaign.seed, { isEphemeral }, trace);
  const { world, store } = stage;
  stage.mayLoseQuorum = true;
  stage.faults = { ...stage.faults, lagMs: world.random.pick([0, 0, 500]) };
  world.kube.canStart = ({ ordinal, uid }) => {
    const pod = store.get('Pod', `${CLUSTER}-${ordinal}`);
    return pod?.metadata.uid === uid && stuckStatusOf(stage, pod) === undefined;
  };

  const run = new CampaignRun(campaign, targetOf(stage));
  let isOver = false;
  run.run().then(
    () => {
      isOver = true;
    },
    (error: unknown) => {
      world.failure ??= error;
    },
  );
  const result = (): RunResult => ({
    steps: world.steps,
    commits: checker.commits,
    operations: run.operations,
    seen: [...seen],
  });
  try {
    if (!(await until(MINUTES_MAX, () => isOver))) {
      throw new Error(`the campaign has not ended after ${MINUTES_MAX} minutes`);
    }
    return result();
  } catch (error) {
    if (error instanceof Error && 'invariant' in error) {
      return { ...result(), violation: { invariant: String(error.invariant), message: error.message } };
    }
    throw error;
  }
}

function targetOf(stage: Stage): Target {
  const { world, store } = stage;
  const platform: Platform = { fault: undefined, voters: [] };
  return {
    nowMs: () => world.nowMs,
    sleep: (ms) => sleep(stage, ms),
    log: (line) => traceLine(stage, `CAMPAIGN ${line}`),
    observe: async () => observe(stage, platform),
    apply: async (spec) => apply(stage, withFields(spec, { 'security.auth': null })),
    backUp: async (name, schedule) =>
      createObject(stage, 'EtcdBackup', name, { clusterName: CLUSTER, schedule, ...STORE }),
    restore: async (name) => createRestore(stage, name, 'monday'),
    perform: async () => false,
    inject: async (fault, victims, forMs) => inject(stage, platform, fault, victims, forMs),
    run: async (command) => editSpec(stage, JSON.parse(/'(\{.*\})'/.exec(command)?.[1] ?? '').spec),
    eventReasons: () => store.all('Event').map(({ reason }) => reason),
    verify: async (snapshot) => compareMembers(snapshot),
  };
}

type Platform = { fault: Fault | undefined; voters: readonly string[] };

function podOf({ world }: Stage, { metadata }: Json): Pod | undefined {
  return world.kube.pods.find(({ uid }) => uid === metadata.uid);
}

function observe(stage: Stage, platform: Platform): Snapshot {
  const { world, store } = stage;
  const objects = store.all('Pod').filter(({ metadata }) => 'controller-revision-hash' in metadata.labels);
  const members = objects
    .toSorted((a, b) => a.metadata.name.localeCompare(b.metadata.name))
    .map((object): Member => {
      const pod = podOf(stage, object);
      if (pod?.etcd.kind !== 'serving' || stage.downSinceMs.has(pod) || !servesClients(stage, pod)) {
        return { pod: object, serves: false };
      }
      platform.voters = pod.etcd.proc.dir.membership.members.flatMap(({ name, isLearner }) =>
        isLearner ? [] : name,
      );
      const mode = object.metadata.annotations['etcd.etcd.io/tls'];
      return { pod: object, serves: true, acceptsPlainText: mode?.includes('client=tls') !== true };
    });

  const [published, issued] = ['connection', 'client-tls'].map(
    (name) => store.get('Secret', `${CLUSTER}-${name}`)?.data['tls.crt'],
  );
  return {
    atMs: world.nowMs,
    cluster: store.get('EtcdCluster', CLUSTER),
    statefulSet: store.get('StatefulSet', CLUSTER),
    members,
    voters: platform.voters,
    claims: store.all('PersistentVolumeClaim'),
    backups: store.all('EtcdBackup'),
    restores: store.all('EtcdRestore'),
    credentialsProblem:
      published === undefined || published === issued
        ? undefined
        : 'the published certificate was not renewed',
    platformFault: platform.fault,
  };
}

function apply({ store }: Stage, spec: Json): boolean {
  const before = store.get('EtcdCluster', CLUSTER);
  const next = {
    apiVersion: API_VERSION,
    kind: 'EtcdCluster',
    metadata: { name: CLUSTER, namespace: CLUSTER },
    spec,
  };
  const isValid =
    CLUSTER_RULES.every((rule) => (rule.onCreateOnly && before !== undefined) || rule.isSatisfied(next)) &&
    (before === undefined || CLUSTER_TRANSITIONS.every((rule) => rule.isSatisfied(next, before)));
  return isValid && store.apply(next, 'kubectl').kind === 'done';
}

function inject(stage: Stage, platform: Platform, fault: Fault, victims: readonly Member[], forMs: number) {
  const { world, store } = stage;
  const pod = podOf(stage, victims[0]?.pod);
  if (pod?.stage !== 'running' || platform.fault !== undefined) {
    return undefined;
  }

  const during = { ordinal: pod.ordinal, atMs: world.nowMs, forMs };
  switch (fault) {
    case 'deletePod':
    case 'loseVolume':
    case 'loseQuorum':
      for (const { name } of victims.map((victim) => victim.pod.metadata)) {
        store.remove('PersistentVolumeClaim', fault === 'deletePod' ? '' : `data-${name}`);
        store.remove('Pod', name);
      }
      return async () => undefined;
    case 'orphanPods':
      store.remove('StatefulSet', CLUSTER, { propagation: 'Orphan' });
      return async () => undefined;
    case 'killEtcd':
      killEtcd(world, pod, 'SIGKILL');
      return async () => undefined;
    case 'stopNode':
      stage.downSinceMs.set(pod, world.nowMs);
      crashNode(world, pod, forMs);
      break;
    case 'freeze':
    case 'cutNode':
      stage.downSinceMs.set(pod, world.nowMs);
      applyNetworkFault(world, pod, { kind: 'isolate', ...during });
      applyNetworkFault(world, pod, { kind: 'api-cut', ...during });
      break;
    case 'killOperator':
      stage.killOperator();
      break;
    case 'restartApiServer':
      applyNetworkFault(world, pod, { kind: 'api-cut', ...during });
      stage.killOperator();
      break;
    case 'failDns':
      applyNetworkFault(world, pod, { kind: 'dns-hidden', ...during });
  }
  platform.fault = fault;
  return async () => {
    stage.downSinceMs.delete(pod);
    platform.fault = undefined;
  };
}
