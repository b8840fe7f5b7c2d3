import { ORDER_VARIABLE, parseBackupOrder, STATUS_OWNERS } from '../../resources/backup/backup-order.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { Environment } from '../job/job-status.ts';
import { openJobStatus } from '../job/job-status.ts';
import { openOrderedStore } from '../job/open-ordered-store.ts';
import { catalogStatusOf, listStore } from '../job/report-catalog.ts';

/** Checks a new or changed schedule by reading its Secrets and listing its store. Writes nothing to the store. */
export async function runCheck(environment: Environment, logger: Logger, signal: AbortSignal): Promise<void> {
  const config = parseBackupOrder(environment[ORDER_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  await using opened = await openOrderedStore(config);
  const catalog = catalogStatusOf(config, await listStore(opened.store, config, signal));
  await status.writerOf(config.backup, STATUS_OWNERS.catalog).writeResult({ catalog }, signal);
  logger.info({ histories: catalog.histories.length }, 'store checked');
}
