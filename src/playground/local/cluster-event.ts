import type { HttpClientResult } from '../../runtime/http-client.ts';
import type { ContainerName } from './cluster-paths-and-addresses.ts';
import type { Exit } from './container-process.ts';
import type { ApiEvent } from './fake-api-change-events.ts';

/** An event about the containers of a Pod. */
export type PodEvent = { readonly ordinal: number; readonly podUid: string } & (
  | {
      readonly kind: 'container-started';
      readonly container: ContainerName;
      readonly pid: number;
      readonly restarts: number;
    }
  /** `pid` is null if the process failed to start. */
  | {
      readonly kind: 'container-exited';
      readonly container: ContainerName;
      readonly pid: number | null;
      readonly exit: Exit;
    }
  /** The container exited repeatedly and is waiting to restart (CrashLoopBackOff). */
  | { readonly kind: 'container-waiting'; readonly container: ContainerName; readonly delayMs: number }
  | { readonly kind: 'pre-stop-called' }
  | { readonly kind: 'pre-stop-returned'; readonly answer: HttpClientResult }
);

/** An event in a local cluster, without its timestamp. */
export type ClusterEventData =
  | ApiEvent
  | PodEvent
  /** The supervisor killed processes that a previous supervisor left running when it was killed. */
  | { readonly kind: 'orphans-ended'; readonly count: number }
  | { readonly kind: 'volume-emptied'; readonly ordinal: number }
  /** An operation of the supervisor failed and will be retried. */
  | { readonly kind: 'trouble'; readonly message: string };

/** An event with its timestamp in milliseconds since the epoch. */
export type ClusterEvent = ClusterEventData & { readonly atMs: number };
