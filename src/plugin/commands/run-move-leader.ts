/** What `move-leader` does once its command line is read. */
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
    const text = await noteIfSlow(`Handing over the leadership of ${name}`, async () => {
      const seen = await findNamed(access, name, signal);
      const wanted = member === undefined ? undefined : memberNamed(seen, member);
      const etcdctl = await openEtcdctl(access, seen, signal);
      const voters = await askVoters(etcdctl, seen, signal);
      const leader = voters.find(({ member: each, status }) => status?.leaderId === each.id);
      const target = successorOf(voters, leader, wanted);
      if (leader === undefined || target === undefined) {
        const why = leader === undefined ? 'it has no leader now' : 'no other voter answers';
        throw new CtlError(
          'CLUSTER_NOT_WHOLE',
          `nobody can take over in ${name}, since ${why}: see \`kubectl etcd why ${name}\`.`,
        );
      }
      if (target === leader) {
        return `${leader.member.name} leads already.`;
      }
      await etcdctl.ask(['move-leader', target.member.id], signal, leader.member.clientUrls);
      return `${target.member.name} leads, after ${leader.member.name}.`;
    });
    process.stdout.write(`${text}\n`);
    return EXIT.ok;
  });
}

function successorOf(
  voters: readonly AskedVoter[],
  leader: AskedVoter | undefined,
  wanted: string | undefined,
): AskedVoter | undefined {
  const able = voters.filter(({ status }) => status !== undefined);
  if (wanted !== undefined) {
    return able.find(({ member }) => member.name === wanted);
  }
  const appliedOf = ({ status }: AskedVoter): bigint => status?.raftAppliedIndex ?? 0n;
  return able
    .filter((voter) => voter !== leader)
    .reduce<AskedVoter | undefined>(
      (best, each) => (best === undefined || appliedOf(each) > appliedOf(best) ? each : best),
      undefined,
    );
}
