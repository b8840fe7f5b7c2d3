/** Groups the members that have the same problem, so that `why` states each cause once. */
import { summarizeSymptom } from '../../resources/diagnosis/look-up-problem-advice.ts';
import type { ExplainedProblem } from './explain-cluster-problems.ts';

export type ProblemGroup = {
  /** One sentence that names all affected members. */
  readonly summary: string;
  /** The problem whose message and command represent the group. */
  readonly first: ExplainedProblem;
  readonly problems: readonly ExplainedProblem[];
};

/** Returns the groups in the order of their first problems. */
export function groupProblems(all: readonly ExplainedProblem[]): readonly ProblemGroup[] {
  const groups = Map.groupBy(all, (problem) =>
    problem.member === undefined ? problem : `${problem.diagnosis} ${summarizeSymptom(problem, '')}`,
  );
  return [...groups.values()].flatMap((problems) => {
    const [first] = problems;
    if (first === undefined) {
      return [];
    }
    const members = [...new Set(problems.flatMap(({ member }) => member ?? []))];
    const summary = members.length < 2 ? first.cause : summarizeSymptom(first, joinNames(members));
    return { summary, first, problems };
  });
}

function joinNames(names: readonly string[]): string {
  return `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}
