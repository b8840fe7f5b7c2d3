import { ORDER_VARIABLE, parseBackupOrder, STATUS_OWNERS } from '../../resources/backup/backup-order.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { Environment } from '../job/job-status.ts';
import { openJobStatus } from '../job/job-status.ts';
import { openOrderedStore } from '../job/open-ordered-store.ts';
import { catalogStatusOf, listStore } from '../job/report-catalog.ts';

/** Reads the Secrets and lists the store of a schedule that is new or has changed. It writes nothing to the store. */
export async function runCheck(environment: Environment, logger: Logger, signal: AbortSignal): Promise<void> {
  const order = parseBackupOrder(environment[ORDER_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  await using opened = await openOrderedStore(order);
  const catalog = catalogStatusOf(order, await listStore(opened.store, order, signal));
  await status.writerOf(order.backup, STATUS_OWNERS.catalog).settle({ catalog }, signal);
  logger.info({ histories: catalog.histories.length }, 'store checked');
}
