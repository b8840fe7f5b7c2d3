/**
 * Reproduces the sync of an Argo CD application with Helm and kubectl. Argo CD itself does not run, because it cannot
 * be built from its published Go modules. Self-healing, retries, sync options and `SyncFail` hooks are not reproduced.
 */

import { ensureGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../../scripts/tools/go-tools.ts';
import type { DeletePolicy, Manifest, SyncStep, SyncTask } from './argo-plan.ts';
import { healthOf, KINDS_WITH_HEALTH, planSync } from './argo-plan.ts';
import { parentChartOf, parentValuesOf } from './chart-steps.ts';
import type { HelmRelease } from './helm-release.ts';
import { createKubectl } from './kubectl.ts';
import type { Testbed } from './testbed.ts';
import { untilObject } from './watch-object.ts';

type ArgoApplication = {
  /**
   * Syncs to `values`, and prunes only on request. Like Argo CD, it does not wait for the health of the last wave.
   * @throws Error if a hook or an earlier wave fails
   */
  readonly sync: (values: object, options?: { readonly prune: boolean }) => Promise<void>;
  /** Waits until no object is progressing, and returns the degraded objects. Objects that were not pruned count too. */
  readonly settle: () => Promise<readonly string[]>;
};

/** Returns an application whose source is the parent chart of `release`. */
export function openArgoApplication(testbed: Testbed, { release }: HelmRelease): ArgoApplication {
  const tracked = new Map<string, Manifest>();
  return {
    sync: async (values, options) => {
      const steps = planSync(await render(testbed, release, values));
      const tasks = steps.flatMap((step) => step.tasks);
      const desired = new Set(tasks.map(({ object }) => keyOf(object)));
      const surplus = options?.prune ? [...tracked].filter(([key]) => !desired.has(key)) : [];
      for (const step of steps) {
        if (step.phase === 'Sync') {
          for (const [key, object] of surplus.splice(0)) {
            await deleteObjects(testbed, [object]);
            tracked.delete(key);
          }
        }
        for (const { object } of step.tasks.filter(({ isHook }) => !isHook)) {
          tracked.set(keyOf(object), object);
        }
        const degraded = await runStep(testbed, step, step === steps.at(-1));
        if (degraded.length > 0) {
          await deleteObjects(testbed, hooksWith(tasks, 'HookFailed'));
          throw new Error(`the sync failed in ${step.phase}, wave ${step.wave}: ${degraded.join(', ')}`);
        }
      }
      // Helm deletes hooks at the end of their phase, but Argo CD keeps them until the whole sync has succeeded.
      await deleteObjects(testbed, hooksWith(tasks, 'HookSucceeded'));
    },
    settle: () => findDegraded(testbed, [...tracked.values()]),
  };
}

/** Renders without access to the cluster, so the revision is always 1 and `lookup` finds nothing. */
async function render(testbed: Testbed, release: string, values: object): Promise<string> {
  const { kubectl, namespace } = testbed.space;
  const { serverVersion } = JSON.parse(await kubectl.must(['version', '-o=json']));
  const apiVersions = (await kubectl.must(['api-versions'])).trim().split('\n');
  const flags = [
    `--name-template=${release}`,
    `--kube-version=${serverVersion.gitVersion}`,
    `--api-versions=${apiVersions.join(',')}`,
    '--include-crds',
    '--values=-',
  ];
  const helm = createKubectl(await ensureGoTool(HELM), namespace, testbed.signal);
  return helm.must(['template', parentChartOf(testbed), ...flags], {
    input: JSON.stringify(parentValuesOf(testbed, values)),
  });
}

/** Applies one wave with a client-side apply, and returns its degraded objects. */
async function runStep(testbed: Testbed, { tasks }: SyncStep, isLast: boolean): Promise<readonly string[]> {
  const objects = tasks.map(({ object }) => object);
  await deleteObjects(testbed, hooksWith(tasks, 'BeforeHookCreation'));
  await testbed.space.kubectl.must(['apply', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items: objects }),
  });
  return isLast && !tasks.some(({ isHook }) => isHook) ? [] : findDegraded(testbed, objects);
}

async function findDegraded(testbed: Testbed, objects: readonly Manifest[]): Promise<readonly string[]> {
  const degraded: string[] = [];
  for (const object of objects.filter(({ kind }) => KINDS_WITH_HEALTH.includes(kind))) {
    const key = keyOf(object);
    // A missing object does not affect the health of an application.
    if ((await testbed.space.kubectl.must(['get', key, '--ignore-not-found', '-o=name'])) === '') {
      continue;
    }
    const health = await untilObject(testbed, {
      kind: object.kind,
      name: object.metadata.name,
      what: `${key} is no longer progressing`,
      check: (live) => healthOf(live) !== 'Progressing' && healthOf(live),
    });
    if (health === 'Degraded') {
      degraded.push(key);
    }
  }
  return degraded;
}

async function deleteObjects({ space }: Testbed, objects: readonly Manifest[]): Promise<void> {
  if (objects.length > 0) {
    await space.kubectl.must(['delete', ...objects.map(keyOf), '--cascade=foreground', '--ignore-not-found']);
  }
}

function hooksWith(tasks: readonly SyncTask[], policy: DeletePolicy): readonly Manifest[] {
  return tasks.filter(({ deletePolicies }) => deletePolicies.includes(policy)).map(({ object }) => object);
}

function keyOf({ kind, metadata }: Manifest): string {
  return `${kind}/${metadata.name}`;
}
