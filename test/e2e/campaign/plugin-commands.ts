/** Runs the commands of the plugin that change a cluster, in the background of a campaign. */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import type { Command } from '../../campaign/draw-campaign.ts';
import { Finding, type Member } from '../../campaign/target.ts';
import { PLUGIN } from '../support/terminal.ts';
import type { CampaignClients } from './campaign-clients.ts';

const KEYS = 20;
/** The platform or another operation has made the command impossible, and the command has said so. */
const REFUSALS = /restored or re-created|being created or restored|API server|no operator has started/;

type Deps = {
  readonly namespace: string;
  readonly cluster: string;
  readonly clients: CampaignClients;
  readonly log: (line: string) => void;
  readonly signal: AbortSignal;
};

export class PluginCommands {
  readonly #deps: Deps;
  #undoing: Promise<Finding | undefined> | undefined;
  #count = 0;

  constructor(deps: Deps) {
    this.#deps = deps;
  }

  /** `backUp` takes a backup, and returns the flags that select it, or undefined if it has failed. */
  async start(
    command: Command,
    members: readonly Member[],
    backUp: (name: string) => Promise<readonly string[] | undefined>,
  ): Promise<boolean> {
    if (command.kind === 'replace') {
      // The monitor checks that the deletion keeps the quorum, and the round ends only when the replacement serves.
      const member = members[command.member % members.length]?.pod.metadata.name ?? 'none';
      return (
        await this.#run(
          ['replace', this.#deps.cluster, member, '--yes'],
          /Waiting for the old Pod|^\S+-\d: /m,
        )
      ).isCut;
    }
    if (this.#undoing !== undefined) {
      return false;
    }

    const prefix = `undo-${this.#count++}/`;
    const clusterId = await this.#deps.clients.putKeys(prefix, KEYS).catch(() => undefined);
    this.#undoing = clusterId === undefined ? undefined : this.#undo(prefix, clusterId, backUp);
    return clusterId !== undefined;
  }

  /** @throws Finding */
  async verify(): Promise<void> {
    const finding = await this.#undoing;
    this.#undoing = undefined;
    if (finding !== undefined) {
      throw finding;
    }
  }

  async #undo(
    prefix: string,
    clusterId: string,
    backUp: Parameters<PluginCommands['start']>[2],
  ): Promise<Finding | undefined> {
    const { clients } = this.#deps;
    const flags = await backUp(`keys-${this.#count}`).catch(() => undefined);
    const deletedIn = flags && (await clients.deleteKeys(prefix).catch(() => undefined));
    if (flags === undefined || deletedIn !== clusterId) {
      return undefined;
    }

    const { code, output } = await this.#run([
      'restore',
      this.#deps.cluster,
      `--prefix=${prefix}`,
      '--yes',
      ...flags,
    ]);
    const found = await clients.readAll(prefix).catch(() => undefined);
    const isRight =
      code === 0 ? found?.clusterId !== clusterId || found.keys.size === KEYS : REFUSALS.test(output);
    return isRight
      ? undefined
      : new Finding('restoreSucceeds', `${found?.keys.size} of ${KEYS} keys are back: ${output}`);
  }

  /** Interrupts the command when its output matches `enough`. */
  async #run(args: readonly string[], enough?: RegExp) {
    const { namespace, log, signal } = this.#deps;
    const child = spawn(process.execPath, [PLUGIN, '-n', namespace, ...args], { signal });
    let [output, isCut] = ['', false];
    for (const stream of [child.stdout, child.stderr]) {
      stream.on('data', (chunk) => {
        output += chunk;
        isCut ||= enough?.test(output) === true && child.kill('SIGINT');
      });
    }
    const [code] = await once(child, 'close').catch(() => []);
    log(`${args.join(' ')}: ${output.replaceAll(/\s+/g, ' ').slice(-400)}`);
    return { code, output, isCut };
  }
}
