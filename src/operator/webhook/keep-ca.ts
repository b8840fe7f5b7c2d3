import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import type { ObjectName, RecordKeeper } from '../../adapters/kube/object-api.ts';
import { failureText, type Outcome } from '../../adapters/kube/outcome.ts';
import type { KeyPair } from '../../adapters/pki/certificate.ts';
import { SECRET } from '../../resources/kinds.ts';
import { CA_LIFE_MS, caIn, isDue, secretFields, succeeding, type WebhookCa } from './webhook-ca.ts';

export type KeepCaDeps = {
  readonly records: RecordKeeper;
  readonly issueCa: (commonName: string, nowMs: number, lifeMs: number) => Promise<KeyPair>;
  readonly nowMs: () => number;
};

export type KeptCa =
  | { readonly kind: 'kept'; readonly ca: WebhookCa }
  | { readonly kind: 'failed'; readonly why: string };

/**
 * Replicas that start together all write at once. The slower ones find what the first one wrote when they read again.
 */
const ATTEMPTS_MAX = 3;

/** The CA in the Secret called `place`. It is created or renewed if necessary. */
export async function keepCa(deps: KeepCaDeps, place: ObjectName, signal: AbortSignal): Promise<KeptCa> {
  let failure = '';
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
    const outcome = await keepOnce(deps, place, signal);
    if (outcome.kind === 'done') {
      return { kind: 'kept', ca: outcome.value };
    }
    failure = failureText(outcome);
    if (outcome.kind !== 'conflict') {
      break;
    }
  }
  return { kind: 'failed', why: `Secret ${place.name}: ${failure}` };
}

async function keepOnce(
  deps: KeepCaDeps,
  place: ObjectName,
  signal: AbortSignal,
): Promise<Outcome<WebhookCa>> {
  const found = await deps.records.read(SECRET, place, signal);
  if (found.kind !== 'done' && found.kind !== 'not-found') {
    return found;
  }
  const nowMs = deps.nowMs();
  const live = found.kind === 'done' ? found.value : undefined;
  const stored = live === undefined ? undefined : caIn(live);
  if (stored !== undefined && !isDue(stored, nowMs)) {
    return { kind: 'done', value: stored };
  }
  const pair = await deps.issueCa(`${place.name}-ca`, nowMs, CA_LIFE_MS);
  const ca = succeeding(stored, pair, nowMs);
  const written = await write(deps, place, live, ca, signal);
  return written.kind === 'done' ? { kind: 'done', value: ca } : written;
}

/** Writes with the version that was read: of two replicas one succeeds, and the other uses what that one wrote. */
function write(
  { records }: KeepCaDeps,
  { name, namespace }: ObjectName,
  live: LiveObject | undefined,
  ca: WebhookCa,
  signal: AbortSignal,
): Promise<Outcome<LiveObject>> {
  const kind = { apiVersion: SECRET.apiVersion, kind: SECRET.kind };
  const fields = secretFields(ca);
  if (live === undefined) {
    const metadata = { name, ...(namespace === undefined ? {} : { namespace }) };
    return records.create(SECRET, { ...kind, metadata, ...fields }, signal);
  }
  return records.update(SECRET, { ...live, ...kind, ...fields }, signal);
}
