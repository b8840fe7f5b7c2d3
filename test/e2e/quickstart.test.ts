/**
 * Runs the commands of docs/quickstart.md as written, and checks their results.
 *
 * The section "Before you begin" is skipped. It creates a kind cluster and installs the operator and the plugin, and
 * the suite provides all three. Only fenced blocks are run, so the inline `kind delete cluster` is skipped too.
 */
import assert from 'node:assert/strict';
import { execFileSync } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { e2eTest } from './support/e2e-test.ts';
import { assertInvariants } from './support/oracle.ts';
import { openTerminal } from './support/terminal.ts';
import { clusterOf, type TestCluster } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';

const QUICKSTART = join(import.meta.dirname, '..', '..', 'docs', 'quickstart.md');
const SKIPPED_SECTION = 'Before you begin';

/** A `sh` block, and the `text` block directly after it, if there is one. */
const STEP = /^```sh\n(.*?)^```\n(?:\n```text\n(.*?)^```\n)?/gms;

type Step = {
  readonly commands: string;
  /** The lines of output that the page shows. */
  readonly expected: readonly string[];
};

type Section = { readonly heading: string; readonly steps: readonly Step[] };

e2eTest(
  'the quickstart works as written: a key survives the loss of a member and its volume',
  { minutes: 10 },
  async (ground) => {
    const sections = parseSections(readFileSync(QUICKSTART, 'utf8'));
    const runSteps = createStepRunner(ground);
    const runSection = (heading: string): Promise<readonly string[]> => {
      const section = sections.shift();
      assert.ok(section?.heading === heading, `expected the section "${heading}", not "${section?.heading}"`);
      return runSteps(section.steps);
    };
    const { view } = ground.space;
    const cluster = clusterOf(ground, ground.space, 'demo');

    const status = await runSection('Create a cluster');
    assert.match(status.join('\n'), /Running · 3 of 3 serving/);
    await cluster.untilSettled({ size: 3 });

    assert.ok((await runSection('Write and read a key')).includes('hello'));

    const [oldIds, oldClaim] = [statusMemberIds(cluster), view.claims().get('data-demo-1')];
    assert.deepEqual(listedMemberIds(await runSection('Kill a member')), oldIds);

    const healed = await runSection('Watch the cluster heal');
    assert.ok(healed.includes('hello'), 'the key is intact');
    await assertInvariants(cluster, {
      size: 3,
      warnings: [{ about: 'EtcdCluster/demo', reason: 'MemberGivesUp', message: /LostIdentity/ }],
    });
    const newIds = listedMemberIds(healed);
    assert.deepEqual(newIds, statusMemberIds(cluster));
    const replaced = [...newIds.keys()].filter((name) => newIds.get(name) !== oldIds.get(name));
    assert.deepEqual(replaced, ['demo-1'], 'the members with a new ID');
    assert.notEqual(view.claims().get('data-demo-1'), oldClaim, 'demo-1 has a new PVC');

    await runSection('Clean up');
    await view.until(
      'the cluster, its Pods and its PVCs are deleted',
      () => view.clusters().length === 0 && view.pods('demo').length === 0 && view.claims().size === 0,
    );
    assert.deepEqual(sections, [], 'sections with commands that this test does not run');
  },
);

/** Returns the sections that have commands, in order, except for the skipped section. */
function parseSections(page: string): Section[] {
  return page
    .split(/^## /m)
    .map((text) => ({
      heading: text.slice(0, text.indexOf('\n')),
      steps: [...text.matchAll(STEP)].map(([, commands = '', output = '']) => ({
        commands,
        expected: splitLines(output),
      })),
    }))
    .filter(({ heading, steps }) => heading !== SKIPPED_SECTION && steps.length > 0);
}

/** Returns a function that runs each step in a shell, checks the documented output, and returns all lines of output. */
function createStepRunner(ground: Testbed): (steps: readonly Step[]) => Promise<readonly string[]> {
  // The terminal puts its own `kubectl` wrapper first on the PATH, so the wrapper needs the full path of the real binary.
  const lookup = ['-c', 'command -v "$1"', 'sh', ground.facts.kubectl];
  const kubectl = execFileSync('/bin/sh', lookup, { encoding: 'utf8' }).trim();
  const terminal = openTerminal({ ...ground, facts: { ...ground.facts, kubectl } }, ground.folder);
  const preamble = shellPreamble(ground.space.namespace);
  return async (steps) => {
    const output: string[] = [];
    for (const { commands, expected } of steps) {
      const lines = splitLines(await terminal.type(preamble + commands));
      // Other lines are allowed, such as progress messages and warnings.
      const documented = lines.filter((line) => expected.includes(line));
      assert.deepEqual(documented, expected, `${commands}printed:\n${lines.join('\n')}`);
      output.push(...lines);
    }
    return output;
  };
}

/** Returns shell code that exits at the first failed command, and makes `namespace` the default for kubectl. */
function shellPreamble(namespace: string): string {
  return `set -e
exec </dev/null
kubectl() {
  if [ "$1" = etcd ]; then
    shift
    command kubectl etcd --namespace=${namespace} "$@"
  else
    command kubectl --namespace=${namespace} "$@"
  fi
}
`;
}

/** Returns the non-empty lines of terminal output, without colors. A carriage return also ends a line. */
function splitLines(text: string): readonly string[] {
  return stripVTControlCharacters(text)
    .split(/[\r\n]/)
    .filter((line) => line !== '');
}

/** Returns the ID of each member in the output of `etcdctl member list`, which omits leading zeros. */
function listedMemberIds(lines: readonly string[]): ReadonlyMap<string, bigint> {
  const rows = lines.join('\n').matchAll(/^([0-9a-f]+), started, ([^,]+),/gm);
  return new Map([...rows].map(([, id, name = '']) => [name, BigInt(`0x${id}`)]));
}

function statusMemberIds(cluster: TestCluster): ReadonlyMap<string, bigint> {
  return new Map((cluster.status().members ?? []).map(({ name, id }) => [name, BigInt(`0x${id}`)]));
}
