import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { etcdctlArguments } from '../../../src/plugin/operations/etcdctl.ts';
import { aCondition, anExamination, anInspectedPod } from '../../support/examination-fixture.ts';

const TLS = { client: 'tls', peer: 'tls' } as const;

describe('etcdctl', () => {
  it("runs in a member's container, with the member's certificates if TLS is enabled", () => {
    const seen = anExamination();
    const plain = etcdctlArguments(seen, anInspectedPod(1), ['http://a:2379', 'http://b:2379'], ['get', 'x']);
    const begin = ['exec', '-i', 'demo-1', '-c', 'etcd', '--', 'etcdctl'];
    assert.deepEqual(plain, [...begin, '--endpoints=http://a:2379,http://b:2379', 'get', 'x']);
    const encrypted = etcdctlArguments(
      seen,
      anInspectedPod(1, { tls: TLS }),
      ['https://a:2379'],
      ['get', 'x'],
    );
    assert.deepEqual(encrypted.slice(begin.length + 1), [
      '--cacert=/etc/quorate/tls/client/ca.crt',
      '--cert=/etc/quorate/tls/client/tls.crt',
      '--key=/etc/quorate/tls/client/tls.key',
      'get',
      'x',
    ]);
  });

  it('uses the certificate of the agents if authentication is enabled, so that no password is on a command line', () => {
    const seen = anExamination({ status: { conditions: [aCondition('AuthReady', 'True', 'AuthEnabled')] } });
    const args = etcdctlArguments(
      seen,
      anInspectedPod(0, { tls: TLS }),
      ['https://a:2379'],
      ['member', 'list'],
    );
    assert.equal(args[0], 'run');
    const overrides =
      args.find((each) => each.startsWith('--overrides='))?.slice('--overrides='.length) ?? '';
    const { containers, volumes } = JSON.parse(overrides).spec;
    const [container] = containers;
    assert.deepEqual(container.command.slice(-2), ['member', 'list']);
    assert.equal(container.env, undefined);
    assert.match(volumes[0].projected.sources[0].secret.name, /^demo-agent/);
  });
});
