/**
 * All that is known of a cluster, for somebody who cannot look at it. What is taken over is named, and of what users wrote
 * into specs the places are emptied where secrets may stand.
 */

import type { Programs } from '../../resources/diagnosis/patch-command.ts';
import { diagnose } from '../diagnose/diagnosis.ts';
import { explain } from '../diagnose/explanation.ts';
import type { Examination } from '../inspect/examination.ts';
import { clusterReportOf } from './cluster-report.ts';

/** Of a field whose value is left out, so that one sees that it was set. */
const LEFT_OUT = '(left out)';

/** Fields that hold what users type: variables of the environment, arguments, annotations. */
const MAY_BE_SECRET: ReadonlySet<string> = new Set([
  'annotations',
  'args',
  'command',
  'data',
  'stringData',
  'value',
  'httpHeaders',
]);

export function supportBundle(seen: Examination, programs: Programs): object {
  const { cluster, pods, claims, backups, restores, operators, complaints, storageClasses, closingPolicies } =
    seen;
  const { name, namespace, uid, generation, creationTimestamp, deletionTimestamp } = cluster.metadata;
  const metadata = { name, namespace, uid, generation, creationTimestamp, deletionTimestamp };
  return {
    observedAt: new Date(seen.atMs).toISOString(),
    status: clusterReportOf(seen, seen.atMs),
    why: explain(seen, undefined, programs),
    doctor: diagnose(seen, programs),
    cluster: { metadata, spec: withoutSecrets(cluster.spec), status: cluster.status },
    pods,
    claims: claims.map(({ asked: _, ...claim }) => claim),
    backups: backups.map((each) => ({ ...each, spec: withoutSecrets(each.spec) })),
    restores: restores.map((each) => ({ ...each, spec: withoutSecrets(each.spec) })),
    operators,
    storageClasses,
    closingPolicies,
    complaints,
  };
}

/** The same without what may be secret; names of Secrets stay. */
function withoutSecrets(value: unknown): unknown {
  if (Array.isArray(value)) {
    return value.map(withoutSecrets);
  }
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  return Object.fromEntries(
    Object.entries(value).map(([name, each]) => [
      name,
      MAY_BE_SECRET.has(name) ? LEFT_OUT : withoutSecrets(each),
    ]),
  );
}
