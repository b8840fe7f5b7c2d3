import { MemberCertificates } from '../../src/agent/tls/member-certificates.ts';
import { aManualClock } from './a-clock.ts';
import { anAgentConfig } from './an-agent-config.ts';
import { captureLog } from './captured-log.ts';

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
