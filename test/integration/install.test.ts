/** Installs quorate as the manual says, on a real API server. The operator never starts, because no controllers run. */

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { chmod, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { after, before, describe, it, type TestContext } from 'node:test';
import { LAST_RELEASE_COMMIT, whyNotBuilt } from '../../scripts/tools/ensure-earlier-release.ts';
import { ensureGoTool } from '../../scripts/tools/ensure-go-tool.ts';
import { HELM } from '../../scripts/tools/go-tools.ts';
import { kubernetesBinDirectory } from '../../scripts/tools/kubernetes-binaries.ts';
import { kubernetesMinor, type RealApiServer, startRealApiServer } from '../support/real-api-server.ts';
import { createRealApiClient, type RealApiClient, valueAt } from '../support/real-api-server-client.ts';
import { START_TIMEOUT_MS } from '../support/real-api-server-kinds.ts';
import { kubeconfigFor } from './operator-config.ts';

const ROOT = join(import.meta.dirname, '..', '..');
const KUBECTL = join(kubernetesBinDirectory(), 'kubectl');
const DEPLOYMENT = '/apis/apps/v1/namespaces/quorate-system/deployments/quorate-operator';
const IMAGE = 'registry.example/quorate:0.1.0';

let server: RealApiServer;
let api: RealApiClient;
before(
  async () => {
    server = await startRealApiServer(AbortSignal.timeout(START_TIMEOUT_MS));
    api = createRealApiClient(server);
  },
  { timeout: START_TIMEOUT_MS },
);
after(async () => {
  await api[Symbol.asyncDispose]();
  await server[Symbol.asyncDispose]();
});

type Shell = (command: string) => Promise<void>;

/** Returns a shell with administrator access to the API server. */
async function openShell(t: TestContext, target = server): Promise<Shell> {
  const kubeconfig = await kubeconfigFor(t, target);
  const kubectl = join(dirname(kubeconfig), 'kubectl');
  await writeFile(kubectl, `#!/bin/sh\ncase "$*" in *' rollout '*) exit 0;; esac\nexec '${KUBECTL}' "$@"\n`);
  await chmod(kubectl, 0o755);
  const env = { ...process.env, KUBECONFIG: kubeconfig, KUBECTL: kubectl, IMAGE, HOME: dirname(kubeconfig) };
  return async (command) => {
    const child = spawn('/bin/sh', ['-c', command], { cwd: ROOT, env, stdio: ['ignore', 'ignore', 'pipe'] });
    const [stderr, [code]] = await Promise.all([text(child.stderr), once(child, 'close')]);
    assert.equal(code, 0, stderr);
  };
}

describe('make install', () => {
  it('reverts manual edits of its own Deployment fields when it runs again, and keeps fields that were added', async (t) => {
    const run = await openShell(t);
    await run('make install');
    const asInstalled = valueAt((await api.send('GET', DEPLOYMENT)).body, 'spec.template.spec');
    assert.equal(valueAt(asInstalled, 'containers.0.image'), IMAGE);

    const args =
      '{"op":"replace","path":"/spec/template/spec/containers/0/args/0","value":"--log-level=debug"}';
    const image = '{"spec":{"template":{"spec":{"containers":[{"name":"operator","image":"other"}]}}}}';
    const added = '{"spec":{"template":{"spec":{"nodeSelector":{"disk":"fast"}}}}}';
    const patch = '"$KUBECTL" --namespace quorate-system patch deployment quorate-operator';
    await run(`${patch} --type=json --patch '[${args}]'`);
    await run(`${patch} --patch '${image}'`);
    await run(`${patch} --patch '${added}'`);
    await run('"$KUBECTL" --namespace quorate-system scale deployment quorate-operator --replicas=0');

    await run('make install');
    const { body } = await api.send('GET', DEPLOYMENT);
    assert.deepEqual(valueAt(body, 'spec.template.spec'), {
      ...Object(asInstalled),
      nodeSelector: { disk: 'fast' },
    });
    assert.equal(valueAt(body, 'spec.replicas'), 1);
  });
});

it('the charts install with Helm, and the samples are accepted', { timeout: START_TIMEOUT_MS }, async (t) => {
  await using empty = await startRealApiServer(t.signal);
  const run = await openShell(t, empty);
  const helm = await ensureGoTool(HELM);
  const flag = kubernetesMinor() === 22 ? '--server-side=false' : '';

  await run(
    `'${helm}' install etcd-operator manifests/charts/etcd-operator --set networkPolicy.enabled=true ${flag}`,
  );
  await run('"$KUBECTL" create --dry-run=server -f manifests/samples');
  if (kubernetesMinor() >= 29) {
    const values = 'defrag.enabled=true,backup.schedule=@daily,backup.local.claimName=backups';
    await run(
      `'${helm}' template shop manifests/charts/etcd --set ${values} | "$KUBECTL" apply --server-side -f -`,
    );
  }
});

// Kubernetes 1.25 rejects the validation rules in the CRDs of the last release, so there is nothing to upgrade.
if (kubernetesMinor() > 25) {
  const options = { timeout: START_TIMEOUT_MS, skip: whyNotBuilt(LAST_RELEASE_COMMIT) };

  it(
    'Helm upgrades the operator from the last release with its values, and rolls it back',
    options,
    async (t) => {
      await using empty = await startRealApiServer(t.signal);
      await using client = createRealApiClient(empty);
      const run = await openShell(t, empty);
      const helm = `'${await ensureGoTool(HELM)}' --namespace quorate-system`;
      const applyCrds = '"$KUBECTL" apply --server-side --force-conflicts -f manifests/crd/';
      const chart = 'etcd-operator manifests/charts/etcd-operator';
      const readPod = async (): Promise<unknown> => {
        const { body } = await client.send('GET', '/apis/apps/v1/namespaces/quorate-system/deployments');
        return valueAt(body, 'items.0.spec.template.spec');
      };

      await run(`git archive ${LAST_RELEASE_COMMIT} manifests | tar -x -C "$HOME"`);
      const values = 'networkPolicy.enabled=true,admission.webhook.enabled=true,logLevel=debug';
      await run(`cd "$HOME" && ${helm} install ${chart} --create-namespace --set ${values}`);
      const installed = await readPod();

      await run(`${applyCrds} && ${helm} upgrade ${chart} --reset-then-reuse-values --set image.tag=1.2.3`);
      const upgraded = await readPod();
      assert.match(String(valueAt(upgraded, 'containers.0.image')), /:1\.2\.3$/);
      assert.match(String(valueAt(upgraded, 'containers.0.args')), /--log-level=debug/);

      await run(`cd "$HOME" && ${applyCrds} && ${helm} rollback etcd-operator`);
      assert.deepEqual(await readPod(), installed);
    },
  );
}
