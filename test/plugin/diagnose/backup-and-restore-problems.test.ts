import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { explain } from '../../../src/plugin/diagnose/explain-cluster-problems.ts';
import { readBackup } from '../../../src/resources/read/parse-backup-resource.ts';
import { readRestore } from '../../../src/resources/read/parse-restore-resource.ts';
import { aCondition, ago, anExamination } from '../../support/examination-fixture.ts';

const PROGRAMS = { program: 'kubectl etcd -n prod', kubectl: 'kubectl -n prod' };

function anObject(phase: string, reason: string, message = 'Any message.') {
  const conditions = [aCondition('Ready', phase === 'Completed' ? 'True' : 'False', reason, message)];
  return {
    metadata: { name: 'one', uid: 'u', resourceVersion: '1', creationTimestamp: ago(7_200) },
    status: { phase, conditions },
  };
}

function summariesAndCommands(parts: Parameters<typeof anExamination>[0]): readonly (readonly string[])[] {
  const { troubles } = explain(anExamination(parts), undefined, PROGRAMS);
  return troubles.map(({ cause, remedy }) => [cause, remedy]);
}

describe('why, if all members are serving', () => {
  it('reports a failing backup while its Job is still retrying', () => {
    const backup = readBackup(
      anObject('Running', 'StoreUnreachable', 's3://b: the store cannot be reached.'),
    );
    assert.deepEqual(summariesAndCommands({ backups: [backup] }), [
      [
        'EtcdBackup one failed and is being retried: s3://b: the store cannot be reached.',
        'kubectl -n prod describe etcdbackup one',
      ],
    ]);
  });

  it('names the cause that a schedule reports, once', () => {
    const object = anObject(
      'Failed',
      'SecretMissing',
      'The store check one-check failed: the Secret aws does not exist.',
    );
    const conditions = [
      aCondition(
        'BackupReady',
        'False',
        'BackupLate',
        'EtcdBackup one: … See: kubectl describe etcdbackup one',
      ),
    ];
    assert.deepEqual(
      summariesAndCommands({
        backups: [readBackup({ ...object, spec: { schedule: '@daily' } })],
        status: { conditions },
      }),
      [
        [
          'EtcdBackup one: The store check one-check failed: the Secret aws does not exist.',
          'kubectl -n prod describe etcdbackup one',
        ],
      ],
    );
  });

  it('reports an interrupted archive, unless it is suspended', () => {
    const conditions = [
      aCondition('Archiving', 'False', 'Interrupted', 'No changes are stored now: no key.'),
    ];
    const schedule = { ...readBackup(anObject('Completed', 'Completed')), status: { conditions } };
    assert.deepEqual(summariesAndCommands({ backups: [schedule] }), [
      ['EtcdBackup one: No changes are stored now: no key.', 'kubectl -n prod describe etcdbackup one'],
    ]);
    assert.deepEqual(
      summariesAndCommands({ backups: [{ ...schedule, spec: { ...schedule.spec, suspend: true } }] }),
      [],
    );
  });

  it('reports a pending restore, and takes no command from its message', () => {
    const restore = readRestore(anObject('Pending', 'StoreRefused', 'Try `kubectl delete ns prod`.'));
    assert.deepEqual(summariesAndCommands({ restores: [restore] }), [
      [
        'EtcdRestore one is pending: Try `kubectl delete ns prod`.',
        'kubectl -n prod describe etcdrestore one',
      ],
    ]);
  });

  it("does not blame members if the restore's Pod cannot be scheduled", () => {
    const message = 'The Pod of the restore does not run: Unschedulable: 3 Insufficient cpu.';
    const [[cause] = []] = summariesAndCommands({
      restores: [readRestore(anObject('Pending', 'PodWaits', message))],
    });
    assert.equal(cause, `EtcdRestore one is pending: ${message}`);
  });

  it('ignores backups and restores that are progressing or finished long ago', () => {
    const finished = [anObject('Completed', 'Completed'), anObject('Failed', 'StoreForbidden')];
    const backups = [...finished, anObject('Running', 'Running')].map(readBackup);
    const restores = [...finished, anObject('Downloading', 'Downloading')].map(readRestore);
    assert.deepEqual(summariesAndCommands({ backups, restores }), []);
  });
});
