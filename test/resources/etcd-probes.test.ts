import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { parseEtcdVersion, TESTED_ETCD_VERSIONS } from '../../src/model/etcd-version.ts';
import { type EtcdProbes, etcdProbesOf } from '../../src/resources/etcd-probes.ts';

function probesOf(text: string): EtcdProbes {
  const version = parseEtcdVersion(text);
  assert.ok(version !== undefined);
  return etcdProbesOf(version);
}

describe('the probes of etcd', () => {
  for (const version of [...TESTED_ETCD_VERSIONS, '3.5.19', '3.6.0']) {
    it(`query the agent for the startup of etcd ${version}, and then etcd’s metrics listener`, () => {
      const { startupProbe, livenessProbe, readinessProbe } = probesOf(version);
      assert.deepEqual(handlerOf(startupProbe), { httpGet: { path: '/started?wait=20s', port: 2382 } });
      assert.deepEqual(handlerOf(livenessProbe), { httpGet: { path: '/livez', port: 2381 } });
      assert.deepEqual(handlerOf(readinessProbe), { httpGet: { path: '/readyz', port: 2381 } });
    });
  }

  it('query the agent for readiness if etcd reports learners as ready', () => {
    const { livenessProbe, readinessProbe } = probesOf('3.5.18');
    assert.deepEqual(handlerOf(livenessProbe), { httpGet: { path: '/livez', port: 2381 } });
    assert.deepEqual(handlerOf(readinessProbe), { httpGet: { path: '/readyz', port: 2382 } });
  });

  it('use a TCP liveness check if etcd has no usable /livez', () => {
    const { livenessProbe } = probesOf('3.5.9');
    assert.deepEqual(handlerOf(livenessProbe), { tcpSocket: { port: 2381 } });
  });

  it('tolerate the defragmentation of 8 GB on a slow disk, at 36 s per GB', () => {
    const { periodSeconds = 0, timeoutSeconds = 0, failureThreshold = 0 } = probesOf('3.6.16').livenessProbe;
    assert.ok(Math.min(periodSeconds, timeoutSeconds) * failureThreshold > 8 * 36);
  });

  it('let etcd wait at the gate for at least a year', () => {
    const { periodSeconds = 0, failureThreshold = 0 } = probesOf('3.6.16').startupProbe;
    assert.ok(periodSeconds * failureThreshold >= 365 * 24 * 3600);
    assert.ok(failureThreshold < 2 ** 31);
  });
});

function handlerOf(probe: EtcdProbes['startupProbe']): object {
  const { periodSeconds: _, timeoutSeconds: _t, failureThreshold: _f, ...handler } = probe;
  return handler;
}
