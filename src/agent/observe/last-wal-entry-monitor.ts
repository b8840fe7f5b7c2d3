import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import type { MemberView } from '../../model/agent-observed-state.ts';
import type { LogEnd } from '../../model/last-wal-entry.ts';
import { phaseOf } from '../../model/local-etcd-state.ts';
import type { Clock } from '../../runtime/clock.ts';
import { needsLogEnd } from '../decide/restore/keep-etcd-stopped-for-recovery.ts';

type WalEndMonitorDeps = { readonly volume: VolumeStore; readonly clock: Clock };

/**
 * Without a leader, the WAL only grows briefly, by entries that the last leader sent. A read may cover 64 MB on disk.
 */
const REFRESH_MS = 15_000;

/** Reads the last WAL entry if a decision depends on it, and caches the result between observations. */
export class WalEndMonitor {
  readonly #deps: WalEndMonitorDeps;
  #cached: { readonly end: LogEnd; readonly key: string; readonly readAtMs: number } | undefined;

  constructor(deps: WalEndMonitorDeps) {
    this.#deps = deps;
  }

  async observe(view: MemberView, signal: AbortSignal): Promise<Pick<MemberView, 'logEnd'>> {
    if (!needsLogEnd(view)) {
      this.#cached = undefined;
      return {};
    }
    const { clock, volume } = this.#deps;
    const wal = view.volume.kind === 'readable' ? view.volume.wal : undefined;
    const place = wal?.kind === 'present' ? wal.place : undefined;
    // The rollback of a restore replaces the data while etcd stays stopped.
    const key = `${phaseOf(view.etcd)} ${wal?.kind === 'present' ? wal.memberId : ''}`;
    if (this.#cached?.key !== key || clock.nowMs() - this.#cached.readAtMs >= REFRESH_MS) {
      this.#cached = { end: await volume.readLastEntry(signal, place), key, readAtMs: clock.nowMs() };
    }
    return { logEnd: this.#cached.end };
  }
}
