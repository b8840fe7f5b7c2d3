import assert from 'node:assert/strict';
import type { KeyPair } from '../../../src/adapters/pki/certificate-types.ts';
import type { ReconciledCertificates } from '../../../src/operator/tls/certificate-reconcile-types.ts';
import type { CertificateOutcome } from '../../../src/operator/tls/certificate-reconciler.ts';
import { CLIENT_RELOAD_MS } from '../../../src/operator/tls/plan-ca-rotation.ts';
import type { aTlsCluster } from './tls-cluster-fixture.ts';

export type Cluster = ReturnType<typeof aTlsCluster>;

export function provideLeaf(cluster: Cluster, pair: KeyPair, by: KeyPair): void {
  cluster.putSecret('own-tls', { 'tls.crt': pair.certificate, 'tls.key': pair.key });
  cluster.putSecret('own-ca', { 'ca.crt': by.certificate });
}

export function reasonOf(outcome: CertificateOutcome): string | undefined {
  return 'problem' in outcome ? outcome.problem?.reason : outcome.kind;
}

/**
 * Alternates reconciles with member restarts until no rotation is in progress, and asserts that no member is ever
 * disconnected.
 */
export async function settle(cluster: Cluster): Promise<void> {
  let quietPasses = 0;
  for (let round = 0; quietPasses < QUIET_PASSES; round++) {
    assert.ok(round < ROUNDS_MAX, 'the rotation does not finish');
    const result = await cluster.reconcile();
    assert.ok(result.kind === 'kept', JSON.stringify(result));
    cluster.advance(CLIENT_RELOAD_MS);
    const member = cluster.members[round % 3];
    assert.ok(member !== undefined);
    if (round % 2 === 0) {
      cluster.reloadFiles(member);
    } else {
      cluster.restart(member);
    }
    assert.ok(cluster.isMutuallyTrusted(), `round ${round}`);
    quietPasses = isAtRest(result) ? quietPasses + 1 : 0;
  }
}

/** Within this many rounds, every member reloads its files and restarts. */
const QUIET_PASSES = 6;
const ROUNDS_MAX = 60;

function isAtRest({ step, trustStep }: ReconciledCertificates): boolean {
  return [step, trustStep].every((each) => each.kind === 'rest' && each.waitingFor === undefined);
}
