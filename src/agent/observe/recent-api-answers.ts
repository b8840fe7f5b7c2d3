import type { Known } from '../../model/known-or-unknown-value.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { ClusterReads, KubernetesClient } from '../kubernetes/kubernetes-client-interface.ts';

/** Half of the age at which a view is outdated, which leaves the other half for the remaining queries. */
const AGE_MS_MAX = 2_000;

type Entry<T> = { readonly answer: Known<T>; readonly askedAtMs: number };

/**
 * Reuses the API server's answers for consecutive views. A join takes dozens of views within a few seconds, while the
 * objects rarely change. Failed reads, and Pods that are missing, starting or being deleted, are never reused.
 */
export class RecentApiAnswers implements ClusterReads {
  readonly #api: ClusterReads;
  readonly #clock: Pick<Clock, 'nowMs'>;
  readonly #entries = new Map<string, Entry<unknown>>();
  #oldestMs = Number.POSITIVE_INFINITY;

  constructor(api: ClusterReads, clock: Pick<Clock, 'nowMs'>) {
    this.#api = api;
    this.#clock = clock;
  }

  /** When the oldest answer that was reused since `startView` was requested. Infinite if none was reused. */
  get oldestMs(): number {
    return this.#oldestMs;
  }

  startView(isFresh: boolean): void {
    this.#oldestMs = Number.POSITIVE_INFINITY;
    if (isFresh) {
      this.discard();
    }
  }

  discard(): void {
    this.#entries.clear();
  }

  readStatefulSet(signal: AbortSignal): ReturnType<KubernetesClient['readStatefulSet']> {
    return this.#read('set', () => this.#api.readStatefulSet(signal));
  }

  readRecord(signal: AbortSignal): ReturnType<KubernetesClient['readRecord']> {
    return this.#read(
      'record',
      () => this.#api.readRecord(signal),
      (record) => record !== 'absent',
    );
  }

  readPod(name: string, signal: AbortSignal): ReturnType<KubernetesClient['readPod']> {
    return this.#read(
      `pod ${name}`,
      () => this.#api.readPod(name, signal),
      (pod) => pod.kind === 'present' && pod.address !== '' && !pod.deleting,
    );
  }

  async #read<T>(
    key: string,
    request: () => Promise<Known<T>>,
    isStable = (_value: T): boolean => true,
  ): Promise<Known<T>> {
    const askedAtMs = this.#clock.nowMs();
    const recent = this.#entries.get(key) as Entry<T> | undefined;
    if (recent !== undefined && askedAtMs - recent.askedAtMs <= AGE_MS_MAX) {
      this.#oldestMs = Math.min(this.#oldestMs, recent.askedAtMs);
      return recent.answer;
    }
    this.#entries.delete(key);
    const answer = await request();
    if (answer.known && isStable(answer.value)) {
      this.#entries.set(key, { answer, askedAtMs });
    }
    return answer;
  }
}
