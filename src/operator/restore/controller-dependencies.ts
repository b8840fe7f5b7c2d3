import type {
  ObjectDryRunner,
  ObjectReader,
  ObjectWriter,
  RecordClient,
} from '../../adapters/kube/object-client-interface.ts';
import type { ResourceSettings } from '../../resources/operator-wide-settings.ts';
import type { Clock } from '../../runtime/clock.ts';
import type { ClusterObservation } from '../cluster/observe/observe-cluster.ts';

export type RestoreDeps = {
  readonly reader: ObjectReader;
  readonly writer: ObjectWriter;
  readonly records: RecordClient & ObjectDryRunner;
  readonly settings: ResourceSettings;
  readonly clock: Clock;
  /** Returns the cluster `namespace/name` from the caches. */
  readonly observe: (key: string) => ClusterObservation | undefined;
  /** Asks the agent in a Pod to read the formation record now. */
  readonly signalAgent: (cluster: string, podUid: string, signal: AbortSignal) => Promise<void>;
};
