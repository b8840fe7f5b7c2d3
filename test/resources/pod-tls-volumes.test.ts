import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { tlsVolumes } from '../../src/resources/backup/job-volumes.ts';
import { clusterObjects } from '../../src/resources/cluster-objects.ts';
import { podTemplate } from '../../src/resources/pod-template.ts';
import {
  PLAIN,
  type ResolvedTls,
  type TlsMode,
  tlsAnnotationOf,
  tlsModeIn,
} from '../../src/resources/tls-mode.ts';
import { aResolvedSpec, aStatefulSetOptions, TLS } from './resolved-spec-fixture.ts';

const SPEC = { security: { tls: {} } };

function environmentOf(tls: ResolvedTls): Readonly<Record<string, string | undefined>> {
  const { initContainers } = podTemplate(aResolvedSpec(SPEC, {}, {}, tls)).spec;
  const env = initContainers[0]?.env ?? [];
  return Object.fromEntries(env.map((each) => [each.name, 'value' in each ? each.value : undefined]));
}

describe('TLS in the Pods', () => {
  it('is recorded in one annotation, which can be parsed again', () => {
    const modes: readonly TlsMode[] = [
      PLAIN,
      { client: 'both', peer: 'prepared' },
      { client: 'tls', peer: 'tls' },
      { client: 'tls', peer: 'plain' },
      { client: 'tls', peer: 'tls', aside: ['demo-server-tls', 'demo-agent-tls'] },
    ];
    for (const mode of modes) {
      assert.deepEqual(tlsModeIn(tlsAnnotationOf(mode)), mode);
    }
    assert.deepEqual(tlsModeIn(undefined), PLAIN);
    assert.deepEqual(tlsModeIn('client=ssl,peer=yes'), PLAIN);
  });

  it('never mounts a Secret of another owner, in member Pods or in Jobs', () => {
    const mode = { ...TLS, aside: ['demo-server-tls'] };
    const mounted = [podTemplate(aResolvedSpec(SPEC, {}, {}, mode)).spec, tlsVolumes('demo', mode)];
    for (const each of mounted) {
      const names = new Set(JSON.stringify(each).match(/demo-(server|agent)-tls[a-z-]*/g));
      assert.deepEqual([...names].toSorted(), ['demo-agent-tls', 'demo-server-tls-quorate']);
    }
  });

  it('does not mount the agent certificate in etcd, or the CA key in any container', () => {
    const template = podTemplate(aResolvedSpec(SPEC, {}, {}, TLS));
    const [etcd] = template.spec.containers;
    assert.deepEqual(
      etcd?.volumeMounts?.map(({ name }) => name).filter((name) => name.startsWith('tls-')),
      ['tls-client', 'tls-peer'],
    );
    assert.ok(!JSON.stringify(template).includes('demo-ca"'));
  });

  it('switches to https only at the end of the transition, when all members support it', () => {
    const transitional = environmentOf({ ...TLS, client: 'both', peer: 'prepared' });
    assert.deepEqual(
      [
        transitional['QUORATE_CLIENT_SCHEME'],
        transitional['QUORATE_PEER_SCHEME'],
        transitional['QUORATE_AGENT_CHANNEL'],
      ],
      ['http', 'http', 'either'],
    );
    const complete = environmentOf(TLS);
    assert.deepEqual(
      [complete['QUORATE_CLIENT_SCHEME'], complete['QUORATE_PEER_SCHEME'], complete['QUORATE_AGENT_CHANNEL']],
      ['https', 'https', 'tls'],
    );
  });

  it('requires the peer common name only if all certificates have it', () => {
    assert.equal(environmentOf({ ...TLS, isPeerNamed: false })['QUORATE_TLS_PEER_NAME'], undefined);
    assert.equal(environmentOf(TLS)['QUORATE_TLS_PEER_NAME'], 'etcd-peer');
  });

  it('restarts members when the trusted CAs change, but not for a new certificate', () => {
    const template = (peer: string) =>
      JSON.stringify(podTemplate(aResolvedSpec(SPEC, {}, {}, { ...TLS, trust: { ...TLS.trust, peer } })));
    assert.notEqual(template('a'), template('b'));
    assert.ok(!template('a').includes('serial'));
  });

  it('queries the agent for the startup probe, because the kubelet cannot query etcd', () => {
    const { startupProbe } = podTemplate(aResolvedSpec(SPEC, {}, {}, TLS)).spec.containers[0] ?? {};
    assert.deepEqual(startupProbe, { ...startupProbe, httpGet: { path: '/started?wait=20s', port: 2382 } });
  });

  it('adds nothing to a cluster without TLS', () => {
    const objects = clusterObjects(aResolvedSpec(), aStatefulSetOptions());
    assert.doesNotMatch(JSON.stringify(objects), /tls|TLS|2383|https/);
  });
});
