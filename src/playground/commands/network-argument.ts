import type { Command } from 'commander';
import type { AddressBlock } from '../local/cluster-paths-and-addresses.ts';
import { addressBlockOf } from '../local/cluster-paths-and-addresses.ts';

/** Returns the address block in `--network`, if the option is set. Exits with a usage error if the value is invalid. */
export function parseNetworkArgument(
  { network }: { readonly network?: string },
  command: Command,
): { readonly block?: AddressBlock } {
  if (network === undefined) {
    return {};
  }
  const block = addressBlockOf(network);
  return block === undefined
    ? command.error(
        `--network "${network}" is not a valid prefix; specify the first four groups of a unique local IPv6 address, such as fd71:7:7:7.`,
      )
    : { block };
}
