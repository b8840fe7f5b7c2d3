import { makeLastBackup } from '../../backup/make-last-backup.ts';
import { formationOf } from '../members/formation.ts';
import type { ReconcileStep } from './reconcile-step.ts';
import { CONTINUE } from './step.ts';

const AWAITED_MS = 2_000;

/** Data that a new minor has written cannot go back, so a cluster that has a schedule of backups gets one more first. */
export const backUpBeforeUpgrade: ReconcileStep = {
  name: 'backup-before-upgrade',
  run: async (context, signal) => {
    const { observed, plan, announce } = context;
    const { statefulSet, namespace, name, nowMs, cluster } = observed;
    const from = statefulSet?.templateVersion;
    const to = plan.version.version;
    const isStep = from !== undefined && to.minor > from.minor && statefulSet?.replicas !== 0;
    if (!isStep || formationOf(observed) !== 'Formed') {
      return CONTINUE;
    }
    const occasion = `before-3-${to.minor}-g${cluster.metadata.generation ?? 1}`;
    const wish = { namespace, cluster: name, occasion, like: undefined, nowMs };
    const backup = await makeLastBackup(context, wish, signal);
    if (backup?.kind === 'under-way') {
      const message = `Going to 3.${to.minor} once a backup of ${name} is complete.`;
      const awaited = { reason: 'BackingUp' as const, message };
      return { kind: 'wait', why: 'a backup is made before the upgrade', afterMs: AWAITED_MS, awaited };
    }
    if (backup?.kind === 'given-up') {
      announce('WithoutBackup', `Going to 3.${to.minor} without a backup: ${backup.why}`);
    }
    return CONTINUE;
  },
};
