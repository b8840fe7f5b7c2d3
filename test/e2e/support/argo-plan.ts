/** The rules by which Argo CD 3.6 orders rendered objects and judges their health. `argo-sync.ts` applies them. */

import * as v from 'valibot';
import { parseAllDocuments } from 'yaml';

const manifestSchema = v.looseObject({
  kind: v.string(),
  metadata: v.looseObject({ name: v.string(), annotations: v.optional(v.record(v.string(), v.string())) }),
});
export type Manifest = v.InferOutput<typeof manifestSchema>;

export type DeletePolicy = 'BeforeHookCreation' | 'HookSucceeded' | 'HookFailed';

export type SyncTask = {
  readonly object: Manifest;
  readonly isHook: boolean;
  /** Empty unless the object is a hook. */
  readonly deletePolicies: readonly string[];
};

/** The objects of one phase and wave, in the order in which they are applied. */
export type SyncStep = { readonly phase: string; readonly wave: number; readonly tasks: readonly SyncTask[] };

const PHASES = ['PreSync', 'Sync', 'PostSync'];
/** Argo CD cannot distinguish an install from an upgrade. A sync runs no other Helm hooks, such as `pre-rollback`. */
const HELM_PHASES: Readonly<Record<string, string>> = {
  'pre-install': 'PreSync',
  'pre-upgrade': 'PreSync',
  'post-install': 'PostSync',
  'post-upgrade': 'PostSync',
};
const HELM_POLICIES: Readonly<Record<string, DeletePolicy>> = {
  'before-hook-creation': 'BeforeHookCreation',
  'hook-succeeded': 'HookSucceeded',
  'hook-failed': 'HookFailed',
};
/** The kinds that the chart can render. Other kinds, such as custom resources, come last. */
const KIND_ORDER = [
  'NetworkPolicy',
  'PodDisruptionBudget',
  'ServiceAccount',
  'Secret',
  'ConfigMap',
  'PersistentVolumeClaim',
  'Role',
  'RoleBinding',
  'Service',
  'Pod',
  'StatefulSet',
  'Job',
  'CronJob',
];

/** Returns the steps of a sync for the output of `helm template`. @throws Error for a feature that is not reproduced */
export function planSync(rendered: string): readonly SyncStep[] {
  const objects = parseAllDocuments(rendered)
    .flatMap((document) => document.toJSON() ?? [])
    .map((object) => v.parse(manifestSchema, object))
    .toSorted((a, b) => rankOf(a) - rankOf(b) || (a.metadata.name < b.metadata.name ? -1 : 1));
  const unsupported = objects.find((object) => listIn(object, 'argocd.argoproj.io/sync-options').length > 0);
  if (unsupported !== undefined) {
    throw new Error(
      `${unsupported.metadata.name} has sync options, which the test harness does not reproduce`,
    );
  }
  return PHASES.flatMap((phase) => {
    const byWave = Map.groupBy(
      objects.filter((object) => phasesOf(object).includes(phase)),
      waveOf,
    );
    return [...byWave]
      .map(([wave, members]) => ({ phase, wave, tasks: members.map(taskOf) }))
      .toSorted((a, b) => a.wave - b.wave);
  });
}

function rankOf({ kind }: Manifest): number {
  return KIND_ORDER.includes(kind) ? KIND_ORDER.indexOf(kind) : KIND_ORDER.length;
}

function listIn({ metadata }: Manifest, annotation: string): readonly string[] {
  return (metadata.annotations?.[annotation] ?? '')
    .split(',')
    .map((item) => item.trim())
    .filter(Boolean);
}

/** Returns undefined if the object is not a hook. Argo CD's own annotation overrides that of Helm. */
function hookPhasesOf(object: Manifest): readonly string[] | undefined {
  const own = listIn(object, 'argocd.argoproj.io/hook');
  const helm = listIn(object, 'helm.sh/hook');
  if (own.length > 0) {
    return own;
  }
  return helm.length > 0 ? helm.flatMap((hook) => HELM_PHASES[hook] ?? []) : undefined;
}

function phasesOf(object: Manifest): readonly string[] {
  return hookPhasesOf(object) ?? ['Sync'];
}

function waveOf({ metadata: { annotations = {} } }: Manifest): number {
  return Number(annotations['argocd.argoproj.io/sync-wave'] ?? annotations['helm.sh/hook-weight'] ?? 0);
}

function taskOf(object: Manifest): SyncTask {
  if (hookPhasesOf(object) === undefined) {
    return { object, isHook: false, deletePolicies: [] };
  }
  const policies = [
    ...listIn(object, 'argocd.argoproj.io/hook-delete-policy'),
    ...listIn(object, 'helm.sh/hook-delete-policy').flatMap((policy) => HELM_POLICIES[policy] ?? []),
  ];
  return { object, isHook: true, deletePolicies: policies.length > 0 ? policies : ['BeforeHookCreation'] };
}

/** The kinds of the chart whose health can be other than `Healthy`. */
export const KINDS_WITH_HEALTH = ['Job', 'StatefulSet'];

const count = v.optional(v.number(), 0);
const workloadSchema = v.object({
  kind: v.string(),
  metadata: v.object({ generation: count }),
  spec: v.object({ replicas: count }),
  status: v.object({
    conditions: v.optional(v.array(v.object({ type: v.string() })), []),
    observedGeneration: count,
    readyReplicas: count,
    currentRevision: v.optional(v.string()),
    updateRevision: v.optional(v.string()),
  }),
});

/** Returns the health of a Job, or of a StatefulSet that has rolling updates and no partition. */
export function healthOf(object: unknown): 'Healthy' | 'Progressing' | 'Degraded' {
  const { kind, metadata, spec, status } = v.parse(workloadSchema, object);
  if (kind === 'Job') {
    const types = status.conditions.map(({ type }) => type);
    if (types.includes('Failed')) {
      return 'Degraded';
    }
    return types.includes('Complete') ? 'Healthy' : 'Progressing';
  }
  const isRolledOut =
    status.observedGeneration >= metadata.generation &&
    status.readyReplicas >= spec.replicas &&
    status.currentRevision === status.updateRevision;
  return isRolledOut ? 'Healthy' : 'Progressing';
}
