import { Gauge, type Registry } from 'prom-client';
import type { CachedRestore } from '../resources/read/parse-restore-resource.ts';

type Rehearsals = () => readonly CachedRestore[];

const GAUGES: readonly (readonly [
  name: string,
  help: string,
  of: (restore: CachedRestore) => number | undefined,
])[] = [
  [
    'data_age_seconds',
    'Age of the newest restorable write at the last rehearsal.',
    ({ status }) => status.rehearsal?.dataAgeSeconds,
  ],
  [
    'duration_seconds',
    'Time that the last rehearsal took to restore the data.',
    ({ status }) => status.rehearsal?.durationSeconds,
  ],
  [
    'timestamp_seconds',
    'Time when a rehearsal last restored the data.',
    ({ status }) => status.rehearsal && Date.parse(status.rehearsal.time) / 1_000,
  ],
  [
    'failing',
    'Whether a scheduled rehearsal failed, is overdue, or found only old data.',
    ({ spec, status }) => (spec.schedule === undefined ? undefined : Number(status.phase === 'Failed')),
  ],
];

/** Registers the gauges of rehearsals. Returns the function that sets their source, which is read at each scrape. */
export function createRehearsalMetrics(registers: Registry[]): (source: Rehearsals) => void {
  let rehearsals: Rehearsals = () => [];
  for (const [name, help, measure] of GAUGES) {
    new Gauge({
      name: `quorate_rehearsal_${name}`,
      help,
      labelNames: ['cluster', 'namespace', 'restore'],
      registers,
      collect() {
        this.reset();
        for (const restore of rehearsals()) {
          const value = measure(restore);
          if (value !== undefined) {
            this.set(
              { cluster: restore.spec.clusterName, namespace: restore.namespace, restore: restore.name },
              value,
            );
          }
        }
      },
    });
  }
  return (source) => {
    rehearsals = source;
  };
}
