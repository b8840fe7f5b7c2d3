import type { MemberView } from '../../model/agent-observed-state.ts';
import type { Delivery } from '../../model/restore-delivery-record.ts';
import type { Clock } from '../../runtime/clock.ts';
import { errorText } from '../../runtime/error-text.ts';
import { downloadOf, planDownload } from '../decide/restore/plan-download.ts';
import type { VolumeDecisionDeps } from './apply-volume-decision.ts';

type DownloadDeps = VolumeDecisionDeps & {
  readonly clock: Clock;
  /** Makes the next view contain the current formation record. */
  readonly recheck: () => void;
  readonly onVolumeChanged: () => void;
};

const RETRY_MS = 2_000;

/** Downloads the data of a restore next to the control loop, and deletes that data if the restore does not use it. */
export class BackgroundDownload {
  readonly #deps: DownloadDeps;
  /** `url` is undefined while the data is being deleted. */
  #task:
    | { readonly url: string | undefined; readonly stop: AbortController; readonly done: Promise<void> }
    | undefined;
  #failure: { readonly url: string | undefined; readonly why: string } | undefined;

  constructor(deps: DownloadDeps) {
    this.#deps = deps;
  }

  /** Why the last attempt of the requested download has failed. */
  get error(): string | undefined {
    return this.#failure?.url === undefined ? undefined : this.#failure.why;
  }

  onView(view: MemberView, signal: AbortSignal): void {
    const plan = planDownload(view);
    const source = plan.kind === 'download' ? plan.source : undefined;
    if ((source ?? this.#task ?? this.error ?? downloadOf(view)) === undefined) {
      return;
    }

    // The restore can be canceled at any time.
    this.#deps.recheck();
    if (plan.kind === 'unknown') {
      return;
    }

    if (this.#failure?.url !== source?.url) {
      this.#failure = undefined;
    }
    if (this.#task === undefined && plan.kind !== 'keep') {
      const stop = new AbortController();
      this.#task = {
        url: source?.url,
        stop,
        done: this.#run(source, AbortSignal.any([signal, stop.signal])),
      };
    } else if (this.#task?.url !== source?.url) {
      this.#task?.stop.abort();
    }
  }

  /** Downloads the data for the seed, unless it is already on the volume. */
  readonly fetchRestored: DownloadDeps['fetchRestored'] = async (source, signal) => {
    await this.#task?.done;
    return this.#deps.fetchRestored(source, signal);
  };

  async #run(source: Delivery | undefined, signal: AbortSignal): Promise<void> {
    const { volume, fetchRestored, logger, clock, onVolumeChanged } = this.#deps;
    const why = await (source === undefined
      ? volume.discardDownload().then(() => undefined)
      : fetchRestored(source, signal).then((result) => (result.kind === 'no-room' ? result.why : undefined))
    ).catch(errorText);

    if (why !== undefined && !signal.aborted) {
      if (why !== this.#failure?.why) {
        logger.warn({ why }, `failed to ${source ? 'download' : 'delete'} the data of a restore; retrying`);
      }
      this.#failure = { url: source?.url, why };
      await clock.pause(RETRY_MS, signal);
    }
    this.#task = undefined;
    onVolumeChanged();
  }
}
