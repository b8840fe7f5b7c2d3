import { MemberCertificates } from '../../src/agent/tls/member-certificates.ts';
import { anAgentConfig } from './agent-config-fixture.ts';
import { captureLog } from './captured-log.ts';
import { aManualClock } from './manual-clock.ts';

/** Returns the certificates of a member that does not use TLS. */
export function noCertificates(): MemberCertificates {
  return new MemberCertificates({
    settings: anAgentConfig().tls,
    loadedCasPath: '/nowhere/started.json',
    clock: aManualClock(),
    logger: captureLog().logger,
    onChange: () => undefined,
  });
}
