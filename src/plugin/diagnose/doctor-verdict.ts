/** The input and the result of one check of `kubectl etcd doctor`. */

import type { CommandPrefixes } from '../../resources/diagnosis/patch-command.ts';
import type { Examination } from '../inspect/observed-cluster-state.ts';
import { findClusterProblems } from './find-problems.ts';
import { isStatusConfirmed } from './stale-status.ts';

export type DoctorVerdict = {
  readonly verdict: 'good' | 'warning' | 'bad' | 'unknown';
  /** A sentence or a clause. */
  readonly message: string;
  /** The command that fixes or investigates the problem; null if the verdict is `good`. */
  readonly remedy: string | null;
};

export type DoctorFacts = Examination & { readonly programs: CommandPrefixes };

export function good(message: string): DoctorVerdict {
  return { verdict: 'good', message, remedy: null };
}

export function unreadable({ programs }: DoctorFacts, resource: string): DoctorVerdict {
  return {
    verdict: 'unknown',
    message: `not checked, because ${resource} cannot be listed`,
    remedy: `${programs.kubectl} get ${resource}`,
  };
}

/** Each function returns the verdict for a check that lacks this input, or undefined if the input is available. */
export const MISSING_INPUT = {
  pods: (facts) => (facts.pods === undefined ? unreadable(facts, 'pods') : undefined),
  backups: (facts) =>
    facts.unseen.some((text) => text.startsWith('etcdbackups:'))
      ? unreadable(facts, 'etcdbackups')
      : undefined,
  operator: (facts) =>
    isStatusConfirmed(facts)
      ? undefined
      : notChecked(facts, 'neither the operator nor a member can be queried'),
  status: (facts) =>
    findClusterProblems(facts).some(({ reason }) => reason === 'OperatorSilent')
      ? notChecked(facts, 'the status is stale')
      : undefined,
  reports: (facts) =>
    facts.cluster.status?.members?.some(({ version, dbSizeBytes }) => (version ?? dbSizeBytes) !== undefined)
      ? undefined
      : notChecked(facts, 'no etcd has reported its state'),
  logs: (facts) => {
    const { pods = [], unreadLogs = [] } = facts;
    return pods.length > 0 && unreadLogs.length === 0
      ? undefined
      : notChecked(facts, `there is no readable etcd log of ${unreadLogs.join(', ') || 'any member'}`);
  },
} as const satisfies Record<string, (facts: DoctorFacts) => DoctorVerdict | undefined>;

function notChecked({ cluster, programs }: DoctorFacts, why: string): DoctorVerdict {
  return {
    verdict: 'unknown',
    message: `not checked, because ${why}`,
    remedy: `${programs.program} why ${cluster.metadata.name}`,
  };
}
