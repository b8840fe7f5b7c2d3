import * as v from 'valibot';
import { runLinter } from '../run-command.ts';
import type { KubeScoreException } from './kube-score-exceptions.ts';
import { type ManifestSource, streamOf } from './manifest-source.ts';

/** kube-score's grades: 1 is critical, 5 is a warning, 7 is almost OK, and 10 is OK. */
const PASSING_GRADE = 7;

export type Finding = {
  readonly check: string;
  /** Such as `StatefulSet/etcd (agent) CPU limit is not set`. */
  readonly text: string;
};

const reportSchema = v.nullable(
  v.array(
    v.object({
      object_name: v.string(),
      checks: v.array(
        v.object({
          check: v.object({ id: v.string() }),
          grade: v.number(),
          skipped: v.boolean(),
          comments: v.nullable(v.array(v.object({ path: v.string(), summary: v.string() }))),
        }),
      ),
    }),
  ),
);

/** Runs kube-score on the objects of `source`, and returns its findings. */
export function kubeScore(
  program: string,
  source: ManifestSource,
  kubernetesVersion: string,
): readonly Finding[] {
  const minor = kubernetesVersion.split('.').slice(0, 2).join('.');
  const args = ['score', '--kubernetes-version', minor, '--output-format', 'json', '-'];
  return findingsIn(runLinter(program, args, streamOf(source)));
}

/** Returns the findings in a kube-score report (JSON format, version 2). */
export function findingsIn(report: string): readonly Finding[] {
  const objects = v.parse(v.pipe(v.string(), v.parseJson(), reportSchema), report) ?? [];
  return objects.flatMap(({ object_name, checks }) =>
    checks
      .filter(({ grade, skipped }) => !skipped && grade < PASSING_GRADE)
      .flatMap(({ check, comments }) =>
        (comments ?? []).map(({ path, summary }) => ({
          check: check.id,
          text: `${titleOf(object_name)}${path === '' ? '' : ` (${path})`} ${summary}`,
        })),
      ),
  );
}

/** Returns the findings that no exception matches, and adds the exceptions that matched to `used`. */
export function applyKubeScoreExceptions(
  findings: readonly Finding[],
  exceptions: readonly KubeScoreException[],
  used: Set<KubeScoreException>,
): readonly Finding[] {
  return findings.filter(({ check, text }) => {
    const exception = exceptions.find((each) => each.check === check && each.finding.test(text));
    if (exception !== undefined) {
      used.add(exception);
    }
    return exception === undefined;
  });
}

/**
 * Returns `Kind/name`. kube-score writes `Kind/group/version/namespace/name`, or `Kind/version/…` for the core group.
 */
function titleOf(name: string): string {
  const parts = name.split('/');
  return `${parts[0]}/${parts.at(-1)}`;
}
