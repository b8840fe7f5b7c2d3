/** The entry point of the CronJob that defragments a release. No Pod is replaced, so the Job needs no RBAC permissions. */

import { runDefrag } from '../jobs/defrag/run-defrag.ts';
import type { JobEnvironment } from '../jobs/job-runtime/status-writer.ts';
import { portsOf } from '../resources/chart-annotation.ts';
import {
  DEFRAG_CONFIG_VARIABLE,
  type DefragJobConfig,
  FREE_RATIO_DEFAULT,
} from '../resources/maintenance/defrag-settings.ts';
import type { Logger } from '../runtime/logger.ts';
import { CHART_CONFIG_VARIABLE, parseChartConfig } from './config.ts';
import { chartMembersOf } from './take-backup.ts';

export async function runChartDefrag(
  environment: JobEnvironment,
  logger: Logger,
  signal: AbortSignal,
): Promise<void> {
  const config = parseChartConfig(environment[CHART_CONFIG_VARIABLE]);
  const job: DefragJobConfig = {
    cluster: config.name,
    namespace: config.namespace,
    freeRatio: FREE_RATIO_DEFAULT,
    restarts: false,
    members: chartMembersOf(config),
    metricsPort: portsOf(config).metrics,
  };
  await runDefrag({ ...environment, [DEFRAG_CONFIG_VARIABLE]: JSON.stringify(job) }, logger, signal);
}
