/**
 * Runs one Pod: first the agent as a native sidecar, then etcd. It terminates the Pod in the same order as the kubelet
 * (Kubernetes 1.34, kuberuntime_container.go `killContainer`). Each step gets the rest of the grace period, but at
 * least two seconds:
 *
 *     preStop of etcd ─▶ SIGTERM etcd ─▶ SIGKILL etcd ─▶ SIGTERM agent ─▶ SIGKILL agent
 */

import { execFileSync } from 'node:child_process';
import { existsSync, mkdirSync, rmSync } from 'node:fs';
import { constants } from 'node:os';
import type { ContainerTermination } from '../../model/peer-pod-state.ts';
import type { HttpClient } from '../../runtime/http-client.ts';
import { callPreStop } from './agent-client.ts';
import { type AgentLine, parseAgentLine, splitLines } from './agent-log.ts';
import type { PodEvent } from './cluster-event.ts';
import { type ContainerName, podAddressOf } from './cluster-paths-and-addresses.ts';
import { agentCommandLine, etcdCommandLine, type LocalPodTemplate } from './container-command-lines.ts';
import { ContainerProcess, type Exit, openContainerLog } from './container-process.ts';
import type { BackOffRule } from './restart-backoff.ts';

/** The dependencies of a Pod, in addition to its template. */
export type PodDeps = {
  readonly backOff: BackOffRule;
  readonly http: HttpClient;
  readonly onEvent: (event: PodEvent) => void;
  readonly onAgentLine: (ordinal: number, line: AgentLine) => void;
};

/** The kubelet's `minimumGracePeriodInSeconds`. */
const GRACE_MS_MIN = 2_000;

export class PodRunner {
  readonly ordinal: number;
  readonly podUid: string;
  readonly #template: LocalPodTemplate;
  readonly #deps: PodDeps;
  readonly #onEtcdEnd: (end: ContainerTermination) => void;
  readonly agent: ContainerProcess;
  readonly etcd: ContainerProcess;
  readonly #killed = new AbortController();
  readonly #ended = Promise.withResolvers<void>();
  /** Resolves when all processes of this Pod have exited and will not be restarted. */
  readonly ended = this.#ended.promise;
  #isTerminating = false;

  constructor(
    template: LocalPodTemplate,
    pod: { readonly ordinal: number; readonly podUid: string },
    deps: PodDeps,
    onRunning: () => void,
    onEtcdEnd: (end: ContainerTermination) => void,
  ) {
    this.ordinal = pod.ordinal;
    this.podUid = pod.podUid;
    this.#template = template;
    this.#deps = deps;
    this.#onEtcdEnd = onEtcdEnd;
    this.etcd = this.#makeContainer('etcd', onRunning);
    // A native sidecar without a startup probe counts as started as soon as its process runs. etcd starts next.
    this.agent = this.#makeContainer('agent', () => this.etcd.start());
  }

