import { Command } from 'commander';

export function moveLeaderCommand(): Command {
  return new Command('move-leader')
    .description('transfer leadership to another member, for example before node maintenance')
    .argument('<name>', 'name of the EtcdCluster')
    .argument('[member]', 'new leader, such as demo-2 or 2 (default: the most up-to-date voter)')
    .action(async (name: string, member: string | undefined, _options: object, command: Command) => {
      const { runMoveLeader } = await import('./run-move-leader.ts');
      process.exitCode = await runMoveLeader(name, member, command);
    });
}
