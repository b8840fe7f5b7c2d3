/** Upgrades from the last release and rolls back, with TLS, users and backups, while a client writes. */

import assert from 'node:assert/strict';
import { LAST_RELEASE_COMMIT, whyNotBuilt } from '../../../scripts/tools/ensure-earlier-release.ts';
import { valueAt } from '../../../src/api/validation/value-at-field-path.ts';
import { applyBackup, keysOf, put, restore, runSchedule } from '../support/backup-steps.ts';
import { e2eTest } from '../support/e2e-test.ts';
import {
  currentRelease,
  EARLIER_RELEASE,
  earlierRelease,
  installRelease,
} from '../support/earlier-release.ts';
import { etcdctl } from '../support/etcdctl.ts';
import { backupValues, NAME, openRelease } from '../support/helm-release.ts';
import { assertEqualHashes, assertMembers } from '../support/oracle.ts';
import { assertOneByOne, rollOut, SIZE } from '../support/release-rollout.ts';
import { withAuth } from '../support/security-mode.ts';
import { applyCluster } from '../support/test-cluster.ts';
import { untilObject } from '../support/watch-object.ts';
import { startWriter } from '../support/writer.ts';

const OPTIONS = { minutes: 25, lenient: EARLIER_RELEASE, skip: whyNotBuilt(LAST_RELEASE_COMMIT) };

e2eTest(
  'the operator is upgraded from the last release and rolled back, and every point stays restorable',
  OPTIONS,
  async (testbed) => {
    const [last, current] = [await earlierRelease(testbed, LAST_RELEASE_COMMIT), currentRelease(testbed)];
    try {
      await installRelease(testbed, last);
      const cluster = await applyCluster(testbed, { spec: { size: SIZE, security: withAuth('demo') } });
      await cluster.untilSettled({ size: SIZE });
      await applyBackup(cluster, 'nightly', { schedule: '@yearly', continuous: { maxLag: '1s' } });
      const writer = await startWriter(cluster);

      await runSchedule(cluster, 'first');

      const untilArchived = (timeMs: number) =>
        untilObject(testbed, {
          kind: 'etcdbackup',
          name: 'nightly',
          what: 'the archive is current',
          check: (backup) => Date.parse(String(valueAt(backup, 'status.archive.newestTime'))) > timeMs,
        });
      /** Writes a key, and returns a time at which the archive has it. Its snapshot is from the previous release. */
      const mark = async (phase: string): Promise<string> => {
        // A rollout interrupts the continuous backup, which cannot date the changes that it catches up with.
        await untilArchived(Date.now());
        await put(cluster, `phase/${phase}`, 'yes');
        const timeMs = Date.now();
        await untilArchived(timeMs + 2_000);
        await runSchedule(cluster, phase);
        return new Date(timeMs + 1_000).toISOString();
      };
      const times = [await mark('before')];
      for (const [phase, release] of [
        ['upgraded', current],
        ['back', last],
      ] as const) {
        await writer.section(phase);
        const rolled = rollOut(cluster);
        await installRelease(testbed, release);
        assertOneByOne(await rolled);
        if (release === last) {
          // That release can replace the leader before the followers reach each other. One then has no leader for a while.
          await assertMembers(cluster);
        }
        times.push(await mark(phase));
      }
      await writer.finish();
      await assertEqualHashes(cluster);

      const rolled = rollOut(cluster);
      await installRelease(testbed, current);
      await rolled;
      for (const [index, time] of [...times.entries()].toReversed()) {
        const source = { backupName: 'nightly', pointInTime: { time } };
        await restore(testbed.space, `point-${index}`, {
          ...source,
          clusterName: 'demo',
          restoreType: 'Replace',
        });
        await cluster.untilSettled({ size: SIZE });
        assert.equal(Object.keys(await keysOf(cluster, 'phase/')).length, index + 1);
      }
    } finally {
      await installRelease(testbed, current);
    }
  },
);

e2eTest(
  'the etcd chart is upgraded from the last release and rolled back, and its backups restore',
  OPTIONS,
  async (testbed) => {
    const cluster = { testbed, space: testbed.space, name: NAME };
    const release = await openRelease(testbed);
    release.use(await earlierRelease(testbed, LAST_RELEASE_COMMIT));
    await release.apply({ tls: { enabled: true }, backup: await backupValues(testbed) });
    const writer = await startWriter(cluster, [], `${NAME}-connection`);
    const root = `root:${await release.secret(`${NAME}-connection`, 'password')}`;
    const run = (words: string) => etcdctl(cluster, root, words.split(' '));
    await run('user add application:secret');

    const times = new Map<string, string>();
    const backUp = async (phase: string): Promise<void> => {
      await run(`put phase ${phase}`);
      await release.backUp(phase);
      times.set(phase, new Date().toISOString());
    };
    await backUp('before');

    await writer.section('upgraded');
    release.use(currentRelease(testbed));
    await release.apply({});
    await backUp('upgraded');

    await writer.section('back');
    await release.helm('rollback', release.release, '1', '--wait', '--wait-for-jobs');
    await backUp('back');
    await writer.finish();

    await release.apply({});
    await run('user delete application');
    for (const [name, time] of [...times].toReversed()) {
      await release.apply({ restore: { name, time } });
      assert.match(await run('get phase --print-value-only'), new RegExp(name));
      assert.match(await run('user list'), /application/);
    }
  },
);
