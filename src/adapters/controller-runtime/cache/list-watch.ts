import { type BackoffRule, backoffDelayMs } from '../../../runtime/backoff.ts';
import { failureText } from '../../kube/api-call-outcome.ts';
import type { LiveObject } from '../../kube/kubernetes-models.ts';
import type { ObjectReader, ObjectScope, WatchEnd } from '../../kube/object-client-interface.ts';
import type { ResourceType } from '../../kube/resource-type.ts';
import { type CacheChange, keyOfObject, type ObjectStore } from './object-store.ts';

/** The intervals, timeouts and limits for lists and watches. */
export type ReflectorTiming = {
  /** The number of objects per page. It is halved after each failed list, down to one. */
  readonly pageLimit: number;
  /** The server closes a watch after 1 to 1.5 times this duration. */
  readonly watchMs: number;
  /** A watch that sends nothing for this long is considered dead. */
  readonly silenceMsMax: number;
  /** A watch that ends sooner than this, without an event, counts as a failure. */
  readonly usefulWatchMs: number;
  /** Everything is listed again after this time, ±10%, regardless of what the watches reported. */
  readonly relistMs: number;
  readonly backOff: BackoffRule;
  /** The longest `Retry-After` delay from the server that is honored. */
  readonly retryAfterMsMax: number;
};

/** A notification from the list and watch loop, for metrics and logs. */
export type ReflectorNotification =
  /** `corrections` counts the changes that a relist found and that no watch had reported. */
  | {
      readonly kind: 'listed';
      readonly objects: number;
      readonly corrections: number;
      readonly durationMs: number;
    }
  | {
      readonly kind: 'failed';
      readonly during: 'list' | 'watch';
      readonly why: string;
      readonly retryInMs: number;
    }
  /** A handler threw, or the object could not be stored. Other objects are not affected. */
  | { readonly kind: 'handler-failed'; readonly key: string; readonly error: unknown };

type ListWatchOptions<T> = {
  readonly reader: ObjectReader;
  readonly type: ResourceType;
  readonly scope: ObjectScope;
  readonly store: ObjectStore<T>;
  readonly timing: ReflectorTiming;
  readonly onChange: (change: CacheChange<T>) => void;
  readonly onNotification: (notification: ReflectorNotification) => void;
  /** Called whenever the API server sends something. */
  readonly onResponse: () => void;
  /** Called when the store contains the result of a complete list. */
  readonly onSynced: () => void;
  readonly nowMs: () => number;
  readonly random: () => number;
  readonly pause: (ms: number, signal: AbortSignal) => Promise<void>;
};

/**
 * Keeps a store in sync with the API server until `signal` fires. No error stops it. It lists, and then watches from
 * the resourceVersion at which the list or the last watch ended. It lists again when the server no longer has that
 * version, when an event cannot be parsed, when watches keep failing, and periodically.
 */
export async function listAndWatch<T>(options: ListWatchOptions<T>, signal: AbortSignal): Promise<void> {
  const watcher = new ListWatcher(options, signal);
  while (!signal.aborted) {
    const resourceVersion = await watcher.list();
    if (resourceVersion !== undefined) {
      await watcher.watchFrom(resourceVersion);
    }
  }
}

/** After this many consecutive failures, the resourceVersion itself may be the cause, so everything is listed again. */
const WATCH_FAILURES_MAX = 3;

/** A margin for the watch timeout, which the server rounds and starts only when it accepts the request. */
const WATCH_MARGIN_MS = 10_000;

class ListWatcher<T> {
  readonly #options: ListWatchOptions<T>;
  readonly #signal: AbortSignal;
  #pageLimit: number;
  #failures = 0;
  #isListed = false;

  constructor(options: ListWatchOptions<T>, signal: AbortSignal) {
    this.#options = options;
    this.#signal = signal;
    this.#pageLimit = options.timing.pageLimit;
  }

