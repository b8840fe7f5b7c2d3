import { isStarted } from '../../../src/model/member.ts';
import type { Scenario } from './cluster-fixture.ts';
import { confirmedList } from './wait-until-healthy.ts';

/** Polls the member list until `signal` aborts. Returns how often the list had a voter that had not started. */
export async function watchForUnstartedVoters(scenario: Scenario, signal: AbortSignal): Promise<number> {
  let seen = 0;
  while (!signal.aborted) {
    const members = await confirmedList(scenario, 0);
    seen += members.filter((member) => !member.isLearner && !isStarted(member)).length;
    await scenario.journal.next(50, signal);
  }
  return seen;
}

export function isNewVoter(
  scenario: Scenario,
  ordinal: number,
  before: ReadonlyMap<string, string>,
): boolean {
  const status = scenario.journal.statuses.get(ordinal);
  return (
    status?.decision.stage === 'serving' &&
    status.etcd.memberId !== null &&
    status.etcd.memberId !== before.get(status.name)
  );
}
