/** Checks whether an operator renews its Lease. A Deployment on a lost node stays available for almost a minute. */
import * as v from 'valibot';
import type { ObjectName, ObjectReader } from '../../adapters/kube/object-client-interface.ts';
import { LEASE } from '../../adapters/kube/resource-type.ts';
import { pause } from '../../runtime/abort-signals.ts';

/** The operator renews its Lease every 5 s. */
const RENEWAL_MS_MAX = 7_000;

const leaseSchema = v.object({ spec: v.object({ renewTime: v.string() }) });

type LeaseState = { readonly isRenewed: boolean; readonly renewedAtMs: number };

/** Returns undefined if the Lease cannot be read. */
export async function checkLease(
  api: Pick<ObjectReader, 'read'>,
  name: ObjectName,
  signal: AbortSignal,
): Promise<LeaseState | undefined> {
  const read = async (): Promise<number | undefined> => {
    const found = await api.read(LEASE, name, signal);
    const parsed = v.safeParse(leaseSchema, found.kind === 'done' ? found.value : undefined);
    return parsed.success ? Date.parse(parsed.output.spec.renewTime) : undefined;
  };
  const renewedAtMs = await read();
  if (renewedAtMs === undefined) {
    return undefined;
  }
  if (Math.abs(Date.now() - renewedAtMs) <= RENEWAL_MS_MAX) {
    return { isRenewed: true, renewedAtMs };
  }
  // The local clock may differ from the operator's clock, so wait for one renewal before reporting the operator as
  // down.
  await pause(RENEWAL_MS_MAX, signal);
  return { isRenewed: (await read()) !== renewedAtMs, renewedAtMs };
}
