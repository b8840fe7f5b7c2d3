/** Caches the facts that the agent reads from the WAL, because each read is expensive. */

import type { PeerHttp } from '../../adapters/etcd/peer-http.ts';
import type { VolumeStore } from '../../adapters/volume/member-volume-interface.ts';
import type { MemberView } from '../../model/agent-observed-state.ts';
import type { LogEnd } from '../../model/last-wal-entry.ts';
import { phaseOf } from '../../model/local-etcd-state.ts';
import { peerUrlOf } from '../../model/member-names-and-urls.ts';
import type { LogTail } from '../../model/wal-v2-entry-scan-result.ts';
import type { Clock } from '../../runtime/clock.ts';
import { needsCleanLogMark, needsLogScan } from '../decide/data/wal-with-v2-entries.ts';
import { needsLogEnd } from '../decide/restore/keep-etcd-stopped-for-recovery.ts';

type WalEndMonitorDeps = { readonly volume: VolumeStore; readonly clock: Clock };

/**
 * Without a leader, the WAL only grows briefly, by entries that the last leader sent. A read may cover 64 MB on disk.
 */
const LAST_ENTRY_REFRESH_MS = 15_000;

/** Reads the last WAL entry if a decision depends on it, and caches the result between observations. */
export class WalEndMonitor {
  readonly #deps: WalEndMonitorDeps;
  #cached: { readonly end: LogEnd; readonly key: string; readonly readAtMs: number } | undefined;

  constructor(deps: WalEndMonitorDeps) {
    this.#deps = deps;
  }

  /** Makes the next observation read the WAL again. */
  discard(): void {
    this.#cached = undefined;
  }

  async observe(view: MemberView, signal: AbortSignal): Promise<Pick<MemberView, 'logEnd'>> {
    if (!needsLogEnd(view)) {
      this.#cached = undefined;
      return {};
    }
    const { clock, volume } = this.#deps;
    const { wal, databaseIndex } = view.volume.kind === 'readable' ? view.volume : {};
    const place = wal?.kind === 'present' ? wal.place : undefined;
    // The rollback of a restore replaces the data while etcd stays stopped. The etcd of a Pod that was force-deleted
    // may still write (F16), and its database must not be compared with an older end of its WAL.
    const key = `${phaseOf(view.etcd)} ${wal?.kind === 'present' ? wal.memberId : ''} ${view.etcd.kind === 'at-gate' ? databaseIndex : ''}`;
    if (this.#cached?.key !== key || clock.nowMs() - this.#cached.readAtMs >= LAST_ENTRY_REFRESH_MS) {
      this.#cached = { end: await volume.readLastEntry(signal, place), key, readAtMs: clock.nowMs() };
    }
    return { logEnd: this.#cached.end };
  }
}

type WalMonitorDeps = {
  readonly volume: VolumeStore;
  readonly peers: PeerHttp;
  readonly clock: Clock;
};

/** While etcd runs, only a snapshot clears old entries from the WAL, and the next snapshot may be hours away. */
const V2_SCAN_REFRESH_MS = 60_000;

type WalFacts = Pick<MemberView, 'log' | 'clusterMinor'>;

/** A cached result, and the phase of etcd (a specific wait at the gate, or a specific run) that it is valid for. */
type CachedFacts = { readonly finding: WalFacts; readonly phase: string; readonly readAtMs: number };

const UNREAD: WalFacts = { log: { kind: 'unread' }, clusterMinor: null };

/** Scans the WAL if a decision depends on it, but no more often than the result can change. */
export class WalMonitor {
  readonly #deps: WalMonitorDeps;
  #cached: CachedFacts | undefined;

  constructor(deps: WalMonitorDeps) {
    this.#deps = deps;
  }

  /** Returns the facts about the WAL that `decide` needs, based on the local facts in `view`. */
  async observe(view: MemberView, confirming: boolean, signal: AbortSignal): Promise<WalFacts> {
    if (needsLogScan(view)) {
      return this.#observeAtGate(view, confirming, signal);
    }
    if (needsCleanLogMark(view)) {
      return this.#observeWhileRunning(view, signal);
    }
    this.#cached = undefined;
    return UNREAD;
  }

  /** Scans once, and again only to confirm a decision: nothing writes to the WAL until the gate is answered. */
  async #observeAtGate(view: MemberView, confirming: boolean, signal: AbortSignal): Promise<WalFacts> {
    const before = confirming ? undefined : this.#cachedFor(view);
    return before?.finding ?? this.#store(view, await this.#read(view, signal), null);
  }

  /** Scans only after the cluster version is high enough. Until then, old-format entries may still be appended. */
  async #observeWhileRunning(view: MemberView, signal: AbortSignal): Promise<WalFacts> {
    const { minor } = view.self.etcdVersion;
    const before = this.#cachedFor(view);
    if (before !== undefined && this.#deps.clock.nowMs() - before.readAtMs < V2_SCAN_REFRESH_MS) {
      return before.finding;
    }
    const { names, ordinal } = view.self;
    const version = await this.#deps.peers.clusterVersion(peerUrlOf(names, ordinal), signal);
    const clusterMinor = version?.minor ?? null;
    return clusterMinor === null || clusterMinor < minor
      ? { ...UNREAD, clusterMinor }
      : this.#store(view, await this.#read(view, signal), clusterMinor);
  }

  #cachedFor(view: MemberView): CachedFacts | undefined {
    return this.#cached?.phase === phaseOf(view.etcd) ? this.#cached : undefined;
  }

  #read(view: MemberView, signal: AbortSignal): Promise<LogTail> {
    return this.#deps.volume.readLog(view.self.etcdVersion.minor, signal);
  }

  #store(view: MemberView, log: LogTail, clusterMinor: number | null): WalFacts {
    const facts = { log, clusterMinor };
    this.#cached = { finding: facts, phase: phaseOf(view.etcd), readAtMs: this.#deps.clock.nowMs() };
    return facts;
  }
}
