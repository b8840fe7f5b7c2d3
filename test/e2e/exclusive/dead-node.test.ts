/** Nodes that are cordoned, deleted, or dead without any notice to Kubernetes. */

import assert from 'node:assert/strict';
import { valueAt } from '../../../src/api/validation/value-at-field-path.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { backupValues, NAME, openRelease } from '../support/helm-release.ts';
import { runCommands } from '../support/manual-page.ts';
import { actOnNode, chooseVictim } from '../support/nodes.ts';
import { messageIfTrue } from '../support/restore-steps.ts';
import { readRunFacts } from '../support/run-facts.ts';
import { seconds } from '../support/seconds.ts';
import { applyCluster } from '../support/test-cluster.ts';
import { untilObject } from '../support/watch-object.ts';

const OPTIONS = {
  minutes: 15,
  skip: readRunFacts().nodectl === undefined ? 'QUORATE_E2E_NODECTL is not set' : undefined,
};

e2eTest(
  'backups continue on another node after the node of their Pods has died',
  OPTIONS,
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    await using victim = await chooseVictim(testbed);
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    await kubectl.must(['cordon', victim.name]);
    const backup = { ...Object(await backupValues(testbed)), schedule: '* * * * *' };
    await (await openRelease(testbed)).apply({ backup });

    await kubectl.must(['uncordon', victim.name]);
    await kubectl.must(['cordon', ...victim.others]);
    const s3 = { ...backup.s3, credentialsSecret: { name: backup.credentialsSecret } };
    const spec = { clusterName: 'demo', storageType: 'S3', s3, schedule: backup.schedule, continuous: {} };
    await kubectl.must(['create', '-f', '-'], {
      input: JSON.stringify({
        apiVersion: 'etcd.etcd.io/v1alpha1',
        kind: 'EtcdBackup',
        metadata: { name: 'often' },
        spec,
      }),
    });
    const podsOf = (prefix: string) => view.pods().filter(({ name }) => new RegExp(`^${prefix}`).test(name));
    const runs = ['often-\\d', `${NAME}-backup`];
    await view.until(
      'the archive runs, and both schedules are starting a Pod',
      () =>
        podsOf('often-archive')[0]?.ready &&
        runs.every((run) =>
          podsOf(run).some(({ node, phase }) => node === victim.name && phase === 'Pending'),
        ),
      300_000,
    );
    actOnNode(testbed.facts, victim.name, 'stop');
    const stuck = view.pods().map(({ labels }) => labels['job-name']);
    await kubectl.must(['uncordon', ...victim.others]);

    await view.until('Kubernetes notices the dead node', () =>
      podsOf('often-archive').every(({ ready }) => !ready),
    );
    const noticedMs = Date.now();
    const untilNewer = (kind: string, name: string, field: string) =>
      untilObject(testbed, {
        kind,
        name,
        what: `${field} of ${name} is new`,
        check: (object) => Date.parse(String(valueAt(object, field))) > noticedMs,
      });
    await untilNewer('etcdbackup', 'often', 'status.archive.reportTime');
    testbed.note(
      `continuous backup resumed ${seconds(Date.now() - noticedMs)} after the node was reported dead`,
    );

    await Promise.all(
      runs.map((run) =>
        view.until(
          `${run} starts its next Job`,
          () => podsOf(run).some(({ labels }) => !stuck.includes(labels['job-name'])),
          300_000,
        ),
      ),
    );
    await untilNewer('etcdbackup', 'often', 'status.lastSuccessfulTime');
    await untilNewer('cronjob', `${NAME}-backup`, 'status.lastSuccessfulTime');

    const advice = new RegExp(`Node ${victim.name} is not responding.*kubectl etcd replace demo`);
    const member = cluster.pods().find(({ node }) => node === victim.name)?.name;
    assert.match(messageIfTrue(cluster, 'Degraded') ?? '', advice);
    assert.match(cluster.status().members?.find(({ name }) => name === member)?.message ?? '', advice);
  },
);

e2eTest(
  'the status warns about members on one node, and its command spreads them',
  OPTIONS,
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    await using victim = await chooseVictim(testbed);
    await kubectl.must(['cordon', ...victim.others]);
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    await kubectl.must(['uncordon', ...victim.others]);
    assert.match(
      await runCommands(testbed, 'kubectl etcd doctor demo || true'),
      /demo-0, demo-1, demo-2 run on the node/,
    );

    for (const member of ['demo-2', 'demo-1']) {
      const pattern = new RegExp(`\`(kubectl etcd replace demo ${member} [^\`]*)\``);
      const command = await view.until(
        `the status says how to move ${member}`,
        () => pattern.exec(messageIfTrue(cluster, 'QuorumConcentrated') ?? '')?.[1],
      );
      assert.match(
        await runCommands(testbed, 'kubectl etcd why demo'),
        new RegExp(`replace demo ${member}$`, 'm'),
      );
      await runCommands(testbed, `${command} --yes`);
      await view.until(
        `${member} has moved`,
        () => view.pod(member)?.ready && view.pod(member)?.node !== victim.name,
      );
      await cluster.untilSettled({ size: 3 });
    }
    assert.equal(messageIfTrue(cluster, 'QuorumConcentrated'), undefined);
  },
);

e2eTest(
  'the status names the node of a local volume after a drain and after its deletion',
  OPTIONS,
  async (testbed) => {
    const { kubectl, view } = testbed.space;
    await using victim = await chooseVictim(testbed);
    const cluster = await applyCluster(testbed, { spec: { size: 3 } });
    await cluster.untilSettled({ size: 3 });
    await kubectl.must(['taint', 'node', victim.others[0] ?? '', 'dedicated:NoSchedule']);
    const untilReported = async (cause: string): Promise<void> => {
      await view.until(`the status says "${cause}"`, () =>
        messageIfTrue(cluster, 'Degraded')?.includes(cause),
      );
      const why = await runCommands(testbed, 'kubectl etcd why demo || true');
      assert.ok(why.includes(cause), why);
      assert.doesNotMatch(why + messageIfTrue(cluster, 'Degraded'), /Add a toleration/);
    };

    await kubectl.must([
      'drain',
      victim.name,
      '--pod-selector=etcd.etcd.io/cluster=demo',
      '--delete-emptydir-data',
    ]);
    await untilReported(`${victim.name} is cordoned`);
    actOnNode(testbed.facts, victim.name, 'stop');
    await kubectl.must(['delete', 'node', victim.name]);
    await untilReported(`no Node has the label kubernetes.io/hostname=${victim.name}`);
    await cluster.untilSettled({ size: 3 }, 300_000);
  },
);
