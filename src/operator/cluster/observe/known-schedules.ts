/** What is known of the schedules of backups, by their clusters: for status, and for metrics. */
import type { ObservedSchedule } from '../../../resources/read/observed-cluster.ts';

export class KnownSchedules {
  readonly #byCluster = new Map<string, ReadonlyMap<string, ObservedSchedule>>();
  readonly #onChange: (cluster: string) => void;

  /** `onChange` hears of each cluster whose schedules have news. */
  constructor(onChange: (cluster: string) => void) {
    this.#onChange = onChange;
  }

  /** Of the cluster `namespace/name`. */
  of(cluster: string): readonly ObservedSchedule[] {
    return [...(this.#byCluster.get(cluster)?.values() ?? [])];
  }

  all(): Iterable<readonly [cluster: string, schedules: readonly ObservedSchedule[]]> {
    return [...this.#byCluster.keys()].map((cluster) => [cluster, this.of(cluster)] as const);
  }

  note(cluster: string, schedule: ObservedSchedule): void {
    const known = this.#byCluster.get(cluster);
    if (JSON.stringify(known?.get(schedule.name)) !== JSON.stringify(schedule)) {
      this.#byCluster.set(cluster, new Map([...(known ?? []), [schedule.name, schedule]]));
      this.#onChange(cluster);
    }
  }

  /** A schedule that was deleted, or suspended. */
  forget(cluster: string, name: string): void {
    const known = this.#byCluster.get(cluster);
    if (known?.has(name) === true) {
      this.#byCluster.set(cluster, new Map([...known].filter(([each]) => each !== name)));
      this.#onChange(cluster);
    }
  }
}
