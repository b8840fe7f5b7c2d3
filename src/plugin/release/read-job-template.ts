/** Reads the Job templates that the etcd chart renders for the plugin, which does not know the values of a release. */

import * as v from 'valibot';
import type { JobSpec } from '../../adapters/kube/kubernetes-models.ts';
import { CONFIG_MAP } from '../../resources/kubernetes-resource-kinds.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { type CommandContext, checkedApi } from '../checked-api.ts';
import { PluginError } from '../plugin-error.ts';

/** The API server validates the other fields. */
const jobSpecSchema = v.looseObject({
  template: v.looseObject({ spec: v.looseObject({ containers: v.array(v.unknown()) }) }),
});

/** @throws PluginError if the release has no such template */
export async function readJobTemplate(
  context: CommandContext,
  release: string,
  task: 'tool' | 'restore-keys',
): Promise<JobSpec> {
  const name = `${release}-plugin`;
  const configMap = await checkedApi(context).find(CONFIG_MAP, { namespace: context.namespace, name });
  if (configMap === undefined) {
    throw new PluginError(
      'REQUEST_REFUSED',
      `the release has no ConfigMap ${name}, because its chart is older than this plugin. Upgrade the release, and run the command again.`,
    );
  }

  const spec = parseJson(configMap.data?.[task] ?? '');
  if (!v.is(jobSpecSchema, spec)) {
    throw task === 'restore-keys'
      ? new PluginError(
          'BACKUP_PLACE_UNKNOWN',
          `${release} has no backup store. Set one in the values under backup.`,
        )
      : new PluginError(
          'REQUEST_REFUSED',
          `the ConfigMap ${name} was changed. Upgrade the release to repair it.`,
        );
  }
  return spec as JobSpec;
}
