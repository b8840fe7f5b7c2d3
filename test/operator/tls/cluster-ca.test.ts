import assert from 'node:assert/strict';
import { before, describe, it } from 'node:test';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import { planCertificateRenewal } from '../../../src/adapters/pki/plan-certificate-renewal.ts';
import { readCertificate } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import { desiredLeavesOf } from '../../../src/cluster/desired-leaves.ts';
import { leafSecret } from '../../../src/cluster/tls-secrets.ts';
import {
  type ClusterCa,
  caSecretOf,
  factsOf,
  readCa,
  readLeaf,
  trustBundleOf,
  withoutKeyOf,
} from '../../../src/operator/tls/cluster-ca.ts';
import { objectNamesOf } from '../../../src/resources/object-names.ts';
import type { AnyLiveObject, AnyObject } from '../../support/any-object.ts';

const NOW_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;
const METADATA = { name: 'demo-ca', namespace: 'shop', labels: {} };
const LEAVES = desiredLeavesOf(objectNamesOf('demo'), 'shop', ['cluster.local'], {});

let one: KeyPair;
let other: KeyPair;

before(async () => {
  one = await issueCa('one', NOW_MS, 3650 * DAY_MS);
  other = await issueCa('other', NOW_MS, 3650 * DAY_MS);
});

function asLive(object: AnyObject): AnyLiveObject {
  return { ...object, metadata: { ...object.metadata, uid: 'u', resourceVersion: '1' } };
}

describe('the CA Secret', () => {
  it('round-trips every phase of a rotation', () => {
    const rest = { sinceMs: NOW_MS, provided: undefined };
    const provided = { bundle: other.certificate, isWithOwn: true, sinceMs: NOW_MS };
    const phases: readonly ClusterCa[] = [
      { ...rest, current: one, next: undefined, previous: undefined, answered: '' },
      { ...rest, current: one, next: other, previous: undefined, answered: 'may' },
      { ...rest, current: other, next: undefined, previous: one.certificate, answered: 'may' },
      { ...rest, current: one, next: undefined, previous: undefined, answered: '', provided },
    ];
    for (const phase of phases) {
      assert.deepEqual(readCa(asLive(caSecretOf(METADATA, phase))), phase);
    }
  });

  it('has the same bundle before and after the next CA starts to sign, so that members need not restart', () => {
    const base = { sinceMs: NOW_MS, answered: '', provided: undefined };
    const before: ClusterCa = { ...base, current: one, next: other, previous: undefined };
    const after: ClusterCa = { ...base, current: other, next: undefined, previous: one.certificate };
    assert.equal(trustBundleOf(before, 'peer'), trustBundleOf(after, 'peer'));
  });

  it('trusts the own CA for agents and users, and only the user-provided CA for peers', () => {
    const provided = { bundle: other.certificate, isWithOwn: false, sinceMs: 0 };
    const ca: ClusterCa = {
      current: one,
      next: undefined,
      previous: undefined,
      sinceMs: 0,
      answered: '',
      provided,
    };
    assert.equal(trustBundleOf(ca, 'peer'), other.certificate);
    assert.equal(trustBundleOf(ca, 'agent'), one.certificate);
    const both = [one.certificate, other.certificate].toSorted().join('');
    assert.equal(trustBundleOf(ca, 'client'), both);
    const switching = { ...ca, provided: { ...provided, isWithOwn: true } };
    assert.equal(trustBundleOf(switching, 'peer'), both);
  });

  it('contains no copy of a user-provided key', () => {
    const ca: ClusterCa = {
      current: one,
      next: other,
      previous: undefined,
      sinceMs: 0,
      answered: '',
      provided: undefined,
    };
    const secret = asLive(caSecretOf(METADATA, withoutKeyOf(ca, one.certificate)));
    assert.ok(!JSON.stringify(secret).includes(Buffer.from(one.key).toString('base64')));
    assert.equal(readCa(secret)?.next?.key, other.key);
  });

  it('cannot sign with a missing or mismatched key', () => {
    const ca = { next: undefined, previous: undefined, sinceMs: 0, answered: '', provided: undefined };
    for (const key of ['', other.key, 'nonsense']) {
      assert.equal(factsOf({ ...ca, current: { ...one, key } }).current.canSign, false);
    }
    assert.equal(factsOf({ ...ca, current: one }).current.canSign, true);
  });

  it('yields no CA if it was emptied', () => {
    assert.equal(readCa(asLive({ metadata: METADATA, data: { 'tls.crt': '' } })), undefined);
    assert.equal(readCa(asLive({ metadata: METADATA })), undefined);
  });
});

