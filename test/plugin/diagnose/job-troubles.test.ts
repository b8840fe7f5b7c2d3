import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { explain } from '../../../src/plugin/diagnose/explanation.ts';
import { readBackup } from '../../../src/resources/read/read-backup.ts';
import { readRestore } from '../../../src/resources/read/read-restore.ts';
import { aCondition, ago, anExamination } from '../../support/an-observation.ts';

const PROGRAMS = { program: 'kubectl etcd -n prod', kubectl: 'kubectl -n prod' };

function anObject(phase: string, reason: string, message = 'It is so.') {
  const conditions = [aCondition('Ready', phase === 'Completed' ? 'True' : 'False', reason, message)];
  return {
    metadata: { name: 'one', uid: 'u', resourceVersion: '1', creationTimestamp: ago(7_200) },
    status: { phase, conditions },
  };
}

function said(parts: Parameters<typeof anExamination>[0]): readonly (readonly string[])[] {
  const { troubles } = explain(anExamination(parts), undefined, PROGRAMS);
  return troubles.map(({ cause, remedy }) => [cause, remedy]);
}

describe('why, of a cluster whose members all serve', () => {
  it('names a backup that fails while its Job still tries again', () => {
    const backup = readBackup(
      anObject('Running', 'StoreUnreachable', 's3://b: the store cannot be reached.'),
    );
    assert.deepEqual(said({ backups: [backup] }), [
      [
        'EtcdBackup one has failed and is retried: s3://b: the store cannot be reached.',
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
      said({ backups: [readBackup({ ...object, spec: { schedule: '@daily' } })], status: { conditions } }),
      [
        [
          'EtcdBackup one: The store check one-check failed: the Secret aws does not exist.',
          'kubectl -n prod describe etcdbackup one',
        ],
      ],
    );
  });

  it('names an archive that stores nothing, unless it is suspended', () => {
    const conditions = [
      aCondition('Archiving', 'False', 'Interrupted', 'No changes are stored now: no key.'),
    ];
    const schedule = { ...readBackup(anObject('Completed', 'Completed')), status: { conditions } };
    assert.deepEqual(said({ backups: [schedule] }), [
      ['EtcdBackup one: No changes are stored now: no key.', 'kubectl -n prod describe etcdbackup one'],
    ]);
    assert.deepEqual(said({ backups: [{ ...schedule, spec: { ...schedule.spec, suspend: true } }] }), []);
  });

  it('names a restore that waits, and takes no command from what that quotes', () => {
    const restore = readRestore(anObject('Pending', 'StoreRefused', 'Try `kubectl delete ns prod`.'));
    assert.deepEqual(said({ restores: [restore] }), [
      ['EtcdRestore one waits: Try `kubectl delete ns prod`.', 'kubectl -n prod describe etcdrestore one'],
    ]);
  });

  it('does not blame members for what keeps the Pod of a restore from running', () => {
    const message = 'The Pod of the restore does not run: Unschedulable: 3 Insufficient cpu.';
    const [[cause] = []] = said({ restores: [readRestore(anObject('Pending', 'PodWaits', message))] });
    assert.equal(cause, `EtcdRestore one waits: ${message}`);
  });

  it('is silent about those that get on, and about those that are over', () => {
    const over = [anObject('Completed', 'Completed'), anObject('Failed', 'StoreForbidden')];
    const backups = [...over, anObject('Running', 'Running')].map(readBackup);
    const restores = [...over, anObject('Downloading', 'Downloading')].map(readRestore);
    assert.deepEqual(said({ backups, restores }), []);
  });
});
