import { BACKUP_CONFIG_VARIABLE, parseBackupJobConfig } from '../../resources/backup/backup-job-config.ts';
import type { Logger } from '../../runtime/logger.ts';
import type { Environment } from '../job-runtime/create-job-status-writer.ts';
import { openJobStatus } from '../job-runtime/create-job-status-writer.ts';
import { openJobStore } from '../job-runtime/open-job-store.ts';
import { reportCatalog } from '../job-runtime/report-stored-backups.ts';

/** Checks a new or changed schedule by reading its Secrets and listing its store. Writes nothing to the store. */
export async function runStoreCheck(
  environment: Environment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseBackupJobConfig(environment[BACKUP_CONFIG_VARIABLE] ?? '');
  await using status = openJobStatus(environment, logger);
  await using opened = await openJobStore(config);
  const catalog = await reportCatalog({ status, config }, opened, signal);
  logger.info({ histories: catalog.histories.length }, 'store checked');
}
