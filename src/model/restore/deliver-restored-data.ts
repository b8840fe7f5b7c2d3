/** The last check before a cutover: the future seed downloads the data, so that no network fault can become an outage. */

import { abort } from './abort.ts';
import type { ServingJob } from './cutover-to-restored-data.ts';
import type { MemberFacts, RestoreAction, RestoreFacts, Running } from './state-machine-types.ts';
import { enter, wait } from './state-transitions.ts';

/** A network plugin needs seconds to apply its policies to a new Pod. */
const DRY_RUN_FAILING_MS_MAX = 45_000;

export const KEEPS_DATA = 'The members keep their data until the download succeeds.';

/** Returns the next action, or undefined once the data has arrived or if no agent can receive it in advance. */
export function awaitDelivery(running: Running, { url, listSha256 }: ServingJob): RestoreAction | undefined {
  const { active, nowMs } = running;
  const { from, delivery } = active;
  const recipient = recipientOf(running);
  if (from === undefined || recipient?.received === undefined) {
    // A recipient that restarts still has the old data, and will serve it again.
    const awaited = delivery?.to ?? (isRestarting(running) ? 'a member' : undefined);
    return awaited === undefined
      ? undefined
      : wait('Delivering', `Waiting for ${awaited} to run. ${KEEPS_DATA}`);
  }

  const { name: to, received } = recipient;
  if (delivery?.to !== to || delivery.url !== url || delivery.listSha256 !== listSha256) {
    const since = new Date(nowMs).toISOString();
    return enter(running, active.state, {
      delivery: { to, generation: from.generation, url, listSha256, since },
    });
  }
  if (received.listSha256 === listSha256) {
    return undefined;
  }
  if (received.error === undefined) {
    return wait('Delivering', `Waiting for ${to} to download the restored data before any data is replaced.`);
  }

  const message = `${to} cannot download the restored data from ${url}: ${received.error.replace(/\.$/, '')}. Check that the NetworkPolicies let members connect to that port of the restore Job.`;
  return active.isDryRun && nowMs - Date.parse(delivery.since) > DRY_RUN_FAILING_MS_MAX
    ? abort(running, { reason: 'Delivering', message })
    : wait('Delivering', `${message} ${KEEPS_DATA}`);
}

/** If no agent responds, the members may only be restarting, and no member could take the restored data yet. */
function isRestarting({ active, cluster }: Running): boolean {
  const isSilent = cluster.members.every(
    ({ spareBytes, runs }) => spareBytes === undefined && runs === 'nothing',
  );
  return active.kind === 'Replace' && !active.isDryRun && isSilent;
}

/** The seed is the survivor of a recovery, and otherwise the first member that runs. */
function recipientOf({ active: { survivor }, cluster }: Running): MemberFacts | undefined {
  const able = cluster.members.filter(
    ({ name, received }) => received !== undefined && name === (survivor?.name ?? name),
  );
  // Only an agent that responds reports its free space.
  return (
    able.find(({ spareBytes }) => spareBytes !== undefined) ?? able.find(({ runs }) => runs !== 'nothing')
  );
}

/** Returns the member that must be asked to read the formation record, which a settled agent otherwise never does. */
export function memberToNotify({
  stored,
  cluster,
}: Pick<RestoreFacts, 'stored' | 'cluster'>): MemberFacts | undefined {
  const { delivery, cutover } = stored.restores?.active ?? {};
  return cluster.members.find(
    ({ name, received }) =>
      cutover === undefined && name === delivery?.to && received?.listSha256 !== delivery.listSha256,
  );
}
