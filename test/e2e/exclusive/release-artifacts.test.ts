/** Installs the image, the charts and the plugin that `make release` builds, and uses them as a newcomer would. */

import assert from 'node:assert/strict';
import { dirname, join } from 'node:path';
import { ensureGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../../scripts/tools/go-tools.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { createKubectl } from '../support/kubectl.ts';
import { PLAIN_NAMESPACE, runQuickstart } from '../support/quickstart-steps.ts';
import { KUBE } from '../support/second-site.ts';
import { openTerminal } from '../support/terminal.ts';

const ROOT = join(import.meta.dirname, '..', '..', '..');
const VERSION = '0.1.0-test';
const SLOW = { timeoutMs: 15 * 60_000 };

e2eTest(
  'the artifacts of a release install, and run the quickstart',
  { minutes: 25, lenient: PLAIN_NAMESPACE, skip: KUBE ? undefined : 'QUORATE_E2E_KUBE is not set' },
  async (testbed) => {
    const { folder, space, backstage, operator, signal } = testbed;
    const run = (program: string, ...args: string[]) =>
      createKubectl(program, undefined, signal).must(args, SLOW);
    const helm = await ensureGoTool(HELM);
    const artifact = (name: string): string => join(folder, 'release', name);
    await run('make', '-C', ROOT, 'release', `VERSION=${VERSION}`, `DIR=${artifact('')}`);
    await run(`${KUBE}/load-image`, artifact(`quorate-${VERSION}-image.tar`));
    await run('tar', '-xzf', artifact(`kubectl-etcd-${VERSION}.tar.gz`), '-C', folder);
    // The launcher needs Node 24 on the PATH.
    process.env['PATH'] = `${dirname(process.execPath)}:${process.env['PATH']}`;
    const released = { ...testbed, plugin: join(folder, 'bin', 'kubectl-etcd') };

    await operator.stop();
    try {
      await testbed.kubectl.must([
        'apply',
        '--server-side',
        '--force-conflicts',
        '-f',
        artifact('crds.yaml'),
      ]);
      await run(
        helm,
        'install',
        'released',
        artifact(`etcd-operator-${VERSION}.tgz`),
        '-n',
        backstage,
        '--wait',
      );
      await runQuickstart(released);
    } finally {
      await run(helm, 'uninstall', 'released', '-n', backstage, '--ignore-not-found', '--wait');
      await operator.start();
    }

    await run(
      helm,
      'install',
      'shop',
      artifact(`etcd-${VERSION}.tgz`),
      '-n',
      space.namespace,
      '--wait',
      '--wait-for-jobs',
    );
    assert.match(
      await space.kubectl.must(['get', 'pod', 'shop-etcd-0', '-o=yaml']),
      new RegExp(`image: quorate:${VERSION}`),
    );
    const terminal = openTerminal(released, folder);
    assert.match(await terminal.type('kubectl etcd --version'), new RegExp(VERSION));
    assert.match(
      await terminal.type(`kubectl etcd -n ${space.namespace} shell shop-etcd -- put greeting hello`),
      /OK/,
    );
  },
);
