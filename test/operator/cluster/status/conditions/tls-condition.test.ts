import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import { expiryCondition } from '../../../../../src/operator/cluster/status/conditions/tls-condition.ts';
import type { Expiry } from '../../../../../src/operator/tls/certificate-reconcile-types.ts';

const NOW_MS = Date.parse('2026-05-01T12:00:00Z');
const DAY_MS = 86_400_000;

function expiring(inMs: number, certificate: Expiry['certificate'] = 'peer'): Expiry {
  return { certificate, secret: `demo-${certificate}-tls`, notAfterMs: NOW_MS + inMs };
}

describe('certificate expiry', () => {
  it('is not reported if it is far away, or if there are no certificates', () => {
    assert.equal(expiryCondition([], NOW_MS), undefined);
    assert.equal(expiryCondition([expiring(30 * DAY_MS)], NOW_MS), undefined);
  });

  it('is reported 30, 7 and 1 days ahead, with a message that is constant in between', () => {
    const sentences = [30, 29, 7, 6, 1, 0.5].map(
      (days) => expiryCondition([expiring(days * DAY_MS - 1)], NOW_MS)?.message.split('Z')[1],
    );
    assert.match(sentences[0] ?? '', /less than 30 days/);
    assert.match(sentences[2] ?? '', /less than 7 days/);
    assert.match(sentences[4] ?? '', /less than a day/);
    assert.equal(new Set(sentences).size, 3);
    const at = (nowMs: number) => expiryCondition([expiring(6 * DAY_MS)], nowMs)?.message;
    assert.equal(at(NOW_MS), at(NOW_MS + 3 * DAY_MS));
  });

  it('is reported for the certificate that expires first', () => {
    const found = expiryCondition([expiring(9 * DAY_MS), expiring(8 * DAY_MS, 'server')], NOW_MS);
    assert.match(found?.message ?? '', /server certificate in Secret demo-server-tls/);
    assert.equal(found?.status, 'True');
  });

  it('names the Secret in which the user must store a new certificate', () => {
    const found = (certificate: Expiry['certificate']) =>
      expiryCondition([expiring(DAY_MS, certificate)], NOW_MS, 'own-tls')?.message ?? '';
    assert.match(found('server'), /in Secret own-tls expires .* Store a new certificate/);
    assert.match(found('authority'), /in Secret demo-authority-tls expires .* spec\.security\.tls/);
  });

  it('is a failure once it has passed', () => {
    const found = expiryCondition([expiring(-1)], NOW_MS);
    assert.deepEqual([found?.status, found?.reason], ['False', 'CertificateExpired']);
  });
});
