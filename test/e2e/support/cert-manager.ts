/** Runs the controllers of cert-manager for the namespace of a test. Its webhook does not run. */

import { join } from 'node:path';
import { ensureOwnGoTool } from '../../../scripts/tools/ensure-go-tool.ts';
import { downloadGoModule } from '../../../scripts/tools/go-module.ts';
import { CERT_MANAGER } from '../../../scripts/tools/go-tools.ts';
import { installCrds, startController } from './host-controller.ts';
import type { Testbed } from './testbed.ts';

/** The name of a CA Issuer, and of the Secret with its CA. */
export const ISSUER = 'house-ca';

/** Starts cert-manager, and resolves once `ISSUER` is ready. */
export async function startCertManager(testbed: Testbed): Promise<AsyncDisposable> {
  const { kubectl, namespace } = testbed.space;
  const requiredBy = join(import.meta.dirname, '..', '..', '..', CERT_MANAGER.folder);
  const module = { module: 'github.com/cert-manager/cert-manager', requiredBy };
  await installCrds(
    testbed,
    join(await downloadGoModule(module, process.env, testbed.signal), 'deploy', 'crds'),
  );
  await using stack = new AsyncDisposableStack();
  stack.use(startController(testbed, await ensureOwnGoTool(CERT_MANAGER), [namespace]));
  // An installation of cert-manager adds this permission to the role `admin`.
  await kubectl.must([
    'create',
    'role',
    'certificates',
    '--verb=*',
    '--resource=certificates.cert-manager.io',
  ]);
  await kubectl.must([
    'create',
    'rolebinding',
    'certificates',
    '--role=certificates',
    '--group=system:authenticated',
  ]);
  const items = [
    certManagerObject('Issuer', 'self-signed', { selfSigned: {} }),
    certManagerObject('Certificate', ISSUER, {
      isCA: true,
      commonName: ISSUER,
      secretName: ISSUER,
      duration: '8760h',
      issuerRef: { name: 'self-signed' },
    }),
    certManagerObject('Issuer', ISSUER, { ca: { secretName: ISSUER } }),
  ];
  await kubectl.must(['create', '-f', '-'], {
    input: JSON.stringify({ apiVersion: 'v1', kind: 'List', items }),
  });
  await kubectl.must(['wait', `issuer/${ISSUER}`, '--for=condition=Ready', '--timeout=50s']);
  return stack.move();
}

export function certManagerObject(kind: 'Issuer' | 'Certificate', name: string, spec: object): object {
  return { apiVersion: 'cert-manager.io/v1', kind, metadata: { name }, spec };
}
