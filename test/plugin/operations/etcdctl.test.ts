import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { etcdctlCommand } from '../../../src/plugin/operations/etcdctl.ts';
import { templateOf } from '../../../src/plugin/operations/temporary-pod.ts';
import { aCondition, anExamination, anInspectedPod } from '../../support/examination-fixture.ts';

const TLS = { client: 'tls', peer: 'tls' } as const;

describe('etcdctl', () => {
  it("uses the member's certificates if TLS is enabled", () => {
    const plain = etcdctlCommand(anInspectedPod(1), ['http://a:2379', 'http://b:2379'], ['get', 'x']);
    const begin = ['etcdctl'];
    assert.deepEqual(plain, [...begin, '--endpoints=http://a:2379,http://b:2379', 'get', 'x']);
    const encrypted = etcdctlCommand(anInspectedPod(1, { tls: TLS }), ['https://a:2379'], ['get', 'x']);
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
    const { volumes } = Object(
      templateOf(seen, anInspectedPod(0, { tls: TLS }), { task: 'etcdctl', image: '' }).spec,
    );
    assert.match(volumes[0].projected.sources[0].secret.name, /^demo-agent/);
    assert.ok(
      etcdctlCommand(anInspectedPod(0, { tls: TLS }), [], [], 'agent').includes(
        '--key=/etc/quorate/tls/agent/tls.key',
      ),
    );
  });
});
