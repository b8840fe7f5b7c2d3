import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { BACKUP_REASONS } from '../../src/api/backup-reasons.ts';
import { CONDITION_REASONS } from '../../src/api/condition-reasons.ts';
import { RESTORE_REASONS } from '../../src/model/restore/restore-condition-reasons.ts';
import { EVENT_REASONS } from '../../src/operator/cluster/status/events/event-reasons.ts';
import { assertMeaningAndAction, namesUnder, type Row, rowsUnder } from './reference-tables.ts';
import { readText } from './source-files.ts';

const PAGE = readText('docs/reference/status.md');

const REASONS_BY_HEADING = {
  'Cluster reasons': CONDITION_REASONS,
  'Backup reasons': BACKUP_REASONS,
  'Restore reasons': RESTORE_REASONS,
};

/** Returns the sorted members of a string union in the API types. */
function unionOf(file: string, type: string): readonly string[] {
  const [, union = ''] =
    new RegExp(`export type ${type} =([^;]+);`).exec(readText(`src/api/types/${file}`)) ?? [];
  return [...union.matchAll(/'(\w+)'/g)].map(([, name = '']) => name).toSorted();
}

describe('docs/reference/status.md', () => {
  for (const [heading, reasons] of Object.entries(REASONS_BY_HEADING)) {
    it(`lists exactly the ${heading.toLowerCase()}, each with a meaning and an action`, () => {
      assert.deepEqual(namesUnder(PAGE, `### ${heading}`), reasons.toSorted());
      assertMeaningAndAction(rowsUnder(PAGE, `### ${heading}`));
    });
  }

  it('lists exactly the Events of a cluster, with the type from the source, a meaning and an action', () => {
    const rows = rowsUnder(PAGE, '### Cluster Events');
    assert.deepEqual(
      rows.map(([reason, type]) => [reason, type]).toSorted(),
      Object.entries(EVENT_REASONS).toSorted(),
    );
    assertMeaningAndAction(rows.map(([reason, _type, ...cells]): Row => [reason, ...cells]));
  });

  it('lists exactly the phases of each kind', () => {
    assert.deepEqual(namesUnder(PAGE, '### Cluster phases'), unionOf('cluster-status.ts', 'ClusterPhase'));
    assert.deepEqual(namesUnder(PAGE, '### Backup phases'), unionOf('etcd-backup.ts', 'BackupPhase'));
    assert.deepEqual(namesUnder(PAGE, '### Restore phases'), unionOf('etcd-restore.ts', 'RestorePhase'));
  });

  it('lists exactly the conditions of a cluster', () => {
    assert.deepEqual(
      namesUnder(PAGE, '### Cluster conditions'),
      unionOf('cluster-status.ts', 'ClusterConditionType'),
    );
  });
});
