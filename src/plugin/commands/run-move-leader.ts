/** Implements `kubectl etcd move-leader`. */
import type { Command } from 'commander';
import type { AskedVoter } from '../../model/plan-defrag.ts';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { noteIfSlow } from '../../runtime/terminal/slow-note.ts';
import { askVoters } from '../act/defragment.ts';
import { openEtcdctl } from '../act/etcdctl.ts';
import { CtlError } from '../ctl-error.ts';
import { findNamed } from '../inspect/find-clusters.ts';
import { memberNamed } from '../inspect/member-named.ts';
import { withAccess } from './with-access.ts';

export function runMoveLeader(name: string, member: string | undefined, command: Command): Promise<number> {
  return withAccess(command, async (access, signal) => {
    const text = await noteIfSlow(`Transferring leadership in ${name}`, async () => {
      const inspected = await findNamed(access, name, signal);
      const requested = member === undefined ? undefined : memberNamed(inspected, member);
      const etcdctl = await openEtcdctl(access, inspected, signal);
      const voters = await askVoters(etcdctl, inspected, signal);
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
  voters: readonly AskedVoter[],
  leader: AskedVoter | undefined,
  requested: string | undefined,
): AskedVoter | undefined {
  const responding = voters.filter(({ status }) => status !== undefined);
  if (requested !== undefined) {
    return responding.find(({ member }) => member.name === requested);
  }
  const appliedOf = ({ status }: AskedVoter): bigint => status?.raftAppliedIndex ?? 0n;
  return responding
    .filter((voter) => voter !== leader)
    .reduce<AskedVoter | undefined>(
      (best, each) => (best === undefined || appliedOf(each) > appliedOf(best) ? each : best),
      undefined,
    );
}
