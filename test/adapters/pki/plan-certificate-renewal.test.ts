import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import {
  type LeafView,
  planCertificateRenewal,
  type StoredLeaf,
} from '../../../src/adapters/pki/plan-certificate-renewal.ts';
import { BACKDATED_MS } from '../../../src/adapters/pki/validity.ts';

const DAY_MS = 86_400_000;
const NOW_MS = 1_000 * DAY_MS;
const REQUEST = {
  commonName: 'etcd-peer',
  dnsNames: ['a', 'b'],
  ipAddresses: [],
  usages: ['server', 'client'],
  lifeMs: 90 * DAY_MS,
} as const;
const { lifeMs: _, ...SAME } = REQUEST;

function stored(fields: Partial<StoredLeaf> = {}): StoredLeaf {
  const facts = {
    ...SAME,
    isCa: false,
    notBeforeMs: NOW_MS,
    notAfterMs: NOW_MS + 90 * DAY_MS,
    fingerprint: 'f',
  };
  return { facts, hasItsKey: true, isCurrent: true, hasTrust: true, ...fields };
}

function plan(fields: Partial<LeafView> = {}) {
  return planCertificateRenewal({
    nowMs: NOW_MS,
    stored: stored(),
    request: REQUEST,
    isRotated: true,
    periodMs: undefined,
    ...fields,
  });
}

function whyOf(fields: Partial<LeafView>): string {
  const step = plan(fields);
  return step.kind === 'issue' ? step.why : step.kind;
}

describe('planCertificateRenewal', () => {
  it('does nothing until two thirds of the lifetime have passed, and returns that time', () => {
    assert.deepEqual(plan(), { kind: 'rest', againAtMs: NOW_MS + 60 * DAY_MS });
    assert.equal(whyOf({ nowMs: NOW_MS + 60 * DAY_MS }), 'Expiring');
  });

  it('renews after the rotation period, but no later than after two thirds of the lifetime', () => {
    assert.equal(whyOf({ periodMs: 7 * DAY_MS, nowMs: NOW_MS + BACKDATED_MS + 7 * DAY_MS }), 'Expiring');
    assert.equal(whyOf({ periodMs: 365 * DAY_MS, nowMs: NOW_MS + 60 * DAY_MS }), 'Expiring');
  });

  it('does not renew a new certificate again if the period is shorter than its backdating', () => {
    assert.equal(whyOf({ periodMs: 60_000, nowMs: NOW_MS + BACKDATED_MS }), 'rest');
  });

  it('renews only on expiry if rotation is disabled', () => {
    assert.equal(whyOf({ isRotated: false, nowMs: NOW_MS + 89 * DAY_MS }), 'rest');
    assert.equal(whyOf({ isRotated: false, nowMs: NOW_MS + 90 * DAY_MS }), 'Expired');
  });

  it('compares IP addresses regardless of their notation', () => {
    const { facts } = stored();
    const written = ['127.0.0.1', '2001:DB8:0:0:0:0:0:7', '0:0:0:0:0:FFFF:C0A8:1'];
    const held = stored({ facts: { ...facts, ipAddresses: written } });
    const request = { ...REQUEST, ipAddresses: ['2001:db8::7', '::ffff:c0a8:1', '127.0.0.1'] };
    assert.equal(whyOf({ stored: held, request }), 'rest');
    const odd = stored({ facts: { ...facts, ipAddresses: ['<invalid>', ...written.slice(1)] } });
    assert.equal(whyOf({ stored: odd, request }), 'NamesChanged');
    const other = { ...request, ipAddresses: ['2001:db8::8', '::ffff:c0a8:1', '127.0.0.1'] };
    assert.equal(whyOf({ stored: held, request: other }), 'NamesChanged');
  });

  it('reissues a certificate that is missing, unreadable, without its key, or from an old CA', () => {
    assert.equal(whyOf({ stored: null }), 'Missing');
    assert.equal(whyOf({ stored: 'unreadable' }), 'Unreadable');
    assert.equal(whyOf({ stored: stored({ hasItsKey: false }) }), 'Unreadable');
    assert.equal(whyOf({ stored: stored({ isCurrent: false }) }), 'NewAuthority');
  });

  it('reissues for other names or usages, but not for another order', () => {
    assert.equal(whyOf({ request: { ...REQUEST, dnsNames: ['a', 'b', 'c'] } }), 'NamesChanged');
    assert.equal(whyOf({ request: { ...REQUEST, dnsNames: ['a'] } }), 'NamesChanged');
    assert.equal(whyOf({ request: { ...REQUEST, usages: ['server'] } }), 'NamesChanged');
    assert.equal(whyOf({ request: { ...REQUEST, dnsNames: ['b', 'a'] } }), 'rest');
  });

  it('updates only the trust bundle if the certificate is still current', () => {
    assert.equal(whyOf({ stored: stored({ hasTrust: false }) }), 'store-trust');
  });
});
