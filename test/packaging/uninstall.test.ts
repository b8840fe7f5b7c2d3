import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { type Kubectl, uninstall } from '../../scripts/cluster/uninstall.ts';

const MANIFESTS = { operator: 'all.yaml', admission: 'policies.yaml' };

type Answers = {
  readonly defined?: string;
  readonly clusters?: string;
  readonly failing?: string;
  readonly policies?: string;
};

/** Returns a fake kubectl with canned answers, and the first two words of each command that it receives. */
function aFakeKubectl(answers: Answers): {
  readonly kubectl: Kubectl;
  readonly commands: string[];
  readonly files: string[];
} {
  const commands: string[] = [];
  const files: string[] = [];
  const kubectl: Kubectl = (args) => {
    const words = args.slice(0, 2).join(' ').replace(/ --.*/, '');
    commands.push(words);
    files.push(...args.flatMap((arg) => /^--filename=(.+)$/.exec(arg)?.[1] ?? []));
    if (words === answers.failing) {
      return { ok: false, stderr: 'connection refused' };
    }
    const outputs: Readonly<Record<string, string | undefined>> = {
      'get customresourcedefinition/etcdclusters.etcd.etcd.io': answers.defined,
      'get etcdclusters': answers.clusters,
      'api-resources': answers.policies,
    };
    return { ok: true, output: outputs[words] ?? '' };
  };
  return { kubectl, commands, files };
}

const DEFINED = 'customresourcedefinition.apiextensions.k8s.io/etcdclusters.etcd.etcd.io\n';
const GET_DEFINITION = 'get customresourcedefinition/etcdclusters.etcd.etcd.io';

describe('uninstalling', () => {
  it('is rejected while etcd clusters exist, and lists them', () => {
    const { kubectl, commands } = aFakeKubectl({ defined: DEFINED, clusters: 'shop/a\nshop/b\n' });
    const result = uninstall(kubectl, MANIFESTS, false);
    assert.match(result.kind === 'refused' ? result.why : '', /shop\/a, shop\/b.*FORCE=1/);
    assert.deepEqual(commands, [GET_DEFINITION, 'get etcdclusters']);
  });

  it('deletes the etcd clusters before the operator if it is forced', () => {
    const { kubectl, commands } = aFakeKubectl({ defined: DEFINED, clusters: 'shop/a\n' });
    assert.deepEqual(uninstall(kubectl, MANIFESTS, true), { kind: 'done' });
    assert.deepEqual(commands, [
      GET_DEFINITION,
      'get etcdclusters',
      'delete etcdclusters',
      'api-resources',
      'delete etcdrestores',
      'delete',
    ]);
  });

  it('keeps the operator if the etcd clusters are not deleted in time', () => {
    const { kubectl, commands } = aFakeKubectl({
      defined: DEFINED,
      clusters: 'shop/a\n',
      failing: 'delete etcdclusters',
    });
    assert.equal(uninstall(kubectl, MANIFESTS, true).kind, 'refused');
    assert.ok(!commands.includes('delete'));
  });

  it('deletes everything if there is no etcd cluster or no CRD', () => {
    for (const answers of [{ defined: DEFINED, clusters: '' }, {}]) {
      const { kubectl, commands } = aFakeKubectl(answers);
      assert.deepEqual(uninstall(kubectl, MANIFESTS, false), { kind: 'done' });
      assert.equal(commands.at(-1), 'delete');
    }
  });

  it('deletes the admission policies only if Kubernetes supports them', () => {
    const old = aFakeKubectl({ policies: 'mutatingwebhookconfigurations.admissionregistration.k8s.io\n' });
    uninstall(old.kubectl, MANIFESTS, false);
    assert.deepEqual(old.files, ['all.yaml']);
    const recent = aFakeKubectl({
      policies: 'a.b\nvalidatingadmissionpolicies.admissionregistration.k8s.io\n',
    });
    uninstall(recent.kubectl, MANIFESTS, false);
    assert.deepEqual(recent.files, ['policies.yaml', 'all.yaml']);
  });

  it('deletes nothing if the API server cannot be queried', () => {
    for (const failing of [GET_DEFINITION, 'get etcdclusters', 'api-resources']) {
      const { kubectl, commands } = aFakeKubectl({ defined: DEFINED, failing });
      const result = uninstall(kubectl, MANIFESTS, false);
      assert.match(result.kind === 'refused' ? result.why : '', /failed to check .*: connection refused/);
      assert.ok(commands.every((words) => !words.startsWith('delete')));
    }
  });
});