describe('a leaf Secret', () => {
  it('shows whether its certificate is from the current CA, and whether its trust bundle is current', async () => {
    const ca: ClusterCa = {
      current: one,
      next: undefined,
      previous: undefined,
      sinceMs: 0,
      answered: '',
      provided: undefined,
    };
    const [desired] = LEAVES;
    assert.ok(desired !== undefined);
    const leaf = await issueLeaf(one, desired.request, NOW_MS);
    const secret = asLive(leafSecret(METADATA, leaf, trustBundleOf(ca, 'peer')));
    const { stored } = readLeaf(secret, ca, 'peer') ?? {};
    assert.deepEqual([stored?.hasItsKey, stored?.isCurrent, stored?.hasTrust], [true, true, true]);
    const rotated = { ...ca, current: other, previous: one.certificate };
    const later = readLeaf(secret, rotated, 'peer')?.stored;
    assert.deepEqual([later?.isCurrent, later?.hasTrust], [false, false]);
  });
});

describe('the certificates of a cluster', () => {
  it('name every possible member without wildcards, because etcd checks them against the connecting peer (F81)', async () => {
    const peer = LEAVES.find(({ name }) => name === 'peer');
    assert.equal(peer?.request.dnsNames.length, 9);
    assert.ok(peer?.request.dnsNames.every((name) => !name.includes('*')));
    assert.equal(peer?.request.dnsNames[8], 'demo-8.demo-peer.shop.svc.cluster.local');
    assert.deepEqual(peer?.request.usages, ['server', 'client']);
  });

  it('name the Services in every common form', () => {
    const server = LEAVES.find(({ name }) => name === 'server');
    for (const name of ['demo-client', 'demo-client.shop', 'demo-client.shop.svc', 'localhost']) {
      assert.ok(server?.request.dnsNames.includes(name), name);
    }
  });

  it('add extra SANs, in any notation, only to the server certificate', async () => {
    const extraSANs = ['etcd.example.com', '*.Example.org', 'localhost', '192.0.2.7', '2001:DB8::7', '::1'];
    const leaves = desiredLeavesOf(objectNamesOf('demo'), 'shop', ['cluster.local'], { extraSANs });
    const request = leaves.find(({ name }) => name === 'server')?.request;
    assert.ok(request !== undefined);
    assert.deepEqual(request.dnsNames.slice(-3), ['localhost', 'etcd.example.com', '*.Example.org']);
    assert.deepEqual(request.ipAddresses, ['127.0.0.1', '::1', '192.0.2.7', '2001:DB8::7']);
    assert.deepEqual(
      leaves.filter(({ name }) => name !== 'server'),
      LEAVES.filter(({ name }) => name !== 'server'),
    );
    const facts = readCertificate((await issueLeaf(one, request, NOW_MS)).certificate);
    assert.ok(facts !== undefined);
    const stored = { facts, hasItsKey: true, isCurrent: true, hasTrust: true };
    const view = { nowMs: NOW_MS, stored, request, isRotated: true, periodMs: undefined };
    assert.equal(planCertificateRenewal(view).kind, 'rest', 'it is not reissued');
  });

  it('can be issued with the longest possible names', async () => {
    const cluster = 'a'.repeat(52);
    const leaves = desiredLeavesOf(objectNamesOf(cluster), 'b'.repeat(63), ['cluster.local'], {});
    for (const { request } of leaves) {
      assert.ok(request.commonName.length <= 64);
      assert.ok(request.dnsNames.every((name) => name.length <= 253));
      const leaf = await issueLeaf(one, request, NOW_MS);
      assert.deepEqual(readCertificate(leaf.certificate)?.dnsNames, request.dnsNames);
    }
  });

  it('have a lifetime of 1.5 times the rotation period', () => {
    const [year] = desiredLeavesOf(objectNamesOf('demo'), 'shop', ['cluster.local'], {
      rotationPeriod: '365d',
    });
    assert.equal(year?.request.lifeMs, 365 * 1.5 * DAY_MS);
    assert.equal(LEAVES[0]?.request.lifeMs, 90 * DAY_MS);
  });
});
