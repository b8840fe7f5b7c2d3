import * as v from 'valibot';
import type { LiveObject } from '../../adapters/kube/kube-object.ts';
import { readPodLog } from '../../adapters/kube/pod-log.ts';
import type { ResourceType } from '../../adapters/kube/resource-type.ts';
import { ETCD_CONTAINER } from '../../resources/etcd-container.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import type { Access } from '../connect-to-kubernetes.ts';
import type { EtcdLogWarning, Examination, InspectedStorageClass } from './doctor-data-types.ts';
import { listAll } from './list-all.ts';
import { observeCluster } from './observe-cluster.ts';

const STORAGE_CLASS: ResourceType = {
  apiVersion: 'storage.k8s.io/v1',
  kind: 'StorageClass',
  plural: 'storageclasses',
};
const NETWORK_POLICY: ResourceType = {
  apiVersion: 'networking.k8s.io/v1',
  kind: 'NetworkPolicy',
  plural: 'networkpolicies',
};

/** A busy etcd logs a few lines per second. */
const LOG_LINES = 500;

/** @throws CtlError in the same cases as `observeCluster` */
export async function examineCluster(
  access: Access,
  name: string,
  signal: AbortSignal,
): Promise<Examination> {
  const { api, namespace, transport } = access;
  const [observation, classes, policies] = await Promise.all([
    observeCluster(access, name, signal),
    listAll(api, STORAGE_CLASS, {}, signal),
    listAll(api, NETWORK_POLICY, { namespace }, signal),
  ]);
  const logs = await Promise.all(
    (observation.pods ?? []).map(async ({ name: pod }) => {
      const query = { namespace, pod, container: ETCD_CONTAINER, lines: LOG_LINES };
      const log = await readPodLog(transport, query, signal);
      return log.kind === 'done' ? readEtcdLogWarnings(pod, log.value) : [];
    }),
  );
  return {
    ...observation,
    complaints: logs.flat(),
    storageClasses: classes.kind === 'done' ? classes.value.map(readClass) : undefined,
    closingPolicies:
      policies.kind === 'done' ? policies.value.filter(isDenyAll).map(({ metadata }) => metadata.name) : [],
  };
}

const lineSchema = v.object({
  level: v.picklist(['warn', 'error', 'fatal']),
  ts: v.string(),
  msg: v.string(),
  error: v.optional(v.string(), ''),
});

/** Returns the warnings and errors in an etcd log. Other fields of a line are dropped, because some contain keys. */
export function readEtcdLogWarnings(member: string, log: string): readonly EtcdLogWarning[] {
  return log.split('\n').flatMap((line) => {
    const parsed = v.safeParse(lineSchema, parseJson(line));
    return parsed.success
      ? { member, atMs: Date.parse(parsed.output.ts), message: parsed.output.msg, error: parsed.output.error }
      : [];
  });
}

const DEFAULT_CLASS = 'storageclass.kubernetes.io/is-default-class';

function readClass({ metadata, allowVolumeExpansion }: LiveObject): InspectedStorageClass {
  return {
    name: metadata.name,
    isDefault: metadata.annotations?.[DEFAULT_CLASS] === 'true',
    canGrow: allowVolumeExpansion === true,
  };
}

const policySchema = v.object({
  spec: v.object({
    podSelector: v.object({
      matchLabels: v.optional(v.object({})),
      matchExpressions: v.optional(v.array(v.unknown())),
    }),
    policyTypes: v.optional(v.array(v.string()), ['Ingress']),
    ingress: v.optional(v.array(v.unknown()), []),
  }),
});

/** Returns whether a NetworkPolicy selects all Pods and allows no ingress. */
function isDenyAll(object: LiveObject): boolean {
  const parsed = v.safeParse(policySchema, object);
  if (!parsed.success) {
    return false;
  }
  const { podSelector, policyTypes, ingress } = parsed.output.spec;
  const isForAll = podSelector.matchLabels === undefined && podSelector.matchExpressions === undefined;
  return isForAll && policyTypes.includes('Ingress') && ingress.length === 0;
}