  /** Lists everything and returns the list's resourceVersion. After a failure, backs off and returns undefined. */
  async list(): Promise<string | undefined> {
    const { reader, type, scope, store, timing, nowMs } = this.#options;
    const startedMs = nowMs();
    const keys = new Set<string>();
    let corrections = 0;
    let continueToken: string | undefined;

    for (;;) {
      const query = { ...scope, limit: this.#pageLimit, continueToken };
      const page = await reader.list(type, query, this.#signal);
      if (this.#signal.aborted) {
        return undefined;
      }
      if (page.kind !== 'done') {
        // The page may have been too large or too slow. A page of one object always fits.
        this.#pageLimit = Math.max(1, Math.floor(this.#pageLimit / 2));
        await this.#fail('list', page);
        return undefined;
      }

      this.#options.onResponse();
      for (const object of page.value.items) {
        keys.add(keyOfObject(object));
        corrections += this.#put(object);
      }

      continueToken = page.value.continueToken;
      if (continueToken === undefined) {
        corrections += this.#notify(store.dropAllBut(keys));
        this.#pageLimit = timing.pageLimit;
        this.#reportListed(keys.size, corrections, startedMs);
        return page.value.resourceVersion;
      }
    }
  }

  /** Watches until a relist is needed. */
  async watchFrom(resourceVersion: string): Promise<void> {
    const { timing, nowMs, random } = this.#options;
    const relistAtMs = nowMs() + timing.relistMs * (0.9 + 0.2 * random());
    const position = { resourceVersion };
    let failures = 0;
    while (!this.#signal.aborted && nowMs() < relistAtMs) {
      const startedMs = nowMs();
      const watchMs = Math.min(relistAtMs - startedMs, timing.watchMs * (1 + random() / 2));
      const { how, hasProgress } = await this.#watch(position, watchMs);
      if (this.#signal.aborted) {
        return;
      }
      if (hasProgress || nowMs() - startedMs >= timing.usefulWatchMs) {
        this.#failures = 0;
        failures = 0;
        if (how.kind === 'closed') {
          continue;
        }
      }
      failures += 1;
      await this.#fail('watch', how);
      const isPositionValid = how.kind === 'closed' || how.kind === 'unknown';
      if (!isPositionValid || failures >= WATCH_FAILURES_MAX) {
        return;
      }
    }
  }

  async #watch(
    position: { resourceVersion: string },
    watchMs: number,
  ): Promise<{ how: WatchEnd; hasProgress: boolean }> {
    const { reader, type, scope, store, timing, onResponse, nowMs } = this.#options;
    // A server that fails to close the watch must not delay the next list indefinitely.
    const untilMs = nowMs() + watchMs + WATCH_MARGIN_MS;
    const timeoutSeconds = Math.max(1, Math.ceil(watchMs / 1_000));
    const query = { ...scope, ...position, timeoutSeconds, silenceMsMax: timing.silenceMsMax };
    let hasProgress = false;

    for await (const event of reader.watch(type, query, this.#signal)) {
      if (event.kind === 'ended') {
        return { how: event.how, hasProgress };
      }
      onResponse();
      if (nowMs() > untilMs) {
        return { how: { kind: 'closed' }, hasProgress: true };
      }

      if (event.kind === 'bookmark') {
        position.resourceVersion = event.resourceVersion;
        hasProgress = true;
      } else if (event.kind !== 'opened') {
        if (event.kind === 'deleted') {
          this.#notify(store.drop(event.object));
        } else {
          this.#put(event.object);
        }
        position.resourceVersion = event.object.metadata.resourceVersion;
        hasProgress = true;
      }
    }

    return { how: { kind: 'closed' }, hasProgress };
  }

  #put(object: LiveObject): number {
    try {
      return this.#notify(this.#options.store.put(object));
    } catch (error) {
      this.#options.onNotification({ kind: 'handler-failed', key: keyOfObject(object), error });
      return 0;
    }
  }

  #notify(changes: readonly CacheChange<T>[]): number {
    for (const change of changes) {
      try {
        this.#options.onChange(change);
      } catch (error) {
        this.#options.onNotification({ kind: 'handler-failed', key: change.key, error });
      }
    }
    return changes.length;
  }

  #reportListed(objects: number, found: number, startedMs: number): void {
    const corrections = this.#isListed ? found : 0;
    this.#isListed = true;
    this.#options.onSynced();
    const durationMs = this.#options.nowMs() - startedMs;
    this.#options.onNotification({ kind: 'listed', objects, corrections, durationMs });
  }

  async #fail(during: 'list' | 'watch', how: WatchEnd): Promise<void> {
    const { timing, random, pause, onNotification } = this.#options;
    this.#failures += 1;
    const retryAfterMs = 'retryAfterMs' in how ? Math.min(how.retryAfterMs ?? 0, timing.retryAfterMsMax) : 0;
    const retryInMs = Math.max(retryAfterMs, backoffDelayMs(timing.backOff, this.#failures, random));
    onNotification({ kind: 'failed', during, why: whyOf(how), retryInMs });
    await pause(retryInMs, this.#signal);
  }
}

function whyOf(how: WatchEnd): string {
  switch (how.kind) {
    case 'closed':
      return 'the watch closed immediately';
    case 'unreadable':
      return how.why;
    default:
      return failureText(how);
  }
}
