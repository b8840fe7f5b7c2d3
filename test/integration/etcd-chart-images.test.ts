/** Values written for the Bitnami chart name only parts of an image, and rely on Bitnami's defaults for the others. */

import assert from 'node:assert/strict';
import { it } from 'node:test';
import { REPOSITORY_DEFAULT as UPSTREAM } from '../../src/api/validation/image-rules.ts';
import { DEFAULT_ETCD_VERSION as DEFAULT } from '../../src/model/etcd-version.ts';
import { findRefusals, render } from './render-etcd-chart.ts';

const HUB = 'docker.io';
const MIRROR = 'mirror.example';
const LEGACY = 'bitnamilegacy/etcd';
const OLD = '3.5.9-debian-11-r4';
const DIGEST = `sha256:${'a'.repeat(64)}`;

const CASES: readonly (readonly [image: object, version: string, expected: string | RegExp])[] = [
  [{ registry: HUB }, '', `${UPSTREAM}:v${DEFAULT}`],
  [{ registry: MIRROR }, '', `${MIRROR}/coreos/etcd:v${DEFAULT}`],
  [{ tag: 'v3.5.35' }, '', `${UPSTREAM}:v3.5.35`],
  [{ tag: OLD }, '', `${LEGACY}:${OLD}`],
  [{ tag: '3.5.21' }, '', `${LEGACY}:3.5.21`],
  [{ tag: 3.5 }, '', `${LEGACY}:3.5`],
  [{ tag: '3.6.16-debian-12-r0' }, '', `${UPSTREAM}:v3.6.16`],
  [{ registry: MIRROR, tag: OLD }, '', `${MIRROR}/bitnami/etcd:${OLD}`],
  [{ registry: HUB, repository: 'bitnami/etcd', tag: OLD }, '', `${HUB}/${LEGACY}:${OLD}`],
  [{ repository: LEGACY }, '', `${LEGACY}:3.6.4-debian-12-r3`],
  [{ repository: LEGACY }, '3.5.21', `${LEGACY}:3.5.21`],
  [{ repository: LEGACY }, '3.5.35', `${UPSTREAM}:v3.5.35`],
  [{ repository: LEGACY, tag: 'v3.5.21' }, '', `${UPSTREAM}:v3.5.21`],
  [{ repository: LEGACY, digest: DIGEST }, '3.5.21', `${LEGACY}@${DIGEST}`],
  [{ registry: MIRROR, repository: LEGACY }, '', `${MIRROR}/${LEGACY}:3.6.4-debian-12-r3`],
  [
    { registry: MIRROR, repository: LEGACY },
    '3.5.35',
    /^image.repository .* never published .* Set image.tag/,
  ],
  [{ registry: HUB, repository: 'team/etcd', tag: '3.5.25-r1' }, '', `${HUB}/team/etcd:3.5.25-r1`],
  [{ repository: `${MIRROR}:5000/etcd` }, '', `${MIRROR}:5000/etcd:v${DEFAULT}`],
  [{ repository: 'team/etcd', tag: 'latest' }, '', /^image.tag .* Set version/],
  [{ repository: 'team/etcd:v3.5.35' }, '', /^image gives the invalid image name/],
  [{ digest: DIGEST }, '', /^image.tag or image.digest .* Set version/],
  [{ tag: OLD }, '3.5.35', /^version is 3.5.35, but image.tag is for etcd 3.5.9/],
  [{ tag: '3.4.14-debian-10-r44' }, '', /selects etcd 3.4.14/],
];

for (const [image, version, expected] of CASES) {
  it(`${JSON.stringify(image)} with version "${version}" gives ${expected}`, () => {
    if (typeof expected === 'string') {
      assert.equal(render({ image, version }).etcd.image, expected);
    } else {
      assert.match(findRefusals({ image, version }).join('\n'), expected);
    }
  });
}

it('does not move an image of another registry to Bitnami’s default registry', () => {
  const { pod } = render({
    global: { imageRegistry: HUB },
    agent: { image: { repository: `${MIRROR}/quorate` } },
  });
  assert.match(pod.initContainers[0].image, /^mirror\.example\/quorate:/);
});

it('uses probes that old patch releases of etcd 3.5 answer correctly', () => {
  const { etcd } = render({ image: { tag: OLD } });
  assert.deepEqual(
    [etcd.livenessProbe.tcpSocket, etcd.readinessProbe.httpGet],
    [{ port: 2381 }, { path: '/readyz', port: 2382 }],
  );
  assert.equal(render({ version: '3.5.12' }).etcd.livenessProbe.httpGet.path, '/livez');
});

it('changes the owner of the volume with the agent image, instead of a withdrawn or incomplete image', () => {
  for (const image of [
    {},
    { repository: 'team/shell' },
    { registry: HUB, repository: 'bitnami/os-shell', tag: 11 },
  ]) {
    const [owner, agent] = render({ volumePermissions: { enabled: true, image } }).pod.initContainers;
    assert.deepEqual([owner.name, owner.image], ['volume-owner', agent.image]);
  }
});

it('gives a Bitnami image the user, the variables and the directories that its scripts expect', () => {
  const disabled = { enabled: false };
  const { etcd, pod } = render({
    image: { tag: OLD },
    podSecurityContext: disabled,
    containerSecurityContext: disabled,
  });
  assert.equal(pod.securityContext.runAsUser, 1001);
  assert.partialDeepStrictEqual(etcd, {
    env: [
      { name: 'MY_POD_NAME' },
      { name: 'ETCD_ROOT_PASSWORD', valueFrom: { secretKeyRef: { name: 'shop-etcd' } } },
      { name: 'ETCD_ROOT_PASSWORD_FILE', value: '/opt/bitnami/etcd/secrets/etcd-root-password' },
    ],
    volumeMounts: [
      { mountPath: '/opt/bitnami/etcd/secrets' },
      { name: 'data', mountPath: '/bitnami/etcd' },
      { mountPath: '/tmp' },
    ],
  });
});
