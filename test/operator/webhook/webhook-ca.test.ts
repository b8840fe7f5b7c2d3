import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { Outcome } from '../../../src/adapters/kube/api-call-outcome.ts';
import { certificatesIn, isSignedBy } from '../../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../../src/adapters/pki/x509-issuer.ts';
import {
  CA_LIFE_MS,
  reconcileWebhookCa,
  type WebhookCa,
  type WebhookCaResult,
} from '../../../src/operator/webhook/webhook-ca.ts';
import { SECRET } from '../../../src/resources/kubernetes-resource-kinds.ts';
import { type FakeRecords, fakeRecords } from '../../adapters/controller-runtime/election/fake-records.ts';
import type { AnyLiveObject, AnyModel } from '../../support/any-object.ts';

const NOW_MS = Date.parse('2026-05-01T12:00:00Z');
const SECRET_NAME = { namespace: 'here', name: 'ours' };
const LEAF = {
  commonName: 'x',
  dnsNames: ['x.here.svc'],
  ipAddresses: [],
  usages: ['server'] as const,
  lifeMs: 1e9,
};

/** The empty Secret that the Helm chart creates. */
const EMPTY_SECRET: AnyLiveObject = {
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { ...SECRET_NAME, uid: 'u', resourceVersion: '1', labels: { kept: 'yes' } },
  type: 'Opaque',
};

function recordsWith(secret?: AnyLiveObject): FakeRecords {
  const records = fakeRecords();
  records.put(SECRET_NAME.name, secret);
  return records;
}

function reconcile(records: FakeRecords, nowMs = NOW_MS): Promise<WebhookCaResult> {
  return reconcileWebhookCa(
    { records, issueCa, nowMs: () => nowMs },
    SECRET_NAME,
    AbortSignal.timeout(10_000),
  );
}

async function reconciledCa(records: FakeRecords, nowMs = NOW_MS): Promise<WebhookCa> {
  const found = await reconcile(records, nowMs);
  assert.ok(found.kind === 'kept', JSON.stringify(found));
  return found.ca;
}

describe('the CA of the webhook', () => {
  it('is created if there is none, with or without the empty Secret from the chart', async () => {
    for (const records of [fakeRecords(), recordsWith(EMPTY_SECRET)]) {
      const created = await reconciledCa(records);
      assert.deepEqual(await reconciledCa(records), created);
      assert.equal(certificatesIn(created.bundle).length, 1);
    }
  });

  it('leaves the other fields of the Secret unchanged', async () => {
    const records = recordsWith(EMPTY_SECRET);
    await reconciledCa(records);
    assert.deepEqual(
      [records.get('ours')?.metadata.labels, records.get('ours')?.['type']],
      [{ kept: 'yes' }, 'Opaque'],
    );
  });

  it('is shared by all replicas: a replica that loses the race uses the stored CA', async () => {
    for (const empty of [undefined, EMPTY_SECRET]) {
      const records = recordsWith(empty);
      const before = await records.read(SECRET, SECRET_NAME, AbortSignal.timeout(10_000));
      const first = await reconciledCa(records);
      // The second replica read the Secret before the first replica wrote it.
      const readings = [before];
      const read: FakeRecords['read'] = async (...how): Promise<Outcome<AnyModel>> =>
        readings.shift() ?? records.read(...how);
      assert.deepEqual(await reconciledCa({ ...records, read }), first);
    }
  });

  it('is renewed after two thirds of its lifetime, and stays trusted until it expires', async () => {
    const records = fakeRecords();
    const first = await reconciledCa(records);
    const second = await reconciledCa(records, NOW_MS + CA_LIFE_MS * 0.7);
    assert.notEqual(second.pair.certificate, first.pair.certificate);
    const shown = await issueLeaf(first.pair, LEAF, NOW_MS);
    const next = await issueLeaf(second.pair, LEAF, NOW_MS);
    assert.deepEqual(
      [shown, next].map(({ certificate }) => isSignedBy(certificate, second.bundle)),
      [true, true],
    );
    const third = await reconciledCa(records, NOW_MS + CA_LIFE_MS * 1.5);
    assert.equal(certificatesIn(third.bundle).length, 2);
    assert.equal(isSignedBy(shown.certificate, third.bundle), false);
  });

  it('is re-created if the Secret contains no CA that can sign', async () => {
    const records = fakeRecords();
    const first = await reconciledCa(records);
    const stored = records.get('ours') ?? assert.fail();
    records.put('ours', { ...stored, data: { 'ca.crt': 'AAAA', 'ca.key': 'AAAA' } });
    assert.notDeepEqual(await reconciledCa(records), first);
  });

  it('is not overwritten while the Secret cannot be read', async () => {
    const records = recordsWith(EMPTY_SECRET);
    const before = structuredClone(records.get('ours'));
    const unreadable: FakeRecords = { ...records, read: async () => ({ kind: 'unknown', why: 'no answer' }) };
    assert.deepEqual(await reconcile(unreadable), { kind: 'failed', why: 'Secret ours: no answer' });
    assert.deepEqual(records.get('ours'), before);
  });
});
