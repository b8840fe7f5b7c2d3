import type { LocalClusterEvent } from '../../../src/playground/local/cluster-event.ts';
import { hasLoggedMessage, type Journal } from '../../support/local-cluster-fixture.ts';

type Started = Extract<LocalClusterEvent, { kind: 'container-started' }>;

export function starts(journal: Journal, container: string, ordinal = 0): readonly Started[] {
  return journal.events.filter(
    (event): event is Started =>
      event.kind === 'container-started' && event.container === container && event.ordinal === ordinal,
  );
}

/** Returns the events of one ordinal as short strings, such as `etcd exited SIGTERM`. */
export function eventsOf(journal: Journal, ordinal = 0): readonly string[] {
  return journal.events.flatMap((event) => {
    if (!('ordinal' in event) || event.ordinal !== ordinal) {
      return [];
    }
    switch (event.kind) {
      case 'container-started':
        return [`${event.container} started`];
      case 'container-exited':
        return [`${event.container} exited ${event.exit.signal ?? event.exit.code}`];
      case 'pre-stop-returned':
        return [`pre-stop ${event.answer.kind}`];
      default:
        return [event.kind];
    }
  });
}

export const isUp = (journal: Journal, times = 1): boolean =>
  hasLoggedMessage(journal, 0, 'gate answered', times);
