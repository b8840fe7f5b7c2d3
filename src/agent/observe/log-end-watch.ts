import type { VolumeStore } from '../../adapters/volume/volume-store.ts';
import type { LogEnd } from '../../model/last-entry.ts';
import { phaseOf } from '../../model/local-etcd.ts';
import type { MemberView } from '../../model/member-view.ts';
import type { Clock } from '../../runtime/clock.ts';
import { isLogEndWanted } from '../decide/restore/held-data.ts';

type LogEndWatchDeps = { readonly volume: VolumeStore; readonly clock: Clock };

/** A log without a leader grows by what the last one had sent, for a moment; reading it may take 64 MB of the disk. */
const READ_AGAIN_MS = 15_000;

/** Reads where the log ends, where that matters, and not at every look. */
export class LogEndWatch {
  readonly #deps: LogEndWatchDeps;
  #found: { readonly end: LogEnd; readonly phase: string; readonly readAtMs: number } | undefined;

  constructor(deps: LogEndWatchDeps) {
    this.#deps = deps;
  }

  async look(view: MemberView, signal: AbortSignal): Promise<Pick<MemberView, 'logEnd'>> {
    if (!isLogEndWanted(view)) {
      this.#found = undefined;
      return {};
    }
    const { clock, volume } = this.#deps;
    const phase = phaseOf(view.etcd);
    if (this.#found?.phase !== phase || clock.nowMs() - this.#found.readAtMs >= READ_AGAIN_MS) {
      this.#found = { end: await volume.readLastEntry(signal), phase, readAtMs: clock.nowMs() };
    }
    return { logEnd: this.#found.end };
  }
}
