/** Implements `kubectl etcd move-leader`. */
import type { Command } from 'commander';
import type { DefragCandidate } from '../../model/plan-defrag.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { showProgressIfSlow } from '../../runtime/terminal/slow-progress.ts';
import { findClusterByName } from '../inspect/find-clusters.ts';
import { resolveMemberName } from '../inspect/resolve-member-name.ts';
import { queryVoterStatuses } from '../operations/defragment.ts';
import { openEtcdctl } from '../operations/etcdctl.ts';
import { CtlError } from '../plugin-error.ts';
import { withAccess } from './run-with-kubernetes-connection.ts';

export function runMoveLeader(name: string, member: string | undefined, command: Command): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const text = await showProgressIfSlow(`Transferring leadership in ${name}`, async () => {
      const inspected = await findClusterByName(access, name, signal);
      const requested = member === undefined ? undefined : resolveMemberName(inspected, member);
      const etcdctl = await openEtcdctl(access, inspected, signal);
      const voters = await queryVoterStatuses(etcdctl, inspected, signal);
      const leader = voters.find(({ member: each, status }) => status?.leaderId === each.id);
      const target = successorOf(voters, leader, requested);
      if (leader === undefined || target === undefined) {
        const why =
          leader === undefined
            ? 'the cluster has no leader'
            : `${requested ?? 'every other member'} is not responding or is not a voter`;
        throw new CtlError(
          'CLUSTER_NOT_WHOLE',
          `cannot transfer leadership in ${name}, because ${why}. Run \`kubectl etcd why ${name}\` for details.`,
        );
      }
      if (target === leader) {
        return `${leader.member.name} is already the leader.`;
      }
      await etcdctl.capture(['move-leader', target.member.id], signal, leader.member.clientUrls);
      return `Transferred leadership from ${leader.member.name} to ${target.member.name}.`;
    });
    process.stdout.write(`${text}\n`);
    return EXIT.ok;
  });
}

function successorOf(
  voters: readonly DefragCandidate[],
  leader: DefragCandidate | undefined,
  requested: string | undefined,
): DefragCandidate | undefined {
  const responding = voters.filter(({ status }) => status !== undefined);
  if (requested !== undefined) {
    return responding.find(({ member }) => member.name === requested);
  }
  const appliedOf = ({ status }: DefragCandidate): bigint => status?.raftAppliedIndex ?? 0n;
  return responding
    .filter((voter) => voter !== leader)
    .reduce<DefragCandidate | undefined>(
      (best, each) => (best === undefined || appliedOf(each) > appliedOf(best) ? each : best),
      undefined,
    );
}
