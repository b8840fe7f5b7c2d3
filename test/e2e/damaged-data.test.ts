/** F19: without a quorum of intact volumes, the command that `kubectl etcd why` prints brings the cluster back. */

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { join } from 'node:path';
import { describe } from 'node:test';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { pause } from '../../src/runtime/abort-signals.ts';
import type { DATABASE_DAMAGE } from '../support/database-damage.ts';
import { backUp, keysOf, put, untilComplete } from './support/backup-steps.ts';
import { e2eTest } from './support/e2e-test.ts';
import { backupValues, NAME, openRelease } from './support/helm-release.ts';
import { openTerminal } from './support/terminal.ts';
import { applyCluster } from './support/test-cluster.ts';
import type { Testbed } from './support/testbed.ts';

type Kind = keyof typeof DATABASE_DAMAGE;

const KINDS: readonly Kind[] = [
  'a stale database',
  'a database with a garbled record',
  'an empty database',
  'a database that is cut to one page',
  'a missing database',
  'a database that is cut in the middle',
];

/** More than `SNAPSHOT_COUNT`, so that etcd cannot rebuild the database from its WAL. */
const KEYS = 12;
const SNAPSHOT_COUNT = 5;
const VALUE = 'a value to find';
const DATABASE = '/var/lib/etcd/data/member/snap/db';
const STALE = '/var/lib/etcd/stale';

// The tests mostly wait for the kubelet's backoff.
describe('damaged data', { concurrency: 3 }, () => {
  for (const [index, kind] of KINDS.entries()) {
    const version = `v${TESTED_ETCD_VERSIONS[index % 3]}`;
    e2eTest(`the only member has ${kind} (${version})`, { minutes: 10 }, (testbed) =>
      recover(testbed, version, 1, [kind]),
    );
  }

  for (const [index, tested] of TESTED_ETCD_VERSIONS.entries()) {
    const kinds = KINDS.slice(2 * index, 2 * index + 2);
    e2eTest(`two of three members have ${kinds.join(' and ')} (v${tested})`, { minutes: 10 }, (testbed) =>
      recover(testbed, `v${tested}`, 3, kinds),
    );
  }

  for (const size of [1, 3]) {
    e2eTest(
      `a release of the chart with ${size} members has damaged data`,
      { minutes: 12 },
      async (testbed) => {
        const release = await openRelease(testbed);
        const extraArgs = { 'snapshot-count': SNAPSHOT_COUNT };
        await release.apply({ replicaCount: size, extraArgs, backup: await backupValues(testbed) });
        await damage(testbed, NAME, KINDS.slice(0, size === 1 ? 1 : 2), async () => {
          for (let key = 0; key < KEYS; key++) {
            await release.etcdctl('put', `kept/${key}`, VALUE);
          }
          await release.backUp('before');
        });

        const command = await printedCommand(testbed, NAME, /helm --namespace [^`]*/);
        const setUp = `helm() { '${await ensureGoTool(HELM)}' "$@"; }; CHART='${join(testbed.folder, 'parent')}'`;
        await openTerminal(testbed, testbed.folder).type(`${setUp}; ${command}`);
        await release.untilReady(size);

        assert.equal((await release.etcdctl('get', 'kept/', '--prefix')).split(VALUE).length - 1, KEYS);
      },
    );
  }
});

async function recover(
  testbed: Testbed,
  version: string,
  size: number,
  kinds: readonly Kind[],
): Promise<void> {
  const cluster = await applyCluster(testbed, {
    spec: { size, version, etcd: { snapshotCount: SNAPSHOT_COUNT } },
  });
  await cluster.untilSettled({ size });
  await damage(testbed, 'demo', kinds, async () => {
    for (let key = 0; key < KEYS; key++) {
      await put(cluster, `kept/${key}`, VALUE);
    }
    await (size === 1 ? backUp(cluster, 'before') : undefined);
  });

  // A user may run the first command that is printed, before the agents have found the damage.
  const isEarly = size > 1 && version.startsWith('v3.6');
  await cluster.space.view.until(
    'the status lists the damaged members as lost',
    () => {
      const { lostMembers = [] } = cluster.status().quorumLoss ?? {};
      return isEarly || lostMembers.filter(({ message }) => /damaged/.test(message)).length === kinds.length;
    },
    5 * 60_000,
  );
  const command = await printedCommand(testbed, 'demo', /kubectl etcd .*recover demo[^`\n]*/, isEarly);

  await openTerminal(testbed, testbed.folder).type(command, 'demo');
  await untilComplete(cluster.space, 'etcdrestore', 'demo-recovery-g2');
  await cluster.untilSettled({ size });

  assert.equal(Object.keys(await keysOf(cluster, 'kept/')).length, KEYS);
}

/** Runs `write`, damages the first members, and restarts them. A running etcd keeps the file that it has opened. */
async function damage(
  { space }: Testbed,
  cluster: string,
  kinds: readonly Kind[],
  write: () => Promise<void>,
) {
  const source = readFileSync(new URL('../support/database-damage.ts', import.meta.url), 'utf8');
  const pods = kinds.map((_, ordinal) => `${cluster}-${ordinal}`);
  const inEachPod = async (script: (kind?: Kind) => string): Promise<void> => {
    for (const [ordinal, pod] of pods.entries()) {
      const input = `${stripTypeScriptTypes(source)}\nimport fs from 'node:fs';\n${script(kinds[ordinal])}`;
      const node = ['/usr/local/bin/node', '--input-type=module'];
      await space.kubectl.must(['exec', '-i', pod, '-c', 'agent', '--', ...node], { input });
    }
  };

  await inEachPod(() => `fs.copyFileSync('${DATABASE}', '${STALE}')`);
  await write();
  await inEachPod(
    (kind) => `fs.renameSync('${DATABASE}', '${STALE}.open');
      fs.copyFileSync('${STALE}.open', '${DATABASE}');
      DATABASE_DAMAGE['${kind}']('${DATABASE}', { stale: readFileSync('${STALE}'), value: '${VALUE}' });`,
  );
  await space.kubectl.must(['delete', 'pod', ...pods]);
}

/** Repeats `kubectl etcd why` until it prints a command and, unless `isEarly`, blames damaged data. */
async function printedCommand(
  testbed: Testbed,
  cluster: string,
  pattern: RegExp,
  isEarly = false,
): Promise<string> {
  const terminal = openTerminal(testbed, testbed.folder);
  for (; ; await pause(3_000, testbed.signal)) {
    const output = await terminal.type(
      `NO_COLOR=1 kubectl etcd -n ${testbed.space.namespace} why ${cluster} | cat`,
    );
    const [command] = pattern.exec(output) ?? [];
    if (command !== undefined && (isEarly || /damaged/.test(output))) {
      testbed.note(output.split('TIME')[0] ?? '');
      return command.trim();
    }
  }
}
