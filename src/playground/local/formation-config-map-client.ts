/**
 * Reads and updates (compare-and-swap) the formation ConfigMap of a local cluster. Updates go through the API if a
 * supervisor is running, and directly to the file otherwise.
 */
import { setTimeout as delay } from 'node:timers/promises';
import type { ConfigMapData } from '../../model/formation-config-map.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { writeStateFileAtomically } from './atomic-write.ts';
import { formationNameOf, PORTS, pathsOf, serviceAddressOf } from './cluster-paths-and-addresses.ts';
import { putConfigMap } from './fake-api-state.ts';
import { formatApiState } from './fake-api-state-file.ts';
import { openExisting } from './load-or-initialize-cluster-state.ts';
import { LocalClusterError } from './local-cluster-error.ts';
import { runningSupervisor } from './supervisor-lock.ts';

export type FormationAccess = {
  read(): Promise<{ readonly data: ConfigMapData; readonly version: number }>;
  /** Does nothing if the ConfigMap no longer has `version`, or the supervisor is starting or stopping. */
  swap(data: ConfigMapData, version: number): Promise<void>;
};

const API_MS_MAX = 5_000;
const RETRY_MS = 50;

/**
 * Returns access to the formation ConfigMap of the cluster in `folder`.
 * @throws LocalClusterError the same errors as `openExisting`
 */
export function formationAccess(folder: string): FormationAccess {
  const paths = pathsOf(folder);
  // The supervisor writes each change to the file before it responds, so the file is always current.
  const open = () => {
    const { file, api } = openExisting(paths);
    const configMap = api.configMaps.find(({ name }) => name === formationNameOf(file.name));
    if (configMap === undefined) {
      throw new LocalClusterError(
        'STATE_UNREADABLE',
        `${paths.apiFile} has no formation record (the ConfigMap that records whether the cluster was bootstrapped)`,
      );
    }
    return { file, api, configMap };
  };
  return {
    read: async () => {
      const { data, resourceVersion } = open().configMap;
      return { data, version: resourceVersion };
    },
    swap: async (data, version) => {
      const { file, api, configMap } = open();
      if (runningSupervisor(paths.lockFile) === undefined) {
        if (configMap.resourceVersion === version) {
          writeStateFileAtomically(
            paths.apiFile,
            formatApiState(putConfigMap(api, { ...configMap, data }, Date.now())),
          );
        }
        return;
      }
      const origin = `http://${urlHostOf(serviceAddressOf(file.block))}:${PORTS.api}`;
      await fetch(`${origin}/api/v1/namespaces/${file.namespace}/configmaps/${configMap.name}`, {
        method: 'PUT',
        headers: { 'content-type': 'application/json' },
        body: JSON.stringify({ metadata: { resourceVersion: String(version) }, data }),
        signal: AbortSignal.timeout(API_MS_MAX),
      }).then(
        (response) => response.arrayBuffer(),
        () => delay(RETRY_MS),
      );
    },
  };
}
