/** Replaces this process with the agent, in the network namespace of its Pod and with all addresses of the Pod. */
import { addressBlockOf, podAddressOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { AGENT_ENTRY } from '../../support/run-program.ts';

const { POD_NETWORK, POD_BLOCKS = '', QUORATE_POD_NAME = '' } = process.env;
const ordinal = Number(QUORATE_POD_NAME.at(-1));
const addresses = POD_BLOCKS.split(',').map((text) => {
  const block = addressBlockOf(text);
  return block === undefined ? '' : podAddressOf(block, ordinal);
});
const inNetwork = ['nsenter', `--net=/run/netns/${POD_NETWORK}-${ordinal}`];
const agent = [process.execPath, ...process.execArgv, AGENT_ENTRY, ...process.argv.slice(2)];
process.execve?.('/usr/bin/nsenter', [...inNetwork, ...agent], {
  ...process.env,
  QUORATE_POD_IP: addresses.join(),
});
