import { createEtcd3MemberApi } from '../../../src/adapters/etcd/etcd3-member-api.ts';
import type { EtcdId, Member } from '../../../src/model/member.ts';
import { isStarted } from '../../../src/model/member.ts';
import { memberNameOf } from '../../../src/model/member-names-and-urls.ts';
import type { Scenario } from './cluster-fixture.ts';
import { WAIT_TIMEOUT_MS } from './journal.ts';

/** The longest time before a failed check is repeated if nothing happens. */
const CHECK_AGAIN_MS = 200;

/**
 * Waits until the cluster is healthy at size `n`: exactly the Pods 0 to n-1 exist, each agent reports that it serves,
 * and each etcd confirms with a linearizable read that these are the voters and that there are no learners.
 */
export async function waitUntilHealthy(
  scenario: Scenario,
  n: number,
  timeoutMs: number = WAIT_TIMEOUT_MS,
): Promise<readonly Member[]> {
  const { journal, t } = scenario;
  const deadlineMs = performance.now() + timeoutMs;
  for (;;) {
    const leftMs = Math.max(1, deadlineMs - performance.now());
    await journal.until(`exactly ${n} agents serve`, () => allServe(scenario, n), leftMs);
    const lists = await Promise.all(scenario.pods().map((ordinal) => confirmedList(scenario, ordinal)));
    const [first] = lists;
    if (
      first !== undefined &&
      lists.length === n &&
      lists.every((list) => hasExactlyVoters(scenario, list, n))
    ) {
      return first;
    }
    if (performance.now() >= deadlineMs) {
      throw new Error(
        `the cluster was not healthy at size ${n} within ${timeoutMs / 1000} s: ${JSON.stringify(lists)}\n${journal.describe()}`,
      );
    }
    await journal.next(CHECK_AGAIN_MS, t.signal);
  }
}

/** Returns the ID of each member by name. */
export function idsByName(members: readonly Member[]): ReadonlyMap<string, EtcdId> {
  return new Map(members.map((member) => [member.name, member.id]));
}

/** Returns the linearizable member list from `ordinal`, or an empty list if the request fails. */
export async function confirmedList(scenario: Scenario, ordinal: number): Promise<readonly Member[]> {
  const api = createEtcd3MemberApi(scenario.clients);
  const answer = await api.listMembers(scenario.clientUrl(ordinal), true, scenario.t.signal);
  if (answer.kind === 'unknown') {
    return [];
  }
  scenario.journal.clusterIds.add(answer.value.clusterId);
  return answer.value.members;
}

function allServe(scenario: Scenario, n: number): boolean {
  const pods = scenario.pods();
  return (
    pods.length === n &&
    pods.every((ordinal, index) => {
      const status = scenario.journal.statuses.get(ordinal);
      return (
        ordinal === index &&
        status?.decision.stage === 'serving' &&
        status.etcd.state === 'running' &&
        !status.etcd.isLearner
      );
    })
  );
}

function hasExactlyVoters(scenario: Scenario, members: readonly Member[], n: number): boolean {
  const { names } = scenario.local().template;
  const desired = Array.from({ length: n }, (_, ordinal) => memberNameOf(names, ordinal));
  return (
    members.length === n &&
    members.every((member) => isStarted(member) && !member.isLearner) &&
    desired.every((name) => members.some((member) => member.name === name))
  );
}
