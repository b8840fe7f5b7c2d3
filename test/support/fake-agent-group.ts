/** The fake agents of one StatefulSet. They form an etcd cluster, join it, and remove stale members. */
import type { FormationRecord } from '../../src/model/cluster-formation-record.ts';
import { ordinalOfPodName } from '../../src/model/member-names-and-urls.ts';
import { CONFIG_MAP } from '../../src/resources/kubernetes-resource-kinds.ts';
import {
  type FakeAgentStep,
  type FakeAgentView,
  type FakeVolumeData,
  fakeAgentStatus,
  nextStep,
} from './fake-agent-rules.ts';
import type { CachedSet } from './fake-controller-caches.ts';
import { FakeEtcdMembership } from './fake-etcd-membership.ts';
import type { FakeKubelets } from './fake-kubelets.ts';
import {
  type FakeKubernetesContext,
  fakeAgentView,
  fakeEtcdOf,
  type RunningFakePod,
} from './fake-kubernetes-context.ts';

export class FakeAgentGroup {
  readonly #context: FakeKubernetesContext;
  readonly #key: string;
  readonly #pods: FakeKubelets;

  constructor(context: FakeKubernetesContext, key: string, pods: FakeKubelets) {
    this.#context = context;
    this.#key = key;
    this.#pods = pods;
  }

  /**
   * Lets each agent take one step, and then updates the status of all agents.
   * @returns whether another step should follow immediately
   */
  async step(set: CachedSet | undefined): Promise<boolean> {
    let isMoving = false;
    for (const runner of this.#free()) {
      if (!runner.isEnding) {
        const view = fakeAgentView(this.#context, this.#key, set, runner);
        const moves = await this.#take(runner, view, nextStep(view));
        isMoving ||= moves;
      }
    }
    this.#removeOrphans(set);
    for (const runner of this.#free()) {
      this.#show(set, runner);
    }
    return isMoving;
  }

  #free(): readonly RunningFakePod[] {
    return this.#pods
      .runners()
      .filter(({ pod }) => !this.#context.isHeld(this.#key, 'agent', pod.metadata.name));
  }

  #show(set: CachedSet | undefined, runner: RunningFakePod): void {
    const view = fakeAgentView(this.#context, this.#key, set, runner);
    const step = nextStep(view);
    if (runner.step?.reason !== step.reason) {
      runner.since = new Date().toISOString();
    }
    runner.step = step;
    runner.voice.show(fakeAgentStatus(view, step, runner.pod.version, runner.since));
  }

  async #take(
    runner: RunningFakePod,
    { record, etcd, data, name }: FakeAgentView,
    { kind }: FakeAgentStep,
  ): Promise<boolean> {
    switch (kind) {
      case 'wait':
      case 'serve':
        return false;
      case 'claim-seed':
      case 'seal':
      case 'block':
        await this.#write(runner, kind);
        return false;
      case 'form':
        this.#startOn(runner, new FakeEtcdMembership(name), record);
        return true;
      case 'join':
        etcd?.add(name);
        this.#startOn(runner, etcd, record);
        this.#pods.recordFact('member joined', name);
        return true;
      case 'resume':
        data?.etcd.start(data.memberId);
        runner.process = 'running';
        this.#pods.recordFact('member resumed', name);
        return true;
      case 'promote':
        data?.etcd.promote(data.memberId);
        this.#pods.recordFact('member promoted', name);
        return true;
      case 'remove-lost':
        etcd?.remove(etcd.named(name)?.id);
        return true;
      case 'quarantine':
        this.#context.volumes.delete(runner.volume);
        this.#pods.recordFact('data quarantined', name);
        return true;
    }
  }

  /** Starts the member that `etcd` lists under this Pod's name, on the Pod's volume. */
  #startOn(
    runner: RunningFakePod,
    etcd: FakeEtcdMembership | undefined,
    record: FormationRecord | undefined,
  ): void {
    const member = etcd?.named(runner.pod.metadata.name);
    if (etcd !== undefined && member !== undefined) {
      const { generation = 1, maxLearners = 1 } = record ?? {};
      this.#context.etcds.set(etcd.clusterId, etcd);
      this.#context.volumes.set(runner.volume, { etcd, memberId: member.id, generation, maxLearners });
      etcd.start(member.id);
      runner.process = 'running';
    }
  }

  /** Writes the record with compare-and-swap. After a conflict, the next step observes the other writer's record. */
  async #write(runner: RunningFakePod, kind: 'claim-seed' | 'seal' | 'block'): Promise<void> {
    const { views, api, volumes } = this.#context;
    const seen = views.record(this.#key);
    if (seen !== undefined) {
      const record = recordAfter(kind, seen.record, runner, volumes.get(runner.volume));
      await api.replace(CONFIG_MAP, {
        ...seen.object,
        data: { ...seen.object.data, record: JSON.stringify(record) },
      });
    }
  }

  /** Removes members that a scale-down left behind and whose Pods are gone, as the leader's agent does. */
  #removeOrphans(set: CachedSet | undefined): void {
    const etcd = fakeEtcdOf(this.#context, this.#key);
    const replicas = set?.spec.replicas ?? 0;
    if (etcd === undefined || replicas === 0 || !etcd.hasQuorum()) {
      return;
    }
    for (const { id, name } of etcd.members) {
      const ordinal = ordinalOfPodName(set?.metadata.name ?? '', name) ?? 0;
      if (ordinal >= replicas && this.#pods.runnerOf(name) === undefined) {
        etcd.remove(id);
        this.#pods.recordFact('member left', name);
      }
    }
  }
}

function recordAfter(
  kind: 'claim-seed' | 'seal' | 'block',
  { clusterUid, generation, maxLearners }: FormationRecord,
  { pod, volume }: RunningFakePod,
  data: FakeVolumeData | undefined,
): FormationRecord {
  const base = { clusterUid, generation, maxLearners };
  if (kind === 'block') {
    const message = `${pod.metadata.name} has unexpected data.`;
    return { ...base, phase: 'Blocked', reason: 'ForeignData', message };
  }
  if (kind === 'seal' && data !== undefined) {
    return { ...base, phase: 'Formed', clusterId: data.etcd.clusterId };
  }
  const seed = { ordinal: pod.ordinal, podUid: pod.metadata.uid, volumeId: volume, attempt: 1 };
  return { ...base, phase: 'Forming', seed };
}
