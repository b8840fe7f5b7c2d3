/** A group is a set of figures that are measured together and shown in one table. `--only` selects groups. */
import { errorText } from '../../src/runtime/error-text.ts';
import type { Figure } from './figure.ts';
import type { RunContext } from './series.ts';

export type FigureGroup = {
  readonly title: string;
  /** Sentences that are printed below the table. */
  readonly notes: readonly string[];
  readonly figures: readonly Figure[];
  /** The name of the baseline, if it differs from that of the other groups. */
  readonly floorName?: string;
};

type MeasuredGroup = FigureGroup & { readonly group: string; readonly problems: readonly string[] };

/**
 * Measures the groups in `names` in order. If a group throws, it is left out of `groups` and the next group runs.
 * `problems` lists all failures, each prefixed with the name of its group.
 *
 * @throws the abort reason if the context's signal is aborted
 */
export async function runGroups<G extends string>(
  context: Omit<RunContext, 'reportFailure'>,
  names: readonly G[],
  measure: (name: G, context: RunContext) => Promise<FigureGroup>,
): Promise<{ readonly groups: readonly MeasuredGroup[]; readonly problems: readonly string[] }> {
  const groups: MeasuredGroup[] = [];
  const allProblems: string[] = [];
  for (const group of names) {
    const problems: string[] = [];
    const reportFailure = (problem: string): void => void problems.push(problem);
    try {
      groups.push({ group, ...(await measure(group, { ...context, reportFailure })), problems });
    } catch (error) {
      context.signal.throwIfAborted();
      problems.push(`failed to measure the group: ${errorText(error)}`);
    }
    allProblems.push(...problems.map((problem) => `${group}: ${problem}`));
  }
  return { groups, problems: allProblems };
}
