/** The etcd chart with certificates from cert-manager's own controllers. */

import { certManagerObject, ISSUER, startCertManager } from '../support/cert-manager.ts';
import { applySecret } from '../support/certificate-fixtures.ts';
import { e2eTest } from '../support/e2e-test.ts';
import { type HelmRelease, loseVolume, NAME, openRelease } from '../support/helm-release.ts';
import type { Testbed } from '../support/testbed.ts';
import { startWriter } from '../support/writer.ts';

/** Starts a writer that trusts only the CA of the Issuer, and has the client certificate of the release. */
async function startTrustingWriter(testbed: Testbed, { secret }: HelmRelease) {
  const { space } = testbed;
  const { data } = JSON.parse(await space.kubectl.must(['get', 'secret', `${NAME}-connection`, '-o=json']));
  await applySecret(space, 'writer', {
    ...Object.fromEntries(Object.entries<string>(data).map(([key, value]) => [key, atob(value)])),
    'ca.crt': await secret(ISSUER, 'tls.crt'),
    'tls.crt': await secret(`${NAME}-client-tls`, 'tls.crt'),
    'tls.key': await secret(`${NAME}-client-tls`, 'tls.key'),
  });
  return startWriter({ testbed, space, name: NAME }, [], 'writer');
}

e2eTest('with tls.issuerRef, a release forms and replaces a member', { minutes: 10 }, async (testbed) => {
  await using _certManager = await startCertManager(testbed);
  const release = await openRelease(testbed);
  await release.apply({ tls: { enabled: true, issuerRef: { name: ISSUER } } });
  const writer = await startTrustingWriter(testbed, release);
  await writer.section('lost volume');
  await loseVolume(testbed, `${NAME}-1`);
  await writer.untilMore(20);
  await writer.finish();
});

e2eTest('a Certificate of the parent chart fills tls.existingSecret', { minutes: 10 }, async (testbed) => {
  const { space } = testbed;
  await using _certManager = await startCertManager(testbed);
  const release = await openRelease(testbed);
  const domain = `${space.namespace}.svc.cluster.local`;
  const certificate = certManagerObject('Certificate', 'provided', {
    secretName: 'provided',
    commonName: 'etcd',
    dnsNames: [`${NAME}.${domain}`, `*.${NAME}-headless.${domain}`],
    usages: ['digital signature', 'server auth', 'client auth'],
    issuerRef: { name: ISSUER },
  });
  release.bundle(certificate);
  await release.apply({ tls: { enabled: true, existingSecret: 'provided' } });
  await release.untilReady(3);
  // The hook ran before the certificate existed, so this also checks that the connection Secret got the CA later.
  const writer = await startWriter({ testbed, space, name: NAME }, [], `${NAME}-connection`);
  await writer.untilMore(20);
  await writer.finish();
});
