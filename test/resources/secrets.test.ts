import assert from 'node:assert/strict';
import { it } from 'node:test';
import { blockToTry, namesOf, pathsOf } from '../../src/playground/local/cluster-paths-and-addresses.ts';
import { agentCommandLine, etcdCommandLine } from '../../src/playground/local/container-command-lines.ts';
import { clusterObjects } from '../../src/resources/cluster-objects.ts';
import { aResolvedSpec, aStatefulSetOptions } from './resolved-spec-fixture.ts';

const PASSWORD = 'correct-horse-battery-staple';

it('a password in a Pod’s environment does not appear in any command, label or annotation', () => {
  const env = [
    { name: 'PASSWORD', value: PASSWORD },
    { name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'shop', key: 'token' } } },
  ];
  const objects = clusterObjects(aResolvedSpec({ podTemplate: { env } }), aStatefulSetOptions());
  const found = objects.flatMap((object) => placesOf(object, PASSWORD, object.kind));
  assert.ok(found.length > 0, 'the password is in the objects');
  for (const place of found) {
    assert.match(place, /^StatefulSet\.spec\.template\.spec\.(initC|c)ontainers\.\d+\.env\.\d+\.value$/);
  }
});

it('a local Pod has no secrets in its arguments, which all users of the machine can read', () => {
  const block = blockToTry(0, 0);
  const template = {
    names: namesOf('demo', 'default', block),
    clusterUid: 'set-1',
    block,
    paths: pathsOf('/state'),
    etcdVersion: '3.6.16',
    etcdPath: '/bin/etcd',
    agentEntry: ['/quorate.cjs'],
    agentEnv: { PASSWORD },
    etcdOptions: {},
    apiUrl: 'http://127.64.0.2:16443',
    graceSeconds: 30,
    supervisorMark: '1:2:/state',
    environment: { PATH: '/bin', AWS_SECRET_ACCESS_KEY: PASSWORD },
  };
  for (const { file, args } of [agentCommandLine(template, 0, 'uid'), etcdCommandLine(template, 0)]) {
    assert.ok(![file, ...args].join(' ').includes(PASSWORD));
  }
});

/** Returns the paths of all strings and field names in `value` that contain `needle`. */
function placesOf(value: unknown, needle: string, path: string): readonly string[] {
  if (typeof value === 'string') {
    return value.includes(needle) ? [path] : [];
  }
  return typeof value === 'object' && value !== null
    ? Object.entries(value).flatMap(([name, each]) => [
        ...(name.includes(needle) ? [`${path} (name)`] : []),
        ...placesOf(each, needle, `${path}.${name}`),
      ])
    : [];
}