  start(): void {
    // An emptyDir has the lifetime of its Pod, so a new Pod starts with an empty directory.
    rmSync(this.#template.paths.runFolderOf(this.ordinal), { recursive: true, force: true });
    this.agent.start();
  }

  /** Terminates the Pod gracefully, starting with the preStop hook. Does nothing if the Pod is already terminating. */
  terminate(graceSeconds: number): void {
    this.#terminateWith(async () => {
      const deadlineMs = performance.now() + graceSeconds * 1000;
      const leftMs = (): number => Math.max(GRACE_MS_MIN, deadlineMs - performance.now());
      await this.#callPreStop(graceSeconds * 1000);
      await this.etcd.stop(leftMs());
      await this.agent.stop(leftMs());
    });
  }

  /**
   * Stops both processes gracefully without the hook, as in a node shutdown, where the Pod is not deleted. Only etcd
   * has work to finish.
   */
  shutDown(etcdGraceMs: number): void {
    this.#terminateWith(async () => {
      await this.etcd.stop(etcdGraceMs);
      await this.agent.stop(GRACE_MS_MIN);
    });
  }

  /** Sends SIGKILL to both processes immediately, even during a graceful termination. */
  kill(): void {
    this.#killed.abort();
    const gone = Promise.all([this.agent.kill(), this.etcd.kill()]);
    this.#terminateWith(() => gone);
  }

  /**
   * Runs a termination sequence once. Like the kubelet, it restarts no container of a terminating Pod, including
   * sidecars.
   */
  #terminateWith(sequence: () => Promise<unknown>): void {
    if (!this.#isTerminating) {
      this.#isTerminating = true;
      this.agent.forbidRestart();
      this.etcd.forbidRestart();
      void sequence().then(() => this.#ended.resolve());
    }
  }

  async #callPreStop(timeoutMs: number): Promise<void> {
    const pod = { ordinal: this.ordinal, podUid: this.podUid };
    // The hook only runs for a running container, not for a container in restart backoff.
    if (this.etcd.view().state !== 'running') {
      return;
    }
    this.#deps.onEvent({ ...pod, kind: 'pre-stop-called' });
    const address = podAddressOf(this.#template.block, this.ordinal);
    const answer = await callPreStop(this.#deps.http, address, { timeoutMs, signal: this.#killed.signal });
    this.#deps.onEvent({ ...pod, kind: 'pre-stop-returned', answer });
  }

  #makeContainer(container: ContainerName, onFirstStart: () => void): ContainerProcess {
    const { ordinal, podUid } = this;
    const { onEvent, onAgentLine, backOff } = this.#deps;
    const readLine = splitLines((line) => {
      const parsed = parseAgentLine(line);
      if (parsed !== undefined) {
        onAgentLine(ordinal, parsed);
      }
    });
    const pod = { ordinal, podUid, container };

    return new ContainerProcess({
      command:
        container === 'agent'
          ? agentCommandLine(this.#template, ordinal, podUid)
          : etcdCommandLine(this.#template, ordinal),
      backOff,
      log: openContainerLog(this.#template.paths.logOf(ordinal, container)),
      ...(container === 'agent' ? { onStdout: readLine } : {}),
      prepare: () => this.#mountVolumes(),
      onStarted: (pid, restarts) => {
        onEvent({ ...pod, kind: 'container-started', pid, restarts });
        onFirstStart();
      },
      onExited: (pid, exit) => onEvent({ ...pod, kind: 'container-exited', pid, exit }),
      onWaiting: (delayMs) => onEvent({ ...pod, kind: 'container-waiting', delayMs }),
      ...(container === 'etcd'
        ? { onClosed: (exit, words) => this.#onEtcdEnd(terminationStateOf(exit, words)) }
        : {}),
    });
  }

  /** Creates the mount points, which a container always has even if the directories were deleted. */
  #mountVolumes(): void {
    const { paths } = this.#template;
    mkdirSync(paths.volumeOf(this.ordinal), { recursive: true, mode: 0o700 });
    mkdirSync(paths.runFolderOf(this.ordinal), { recursive: true, mode: 0o700 });
    makeGate(paths.gateOf(this.ordinal));
  }
}

/** Returns the termination state as the kubelet reports it. After a signal, the exit code is 128 plus its number. */
function terminationStateOf({ code, signal }: Exit, words: string): ContainerTermination {
  const exitCode = code ?? 128 + (signal === null ? 0 : constants.signals[signal]);
  return { exitCode, reason: exitCode === 0 ? 'Completed' : 'Error', words };
}

/** mkfifo(1) takes a few milliseconds. A machine that cannot run it within this time cannot run etcd either. */
const MKFIFO_TIMEOUT_MS = 10_000;

/**
 * Creates the gate, the named pipe that etcd reads as its configuration file, unless it exists. The gate must exist
 * before etcd first starts, or etcd exits immediately. This runs mkfifo(1) because Node has no mkfifo(3).
 * @throws if the pipe cannot be created
 */
export function makeGate(path: string): void {
  if (!existsSync(path)) {
    execFileSync('mkfifo', ['-m', '600', path], { timeout: MKFIFO_TIMEOUT_MS, stdio: 'pipe' });
  }
}
