import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { operatorCommand } from '../../src/operator/command.ts';
import { ARCHIVE_PORT } from '../../src/resources/backup/backup-job-config.ts';
import { ARGO_CD_NO_PRUNE_ANNOTATIONS } from '../../src/resources/claim-template.ts';
import { PORTS } from '../../src/resources/ports.ts';
import { RESTORE_PORT } from '../../src/resources/restore/restore-job-config.ts';
import { namesUnder, rowsUnder } from './reference-tables.ts';
import { readSources, readText } from './source-files.ts';

const PAGE = readText('docs/reference/configuration.md');
const SOURCES = readSources('src');

/** Returns the distinct values of the pattern's first group in the texts, sorted. */
function matchesIn(texts: readonly string[], pattern: RegExp): readonly string[] {
  const found = texts.flatMap((text) => [...text.matchAll(pattern)].map(([, value = '']) => value));
  return [...new Set(found)].toSorted();
}

/** Returns the keys in quorate's API group that are assigned to constants whose names end with `suffix`. */
function keysOfConstants(suffix: 'ANNOTATION' | 'LABEL' | 'FINALIZER'): readonly string[] {
  return matchesIn(
    SOURCES.map(({ code }) => code),
    new RegExp(String.raw`const \w*${suffix} =\s+'(etcd\.etcd\.io/[^']+)'`, 'g'),
  );
}

describe('docs/reference/configuration.md', () => {
  it('lists exactly the flags of the operator, with their environment variables', () => {
    assert.deepEqual(
      rowsUnder(PAGE, '## Operator flags').map(([flag, variable]) => [flag, variable]),
      operatorCommand().options.map(({ long, envVar }) => [
        long,
        envVar === undefined ? '' : `\`${envVar}\``,
      ]),
    );
  });

  it('lists exactly the environment variables of the agent', () => {
    const texts = ['src/agent/config.ts', 'src/agent/tls/tls-settings.ts'].map(readText);
    assert.deepEqual(
      namesUnder(PAGE, '## Agent environment variables'),
      matchesIn(texts, /\b(QUORATE_[A-Z0-9_]+)/g),
    );
  });

  it('lists exactly the annotations', () => {
    assert.deepEqual(
      namesUnder(PAGE, '## Annotations'),
      [...keysOfConstants('ANNOTATION'), ...Object.keys(ARGO_CD_NO_PRUNE_ANNOTATIONS)].toSorted(),
    );
  });

  it('lists exactly the labels in the API group', () => {
    assert.deepEqual(
      namesUnder(PAGE, '## Labels').filter((name) => name.startsWith('etcd.etcd.io/')),
      keysOfConstants('LABEL'),
    );
  });

  it('lists exactly the finalizers', () => {
    assert.deepEqual(namesUnder(PAGE, '## Finalizers'), keysOfConstants('FINALIZER'));
  });

  it('lists every port of the members and the Jobs', () => {
    const ports = [...Object.values(PORTS), RESTORE_PORT, ARCHIVE_PORT];
    assert.deepEqual(
      ports.filter((port) => !PAGE.includes(`\n| ${port} |`)),
      [],
    );
  });
});
