/**
 * The fake kubelet of a local cluster's only node. It reconciles processes with the Pods in the API. It is
 * level-triggered: at startup and after every change, it compares what should be running with what is running.
 */

import { mkdir, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type ContainerName, podAddressOf } from './cluster-paths-and-addresses.ts';
import type { LocalPodTemplate } from './container-command-lines.ts';
import type { ContainerProcess } from './container-process.ts';
import {
  type ApiState,
  type ApiStore,
  type LocalPod,
  removePod,
  reportEtcdEnd,
  reportPod,
} from './fake-api-state.ts';
import { type LevelTriggered, levelTriggered } from './level-triggered-loop.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { type PodDeps, PodRunner } from './pod-runner.ts';

type KubeletDeps = PodDeps & {
  /** Called when an operation fails. The operation is retried after the next change. */
  readonly onError: (error: unknown) => void;
  readonly onVolumeEmptied: (ordinal: number) => void;
};

/**
 * The grace period for etcd when the entire cluster is shut down. It is short because the leader would otherwise wait 7
 * s for followers that are also exiting. Killing etcd loses no data.
 */
const SHUT_DOWN_GRACE_MS = 1_000;

/** The limit for the entire shutdown. It also applies to a Pod that is already terminating, perhaps in a long hook. */
const SHUT_DOWN_MS_MAX = 4_000;

export class Kubelet {
  readonly #store: ApiStore;
  /** The template for new Pods. Existing Pods are not updated (OnDelete). */
  template: LocalPodTemplate;
  readonly #deps: KubeletDeps;
  readonly #loop: LevelTriggered;
  #unsubscribe: () => void = () => undefined;
  readonly #runners = new Map<number, PodRunner>();
  readonly #wipes = new Map<number, PromiseWithResolvers<void>>();
  /** The ordinals whose volumes are being emptied. No Pod may start on them. */
  readonly #wiping = new Set<number>();
  readonly #killAll = (): void => {
    for (const runner of this.#runners.values()) {
      runner.kill();
    }
  };

  constructor(store: ApiStore, template: LocalPodTemplate, deps: KubeletDeps) {
    this.#store = store;
    this.template = template;
    this.#deps = deps;
    this.#loop = levelTriggered(() => this.#sync(), deps.onError);
  }

  start(): void {
    this.#unsubscribe = this.#store.subscribe(this.#loop.wake);
    // Kill the child processes whenever this process exits, unless it gets SIGKILL.
    process.once('exit', this.#killAll);
    this.#loop.wake();
  }

  /** Returns a container of a Pod, or undefined if the Pod has no containers yet. */
  containerOf(pod: LocalPod, name: ContainerName): ContainerProcess | undefined {
    const runner = this.#runners.get(pod.ordinal);
    return runner?.podUid === pod.uid ? runner[name] : undefined;
  }

  /**
   * Empties the volume of `ordinal` as soon as no process uses it, and starts no Pod there in the meantime. Call this
   * before deleting the Pod, so that the replacement Pod cannot start first.
   * @throws the file system error if the directory cannot be emptied
   */
  wipeVolume(ordinal: number): Promise<void> {
    const wipe = this.#wipes.get(ordinal) ?? Promise.withResolvers<void>();
    this.#wipes.set(ordinal, wipe);
    this.#loop.wake();
    return wipe.promise;
  }

  /** Stops all processes, as in a node shutdown. No Pod is deleted and no hook is called. */
  async stop(): Promise<void> {
    this.#loop.stop();
    this.#unsubscribe();
    const runners = [...this.#runners.values()];
    for (const runner of runners) {
      runner.shutDown(SHUT_DOWN_GRACE_MS);
    }
    const tooLong = setTimeout(this.#killAll, SHUT_DOWN_MS_MAX);
    await Promise.all(runners.map((runner) => runner.ended));
    clearTimeout(tooLong);
    process.removeListener('exit', this.#killAll);
    for (const wipe of this.#wipes.values()) {
      wipe.reject(
        new LocalClusterError(
          'CLUSTER_NOT_RUNNING',
          'the cluster was stopped before the volume could be wiped',
        ),
      );
    }
  }

  #sync(): void {
    const { pods } = this.#store.read();
    for (const runner of this.#runners.values()) {
      const pod = pods.find(({ uid }) => uid === runner.podUid);
      if (pod === undefined) {
        // The Pod was force-deleted.
        runner.kill();
      } else if (pod.deletion !== null) {
        runner.terminate(pod.deletion.graceSeconds);
      }
    }
    for (const ordinal of this.#wipes.keys()) {
      this.#wipeIfFree(ordinal);
    }
    for (const pod of pods) {
      const isFree = !this.#runners.has(pod.ordinal) && !this.#wiping.has(pod.ordinal);
      if (isFree && pod.deletion !== null) {
        this.#store.update((state) => removePod(state, pod.uid));
      } else if (isFree) {
        this.#start(pod);
      }
    }
  }

  #start(pod: LocalPod): void {
    const { ordinal, uid: podUid } = pod;
    const podIp = podAddressOf(this.template.block, ordinal);
    // A Pod gets its address when its network is set up, before any container runs.
    this.#store.update((state) => reportPod(state, podUid, pod.phase, podIp));
    const report = (change: (state: ApiState) => ApiState): void => {
      try {
        this.#store.update(change);
      } catch (error) {
        this.#deps.onError(error);
      }
    };
    const runner = new PodRunner(
      this.template,
      { ordinal, podUid },
      this.#deps,
      () => report((state) => reportPod(state, podUid, 'Running', podIp)),
      (end) => report((state) => reportEtcdEnd(state, podUid, end)),
    );
    this.#runners.set(ordinal, runner);
    void runner.ended.then(() => {
      this.#runners.delete(ordinal);
      this.#loop.wake();
    });
    runner.start();
  }

  #wipeIfFree(ordinal: number): void {
    const wipe = this.#wipes.get(ordinal);
    if (wipe === undefined || this.#runners.has(ordinal) || this.#wiping.has(ordinal)) {
      return;
    }
    const volume = this.template.paths.volumeOf(ordinal);
    this.#wiping.add(ordinal);
    void emptyDirectory(volume)
      .then(() => this.#deps.onVolumeEmptied(ordinal))
      .then(wipe.resolve, wipe.reject)
      .finally(() => {
        this.#wipes.delete(ordinal);
        this.#wiping.delete(ordinal);
        this.#loop.wake();
      });
  }
}

/** Keeps the directory itself, which may be a mount point. */
async function emptyDirectory(path: string): Promise<void> {
  await mkdir(path, { recursive: true, mode: 0o700 });
  for (const name of await readdir(path)) {
    await rm(join(path, name), { recursive: true, force: true });
  }
}
