import assert from 'node:assert/strict';
import { describe, it } from 'node:test';
import type { SecuritySpec } from '../../../../src/api/types/security-spec.ts';
import {
  needsNoCertificates,
  planTls,
  type TlsView,
} from '../../../../src/operator/cluster/plan/plan-tls.ts';
import { PLAIN, type TlsMode } from '../../../../src/resources/tls-mode.ts';

const ON: TlsMode = { client: 'tls', peer: 'tls' };
const INTERMEDIATE: TlsMode = { client: 'both', peer: 'prepared' };

const SETTLED: Omit<TlsView, 'security' | 'template'> = {
  isSettled: true,
  served: undefined,
  listedInOutage: undefined,
  mayAuthBeOn: false,
  haveClientsHadTime: true,
};
const UNSETTLED: typeof SETTLED = { ...SETTLED, isSettled: false };

/** Returns every mode that a settled cluster passes through. */
function modesFrom(security: SecuritySpec, from: TlsMode, state = SETTLED): readonly TlsMode[] {
  const modes: TlsMode[] = [];
  for (let template = from; ; ) {
    const { mode } = planTls({ security, template, ...state });
    if (mode.client === template.client && mode.peer === template.peer) {
      return modes;
    }
    modes.push(mode);
    template = mode;
  }
}

describe('the switch to TLS', () => {
  it('needs no intermediate step for a new cluster', () => {
    assert.deepEqual(planTls({ security: { tls: {} }, template: null, ...UNSETTLED }).mode, ON);
    assert.deepEqual(planTls({ security: {}, template: null, ...UNSETTLED }).mode, PLAIN);
  });

  it('passes through a mode that is compatible with both ends, in either direction', () => {
    assert.deepEqual(modesFrom({ tls: {} }, PLAIN), [INTERMEDIATE, ON]);
    assert.deepEqual(modesFrom({ tls: { enabled: false } }, ON), [INTERMEDIATE, PLAIN]);
    assert.deepEqual(modesFrom({ tls: { peerTLSEnabled: false } }, PLAIN), [
      { client: 'both', peer: 'plain' },
      { client: 'tls', peer: 'plain' },
    ]);
  });

  it('waits until every member has completed the current step', () => {
    for (const template of [PLAIN, INTERMEDIATE, ON]) {
      for (const security of [{ tls: {} }, {}]) {
        assert.deepEqual(planTls({ security, template, ...UNSETTLED }).mode, template);
      }
    }
  });

  it('waits for clients to switch, but only in the intermediate mode', () => {
    const early = { ...SETTLED, haveClientsHadTime: false };
    for (const security of [{ tls: {} }, {}]) {
      const { mode, isForClients } = planTls({ security, template: INTERMEDIATE, ...early });
      assert.deepEqual([mode, isForClients], [INTERMEDIATE, true]);
    }
    assert.deepEqual(modesFrom({ tls: {} }, PLAIN, early), [INTERMEDIATE]);
    assert.deepEqual(modesFrom({}, ON, early), [INTERMEDIATE]);
    const peersAlone = { tls: { clientTLSEnabled: false } };
    assert.deepEqual(modesFrom(peersAlone, PLAIN, early), [
      { client: 'plain', peer: 'prepared' },
      { client: 'plain', peer: 'tls' },
    ]);
  });

  it('can be reversed halfway', () => {
    assert.deepEqual(modesFrom({}, INTERMEDIATE), [PLAIN]);
  });

  it('is rolled back without waiting for a member that fails, but is not advanced', () => {
    const way = { ...UNSETTLED, template: INTERMEDIATE, served: PLAIN, haveClientsHadTime: false };
    assert.deepEqual(planTls({ security: {}, ...way }).mode, PLAIN);
    assert.deepEqual(planTls({ security: { tls: {} }, ...way }).mode, INTERMEDIATE);
    const last = { ...UNSETTLED, template: ON, served: INTERMEDIATE };
    assert.deepEqual(planTls({ security: {}, ...last }).mode, INTERMEDIATE);
  });

  it('keeps client TLS while authentication may be enabled, because agents authenticate by certificate', () => {
    const withAuth = { ...SETTLED, mayAuthBeOn: true };
    assert.deepEqual(modesFrom({}, ON, withAuth), [
      { client: 'tls', peer: 'prepared' },
      { client: 'tls', peer: 'plain' },
    ]);
    assert.deepEqual(modesFrom({}, INTERMEDIATE, withAuth), [{ client: 'both', peer: 'plain' }]);
    assert.deepEqual(modesFrom({ tls: {} }, PLAIN, withAuth), [INTERMEDIATE, ON]);
  });

  it('needs certificates from its first step to its last', () => {
    const needs = (security: SecuritySpec, template: TlsMode): boolean =>
      !needsNoCertificates(planTls({ security, template, ...SETTLED }));
    assert.deepEqual(
      [needs({ tls: {} }, PLAIN), needs({}, ON), needs({}, INTERMEDIATE), needs({}, PLAIN)],
      [true, true, false, false],
    );
  });
});
