/** Restores from the stored spec with manifests only, on a volume, and with a schedule that has no continuous backup. */
import assert from 'node:assert/strict';
import { applyBackup, keysOf, put, restore, runSchedule, untilComplete } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { openTerminal } from './support/terminal.ts';
import { applyCluster, clusterOf } from './support/test-cluster.ts';
import { untilReason } from './support/wait-for-condition.ts';

e2eTest(
  'a copy leaves the original alone, a takeover stops it, and the user can revoke that',
  { minutes: 12 },
  async (testbed) => {
    const { space } = testbed;
    const { kubectl } = space;
    const terminal = openTerminal(testbed, testbed.folder);
    const get = (...args: string[]) =>
      kubectl.must(['get', ...args.slice(0, -1), `-o=jsonpath={${args.at(-1)}}`]);
    const original = await applyCluster(testbed, {
      spec: { size: 1, onSuperseded: 'Stop', etcd: { snapshotCount: 7_777 } },
    });
    await original.untilSettled({ size: 1 });
    await put(original, 'shop/kept', 'yes');
    await applyBackup(original, 'yearly', { schedule: '@yearly', includeSecrets: true });
    let runs = 0;
    const backUp = async (): Promise<void> => {
      const run = `yearly-${++runs}`;
      await kubectl.must(['wait', 'cronjob/yearly', '--for=create']);
      await kubectl.must(['create', 'job', run, '--from=cronjob/yearly']);
      await kubectl.must(['wait', `etcdbackup/${run}`, '--for=create', '--timeout=55s']);
      await untilComplete(space, 'etcdbackup', run);
    };
    await backUp();

    await restore(space, 'rehearsal', {
      clusterName: 'demo',
      backupName: 'yearly',
      dryRun: true,
      restoreSecrets: true,
    });
    await restore(space, 'copy', { clusterName: 'copy', backupName: 'yearly' });
    const copy = clusterOf(testbed, space, 'copy');
    assert.deepEqual(copy.object().spec, original.object().spec);
    await backUp();
    assert.equal(await get('etcdbackup', 'yearly', '.status.takeover'), '');

    await restore(space, 'heir', {
      clusterName: 'heir',
      backupName: 'yearly',
      restoreSecrets: true,
      takeOver: true,
    });
    if (testbed.facts.security === 'auth') {
      const [own, ofHeir, ofCopy] = await Promise.all(
        ['demo', 'heir', 'copy'].map((name) =>
          get('secret', `${name}-connection`, '.data.password}{.data.ca\\.crt'),
        ),
      );
      assert.ok(own === ofHeir && own !== ofCopy, 'only restoreSecrets keeps the CA and the root password');
    }
    await kubectl.must(['create', 'job', 'finds-the-mark', '--from=cronjob/yearly']);
    const { message } = await untilReason(original, 'Ready', 'TakenOver');
    assert.equal((await terminal.why(space.namespace, 'demo')).diagnosis, 'Superseded');
    await kubectl.must(['delete', 'job', 'finds-the-mark']);

    await terminal.type(message.slice(message.indexOf('kubectl')));
    await original.untilSettled({ size: 1 });
    assert.deepEqual(await keysOf(original, 'shop/'), { 'shop/kept': 'yes' });
    await backUp();
    await kubectl.must(['annotate', 'etcdcluster', 'demo', 'etcd.etcd.io/revoke-takeover-']);
    await backUp();
    assert.equal(await get('etcdbackup', 'yearly', '.status.takeover'), '');
    assert.equal(original.status().takeover, undefined);
  },
);

e2eTest('a scheduled rehearsal runs again, and keeps only its last run', { minutes: 8 }, async (testbed) => {
  const { space } = testbed;
  const { kubectl } = space;
  const cluster = await applyCluster(testbed, { spec: { size: 1 } });
  await cluster.untilSettled({ size: 1 });
  await applyBackup(cluster, 'nightly', { schedule: '@yearly' });
  await runSchedule(cluster, 'nightly-1');
  const reportedRun = async (): Promise<string> => {
    const status = '-o=jsonpath={.status.phase} {.status.conditions[0].message}';
    const text = await kubectl.must(['get', 'etcdrestore', 'rehearsal', status]);
    return /^Completed Run (\S+):/.exec(text)?.[1] ?? assert.fail(text);
  };

  const spec = { clusterName: 'copy', backupName: 'nightly', dryRun: true, schedule: '* * * * *' };
  await restore(space, 'rehearsal', spec);
  const first = await reportedRun();
  await kubectl.must(['wait', 'etcdrestore', first, '--for=delete', '--timeout=240s'], {
    timeoutMs: 250_000,
  });

  const last = await reportedRun();
  assert.notEqual(last, first);
  await untilComplete(space, 'etcdrestore', last);
});
