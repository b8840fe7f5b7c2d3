/** Stops, starts and partitions nodes with the command in QUORATE_E2E_NODECTL. */
import assert from 'node:assert/strict';
import { spawnSync } from 'node:child_process';
import type { E2eRunInfo } from '../../../scripts/e2e/run-info.ts';
import type { Testbed } from './testbed.ts';

export type NodeAction = 'stop' | 'start' | 'cut' | 'heal';

/** A node boots within a minute. */
const ACTION_MS_MAX = 180_000;

/**
 * Applies `action` to a node. In the command, `{node}` is the node name, `{number}` is the digits at its end, and
 * `{action}` is the action. If the command has no placeholder, the name and the action are appended.
 * @throws Error if the command fails
 */
export function actOnNode({ nodectl = [] }: E2eRunInfo, node: string, action: NodeAction): void {
  const [program = '', ...args] = nodeCommand(nodectl, node, action);
  const { status, stderr, error } = spawnSync(program, args, { encoding: 'utf8', timeout: ACTION_MS_MAX });
  if (status !== 0) {
    throw new Error(
      `${[program, ...args].join(' ')} exited with code ${status}: ${error?.message ?? stderr}`,
    );
  }
}

/** Returns the command line for one action. */
export function nodeCommand(
  template: readonly string[],
  node: string,
  action: NodeAction,
): readonly string[] {
  const number = /[0-9]+$/.exec(node)?.[0] ?? '';
  const filled = template.map((word) =>
    word.replaceAll('{node}', node).replaceAll('{number}', number).replaceAll('{action}', action),
  );
  return filled.join() === template.join() ? [...filled, node, action] : filled;
}

/** Returns a node without the operator, and the other nodes. All nodes are usable again after `await using`. */
export async function chooseVictim({ kubectl, facts }: Testbed) {
  const nodes = (await kubectl.must(['get', 'nodes', '--output=jsonpath={.items[*].metadata.name}'])).split(
    ' ',
  );
  const used = await kubectl.must([
    'get',
    'pods',
    `--namespace=${facts.deployment?.namespace}`,
    '--output=jsonpath={..nodeName}',
  ]);
  const name = nodes.findLast((node) => !used.includes(node)) ?? assert.fail();
  return {
    name,
    others: nodes.filter((node) => node !== name),
    [Symbol.asyncDispose]: async () => {
      actOnNode(facts, name, 'start');
      await kubectl.must(['uncordon', ...nodes]);
      await kubectl.run(['taint', 'nodes', '--all', 'dedicated-']);
      await kubectl.must(['wait', `node/${name}`, '--for=condition=Ready', '--timeout=50s']);
    },
  };
}
