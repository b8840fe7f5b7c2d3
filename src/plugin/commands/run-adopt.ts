/** Implements `kubectl etcd adopt`. */

import type { Command } from 'commander';
import type {
  LiveObject,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
} from '../../adapters/kube/kubernetes-models.ts';
import { POD } from '../../adapters/kube/resource-type.ts';
import { ADOPT_ANNOTATION } from '../../api/annotations.ts';
import { ORDINAL_MAX } from '../../model/member-names-and-urls.ts';
import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../../resources/claim-template.ts';
import { CLAIM, VOLUME } from '../../resources/kubernetes-resource-kinds.ts';
import { claimNameOf } from '../../resources/object-names.ts';
import { pause } from '../../runtime/abort-signals.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { type CheckedApi, checkedApi } from '../checked-api.ts';
import { PluginError } from '../plugin-error.ts';
import { commandPrefixesOf, confirm, runWithKubernetesConnection } from './run-with-kubernetes-connection.ts';

type AdoptArguments = { readonly pvc: readonly string[]; readonly yes: boolean };

export function runAdopt(name: string, { pvc, yes }: AdoptArguments, command: Command): Promise<number> {
  if (new Set(pvc).size !== pvc.length || pvc.length > ORDINAL_MAX + 1) {
    command.error(`specify at most ${ORDINAL_MAX + 1} PVCs, each only once`, { exitCode: EXIT.usage });
  }

  return runWithKubernetesConnection(command, async (context) => {
    const api = checkedApi(context);
    const renames = pvc.map((from, ordinal) => ({
      namespace: context.namespace,
      from,
      to: claimNameOf(name, ordinal),
    }));
    for (const rename of renames) {
      await checkRename(api, rename);
    }

    process.stderr.write(
      renames.map(({ from, to }) => `The volume of PVC ${from} will be bound to PVC ${to}.\n`).join(''),
    );
    if (!yes) {
      await confirm('This deletes the old PVCs and keeps their volumes.', name, context.signal);
    }

    for (const rename of renames) {
      await renamePvc(api, rename, context.signal);
      process.stdout.write(`PVC ${rename.to} has the volume of ${rename.from}.\n`);
    }

    const { kubectl } = commandPrefixesOf(command);
    process.stdout.write(
      `Create the EtcdCluster ${name} if it does not exist, and then run: ${kubectl} annotate etcdcluster ${name} ${ADOPT_ANNOTATION}=true\n`,
    );
    return EXIT.ok;
  });
}

type Rename = { readonly namespace: string; readonly from: string; readonly to: string };

const RENAMED_FROM_ANNOTATION = 'etcd.etcd.io/renamed-from';
const RECLAIM_POLICY_ANNOTATION = 'etcd.etcd.io/reclaim-policy';
const POLL_MS = 250;
/** Kubernetes binds volumes at least every 15 s. */
const WAIT_MS_MAX = 120_000;

/** @throws PluginError if the rename cannot succeed, or if the data is in use */
async function checkRename(api: CheckedApi, { namespace, from, to }: Rename): Promise<void> {
  const [old, target] = await Promise.all([from, to].map((name) => api.find(CLAIM, { namespace, name })));
  if (target !== undefined && target.metadata.annotations?.[RENAMED_FROM_ANNOTATION] !== from) {
    throw refused(
      `PVC ${to} already exists. Choose another name for the EtcdCluster, or delete that PVC if you do not need its data.`,
    );
  }
  const volume = volumeNameOf(target ?? old);
  if (volume === undefined || (await api.find(VOLUME, { name: volume })) === undefined) {
    throw refused(`PVC ${from} does not exist in namespace ${namespace}, or has no volume.`);
  }
  const mounts = (pod: LiveObject<Pod>): boolean =>
    (pod.spec?.volumes ?? []).some((each) => each.persistentVolumeClaim?.claimName === from);
  const user = (await api.list(POD, { namespace })).find(mounts);
  if (user !== undefined) {
    throw refused(
      `Pod ${user.metadata.name} uses PVC ${from}. Stop the old cluster and delete its Pods first.`,
    );
  }
}

/**
 * Renames a PVC by binding its volume to a new PVC. The volume is retained before the old PVC is deleted, and the new
 * PVC records what is needed to continue after an interruption.
 */
async function renamePvc(api: CheckedApi, rename: Rename, signal: AbortSignal): Promise<void> {
  const { namespace, from, to } = rename;
  const old = await api.find(CLAIM, { namespace, name: from });
  const target = (await api.find(CLAIM, { namespace, name: to })) ?? (await createTarget(api, rename, old));
  const volumeName = volumeNameOf(target) ?? '';

  const changeVolume = async (fields: PersistentVolume['spec']): Promise<void> => {
    const volume = await api.find(VOLUME, { name: volumeName });
    await api.update(VOLUME, {
      metadata: { name: volumeName },
      ...volume,
      spec: { ...volume?.spec, ...fields },
    });
  };

  const until = async (
    what: string,
    name: string,
    isDone: (pvc: LiveObject<PersistentVolumeClaim> | undefined) => boolean,
  ): Promise<void> => {
    for (
      const endMs = performance.now() + WAIT_MS_MAX;
      !isDone(await api.find(CLAIM, { namespace, name }));
    ) {
      if (performance.now() > endMs) {
        throw refused(
          `PVC ${name} was not ${what} within two minutes. The volume ${volumeName} is retained. Check the PVC with \`kubectl describe\`, and run this command again.`,
        );
      }
      await pause(POLL_MS, signal);
      signal.throwIfAborted();
    }
  };

  // One update both retains the volume and moves it, so the deletion of the old PVC never releases the volume.
  const claimRef = { apiVersion: 'v1', kind: CLAIM.kind, namespace, name: to, uid: target.metadata.uid };
  await changeVolume({ persistentVolumeReclaimPolicy: 'Retain', claimRef });
  // A change to the PVC makes Kubernetes bind it at once.
  await api.apply(CLAIM, { metadata: { namespace, name: to, annotations: ARGO_CD_NO_PRUNE_ANNOTATIONS } });
  await until('bound', to, (pvc) => pvc?.status?.phase === 'Bound');

  if (old !== undefined && volumeNameOf(old) === volumeName) {
    await api.remove(CLAIM, old);
    await until('deleted', from, (pvc) => pvc?.metadata.uid !== old.metadata.uid);
  }
  await changeVolume({
    persistentVolumeReclaimPolicy: target.metadata.annotations?.[RECLAIM_POLICY_ANNOTATION],
  });
}

async function createTarget(
  api: CheckedApi,
  { namespace, from, to }: Rename,
  old: LiveObject<PersistentVolumeClaim> | undefined,
): Promise<LiveObject<PersistentVolumeClaim>> {
  const { volumeName = '', accessModes, storageClassName = '', volumeMode } = old?.spec ?? {};
  const volume = await api.find(VOLUME, { name: volumeName });
  const { capacity, persistentVolumeReclaimPolicy = 'Retain' } = volume?.spec ?? {};
  return api.create(CLAIM, {
    metadata: {
      namespace,
      name: to,
      annotations: {
        [RENAMED_FROM_ANNOTATION]: from,
        [RECLAIM_POLICY_ANNOTATION]: persistentVolumeReclaimPolicy,
      },
    },
    spec: { volumeName, accessModes, storageClassName, volumeMode, resources: { requests: capacity } },
  });
}

function volumeNameOf(pvc: LiveObject<PersistentVolumeClaim> | undefined): string | undefined {
  return pvc?.spec?.volumeName || undefined;
}

function refused(message: string): PluginError {
  return new PluginError('REQUEST_REFUSED', message);
}
