/** The last known state of each cluster's backup schedules, for the cluster status and for metrics. */
import type { ObservedSchedule } from '../../../resources/read/observed-cluster.ts';

export class BackupScheduleCache {
  readonly #byCluster = new Map<string, ReadonlyMap<string, ObservedSchedule>>();
  readonly #onChange: (cluster: string) => void;

  /** `onChange` is called with the key of each cluster whose schedules have changed. */
  constructor(onChange: (cluster: string) => void) {
    this.#onChange = onChange;
  }

  /** Returns the schedules of the cluster with the key `namespace/name`. */
  of(cluster: string): readonly ObservedSchedule[] {
    return [...(this.#byCluster.get(cluster)?.values() ?? [])];
  }

  record(cluster: string, schedule: ObservedSchedule): void {
    const known = this.#byCluster.get(cluster);
    if (JSON.stringify(known?.get(schedule.name)) !== JSON.stringify(schedule)) {
      this.#byCluster.set(cluster, new Map([...(known ?? []), [schedule.name, schedule]]));
      this.#onChange(cluster);
    }
  }

  /** Removes a schedule that was deleted or suspended. */
  forget(cluster: string, name: string): void {
    const known = this.#byCluster.get(cluster);
    if (known?.has(name) === true) {
      this.#byCluster.set(cluster, new Map([...known].filter(([each]) => each !== name)));
      this.#onChange(cluster);
    }
  }
}
