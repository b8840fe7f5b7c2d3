import type { Command } from 'commander';
import { EXIT } from '../../runtime/cli/exit-code.ts';
import { type AddressBlock, addressBlockOf } from '../local/cluster-layout.ts';

/** The addresses that `--network` asks for, if it is there; never returns when they are none. */
export function networkOf(
  { network }: { readonly network?: string },
  command: Command,
): { readonly block?: AddressBlock } {
  if (network === undefined) {
    return {};
  }
  const block = addressBlockOf(network);
  return block === undefined
    ? command.error(
        `--network "${network}" is no network; give the first four groups of IPv6 addresses of your own, such as fd71:7:7:7.`,
        { exitCode: EXIT.usage },
      )
    : { block };
}
