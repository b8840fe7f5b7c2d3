import { Command } from 'commander';

export function moveLeaderCommand(): Command {
  return new Command('move-leader')
    .description('have another member lead, such as before its node is worked on')
    .argument('<name>', 'an EtcdCluster')
    .argument('[member]', 'who shall lead, such as demo-2 or 2; the voter with the newest log unless given')
    .action(async (name: string, member: string | undefined, _options: object, command: Command) => {
      const { runMoveLeader } = await import('./run-move-leader.ts');
      process.exitCode = await runMoveLeader(name, member, command);
    });
}
