import assert from 'node:assert/strict';
import { globSync } from 'node:fs';
import { basename, join } from 'node:path';
import { describe, it } from 'node:test';
import { ALERTS } from '../../scripts/monitoring/alerts.ts';
import { readText } from './source-files.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const HEADINGS = ['Impact', 'Diagnosis', 'Action', 'Resolution'];
/** The plugin command, a sentence that starts with "Without the", and one plain kubectl command. */
const DIAGNOSIS_START =
  /^\n\n {4}kubectl etcd why NAME -n NAMESPACE\n\nWithout the [^\n]+:\n\n {4}kubectl (?!etcd\b)[^\n]+\n\n(?! {4})/;
const WHY = 'kubectl etcd why {{ $labels.cluster }} -n {{ $labels.namespace }}';
/** The site of a rehearsal has no cluster that `kubectl etcd why` could explain. */
const REHEARSAL_ALERT = 'EtcdRehearsalFailing';
/** Alerts that cannot suggest `kubectl etcd why`. */
const ALERTS_WITHOUT_CLUSTER: ReadonlySet<string> = new Set([
  'EtcdOperatorSilent',
  'EtcdOperatorUpgradeStopped',
  REHEARSAL_ALERT,
]);

/** Returns the text of each section of a runbook, keyed by its heading. */
function parseSections(runbook: string): ReadonlyMap<string, string> {
  const [, ...sections] = runbook.split(/^## /m);
  return new Map(
    sections.map((section) => [section.split('\n')[0] ?? '', section.slice(section.indexOf('\n'))]),
  );
}

it('each alert has a runbook, and each runbook has an alert', () => {
  const runbooks = globSync('docs/runbooks/*.md', { cwd: ROOT }).map((path) => basename(path, '.md'));
  assert.deepEqual(runbooks.toSorted(), ALERTS.map(({ name }) => name).toSorted());
});

for (const { name, description } of ALERTS) {
  describe(name, () => {
    it('has a runbook with the sections Impact, Diagnosis, Action and Resolution', () => {
      const runbook = readText(`docs/runbooks/${name}.md`);
      const sections = parseSections(runbook);
      assert.ok(runbook.startsWith(`# ${name}\n`));
      assert.deepEqual([...sections.keys()], HEADINGS);
      assert.ok([...sections.values()].every((text) => text.trim() !== ''));
    });

    it('has a diagnosis that starts with `kubectl etcd why`, followed by a plain kubectl command', () => {
      const sections = parseSections(readText(`docs/runbooks/${name}.md`));
      assert.match(
        sections.get('Diagnosis') ?? '',
        name === REHEARSAL_ALERT ? /^\n\n {4}kubectl describe / : DIAGNOSIS_START,
      );
    });

    it('has a description that says what happened, and then which command to run', () => {
      const [, problem = '', command = ''] = /^([^`]+\.) Run `([^`]+)`/.exec(description) ?? [];
      if (ALERTS_WITHOUT_CLUSTER.has(name)) {
        assert.match(command, /^kubectl /);
      } else {
        assert.match(problem, /\{\{ \$labels\.namespace \}\}\/\{\{ \$labels\.(cluster|member) \}\}/);
        assert.equal(command, WHY);
      }
    });
  });
}
