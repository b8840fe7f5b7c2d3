/** With `node --import`, makes a program print its commands, arguments and flags as JSON instead of running. */

import { Command } from 'commander';

function entriesOf(command: Command, path: string): unknown[] {
  return [
    [path, { keys: command.aliases() }],
    ...command.registeredArguments.map(({ required, argChoices }, index) => [
      `${path} argument ${index + 1}`,
      { isRequired: required, enum: argChoices },
    ]),
    ...command.options.map(({ long, short, envVar, mandatory, required, argChoices, defaultValue }) => [
      `${path} ${long}`,
      {
        isRequired: mandatory,
        type: required ? 'value' : 'switch',
        enum: argChoices,
        default: defaultValue ?? null,
        keys: [short ?? [], envVar ?? []].flat(),
      },
    ]),
    ...command.commands.flatMap((each) => entriesOf(each, `${path} ${each.name()}`)),
  ];
}

Command.prototype.parseAsync = async function (this: Command) {
  process.stdout.write(JSON.stringify(entriesOf(this, 'quorate')));
  return this;
};
