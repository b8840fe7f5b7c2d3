import type { Fault, FaultKind } from './fault.ts';
import type { Prng } from './prng.ts';

/** A kind of fault, or two size changes in quick succession. */
export type PlanKind = FaultKind | 'edit-and-back';

/** Longer than an observation stays valid, and long enough for the cluster to continue without the paused member. */
const PAUSES_MS = [4_500, 9_000, 15_000] as const;
const DURATIONS_MS = [300, 1_500, 4_000, 9_000, 20_000] as const;

/** A broken image can print anything, including the messages of damaged data. */
const SETUP_ERRORS = [
  'invalid auth options',
  'tls: bad certificate',
  'no space left on device',
  'walpb: crc mismatch',
  'listener failed: a required cipher suite is missing',
];

/** Returns a fault of `kind` at `atMs` with random details. Returns two faults for `edit-and-back`. */
export function faultsOf(
  random: Prng,
  kind: PlanKind,
  atMs: number,
  { sizes, ordinals }: { readonly sizes: readonly number[]; readonly ordinals: readonly number[] },
): readonly Fault[] {
  const ordinal = random.pick(ordinals);
  const forMs = random.pick(DURATIONS_MS);
  switch (kind) {
    case 'edit-and-back': {
      const laterMs = atMs + random.pick([50, 400, 1_500, 4_000]);
      return [
        { atMs, kind: 'scale', replicas: random.pick(sizes) },
        { atMs: laterMs, kind: 'scale', replicas: random.pick(sizes) },
      ];
    }
    case 'scale':
      return [{ atMs, kind, replicas: random.pick(sizes) }];
    case 'delete-set':
    case 'delete-all-pods':
      return [{ atMs, kind }];
    case 'recreate':
      return [{ atMs, kind, record: random.pick(['Unformed', 'Blocked']) }];
    case 'kill-etcd':
    case 'kill-agent':
    case 'kill-leader':
    case 'inactive-peer':
    case 'delete-pod':
    case 'damage-marker':
      return [{ atMs, ordinal, kind }];
    case 'force-delete':
      return [{ atMs, ordinal, forMs, kind, volume: random.pick(['kept', 'shared', 'lost']) }];
    case 'lose-disk':
      return [{ atMs, ordinal, kind, how: random.pick(['new-volume', 'wiped', 'data-only']) }];
    case 'damage-data':
      return [{ atMs, ordinal, kind, damage: random.pick(['etcd-fails', 'unreadable', 'too-old']) }];
    case 'break-setup':
      return [{ atMs, ordinal, forMs, kind, error: random.pick(SETUP_ERRORS), isShared: random.chance(0.5) }];
    case 'dns-astray':
      return [{ atMs, ordinal, forMs, kind, to: random.pick(ordinals) }];
    case 'split':
      return [{ atMs, forMs, kind, side: random.between(1, 511) }];
    case 'api-outage':
    case 'dns-outage':
    case 'record-deleted':
    case 'restore':
    case 'hold':
      return [{ atMs, forMs, kind }];
    case 'lost-answers':
      return [{ atMs, forMs, kind, probability: random.pick([0.2, 0.6]) }];
    case 'stale-api':
      return [{ atMs, forMs, kind, staleMs: random.pick([500, 3_000]) }];
    case 'agent-crashes':
      return [{ atMs, forMs, kind, probability: random.pick([0.01, 0.05]) }];
    case 'standstills':
      return [
        { atMs: 0, forMs: atMs, kind, probability: random.pick([0.1, 0.4]), stillMs: random.pick(PAUSES_MS) },
      ];
    default:
      return [{ atMs, ordinal, forMs, kind }];
  }
}
