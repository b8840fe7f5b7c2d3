import type { EtcdPace, EtcdPaceApi } from '../../adapters/etcd/etcd-pace.ts';
import type { MemberView } from '../../model/member-view.ts';
import type { Clock } from '../../runtime/clock.ts';

type PaceWatchDeps = { readonly etcdPace: EtcdPaceApi; readonly clock: Clock };

type Half = { readonly syncMs: number | undefined; readonly lateHeartbeats: number };

/** Two such times in a row say how etcd keeps pace, so that one hiccup does not. */
const HALF_MS = 10_000;
/** Fewer writes say little, and hurt nobody. */
const SYNCS_MIN = 5;

/** Measures by what etcd has waited for its disk, and by the heartbeats that it sent late. */
export class PaceWatch {
  readonly #deps: PaceWatchDeps;
  #before: (EtcdPace & { readonly readAtMs: number }) | undefined;
  #halves: readonly Half[] = [];

  constructor(deps: PaceWatchDeps) {
    this.#deps = deps;
  }

  async look(
    { etcd }: MemberView,
    signal: AbortSignal,
  ): Promise<Pick<MemberView, 'diskPace' | 'lateHeartbeats'>> {
    const { etcdPace, clock } = this.#deps;
    // On a sick node etcd misses answers, and that is where it has to be measured: what was read before is kept.
    if (etcd.kind === 'unresponsive') {
      return {};
    }
    // A learner has no say in who leads, and is not to be held up on its way.
    if (etcd.kind !== 'running' || etcd.status.isLearner) {
      this.#before = undefined;
      this.#halves = [];
      return {};
    }
    const nowMs = clock.nowMs();
    if (this.#before === undefined || nowMs - this.#before.readAtMs >= HALF_MS) {
      const pace = await etcdPace.read(signal);
      if (pace === undefined) {
        return {};
      }
      const half = halfBetween(this.#before, pace);
      this.#halves = half === undefined ? [] : [...this.#halves.slice(-1), half];
      this.#before = { ...pace, readAtMs: nowMs };
    }
    return this.#halves.length < 2 ? {} : summaryOf(this.#halves);
  }
}

function summaryOf(halves: readonly Half[]): Pick<MemberView, 'diskPace' | 'lateHeartbeats'> {
  const syncMs = halves.flatMap((half) => half.syncMs ?? []);
  return {
    lateHeartbeats: Math.min(...halves.map((half) => half.lateHeartbeats)),
    ...(syncMs.length === halves.length
      ? { diskPace: { quickerMs: Math.min(...syncMs), slowerMs: Math.max(...syncMs) } }
      : {}),
  };
}

/** Undefined for the first reading, and where etcd was started in between. */
function halfBetween(before: EtcdPace | undefined, after: EtcdPace): Half | undefined {
  if (before === undefined || after.syncs < before.syncs) {
    return undefined;
  }
  const syncs = after.syncs - before.syncs;
  return {
    syncMs: syncs < SYNCS_MIN ? undefined : ((after.syncSeconds - before.syncSeconds) / syncs) * 1_000,
    lateHeartbeats: after.lateHeartbeats - before.lateHeartbeats,
  };
}
