import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { BlobServiceClient, StorageSharedKeyCredential } from '@azure/storage-blob';
import { AZURITE, ensureNpmTool } from '../../scripts/tools/ensure-npm-tool.ts';
import type { AzureSettings } from '../../src/adapters/backup-store/store-settings.ts';
import type { KeyPair } from '../../src/adapters/pki/certificate-types.ts';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { startServer } from './server-process.ts';

const PORT = 10_000;
const ACCOUNT = 'tester';
const ACCOUNT_KEY = Buffer.alloc(64, 'key').toString('base64');
const HOUR_MS = 3_600_000;

export const AZURE_OWNER = new StorageSharedKeyCredential(ACCOUNT, ACCOUNT_KEY);

/** Returns the settings of an empty container in Azurite. With `https`, the server also accepts OAuth tokens. */
export async function startAzureServer(
  t: TestContext,
  scheme: 'http' | 'https' = 'http',
): Promise<AzureSettings> {
  const program = await ensureNpmTool(AZURITE);
  const { address } = await startServer(
    t,
    PORT,
    async ({ address, folder }) => {
      const args = ['--blobHost', address, '--blobPort', String(PORT), '--location', folder, '--silent'];
      if (scheme === 'https') {
        const { certificate, key } = await trustedCertificate(address);
        writeFileSync(join(folder, 'tls.crt'), certificate);
        writeFileSync(join(folder, 'tls.key'), key);
        args.push('--oauth', 'basic', '--cert', join(folder, 'tls.crt'), '--key', join(folder, 'tls.key'));
      }
      return [process.execPath, program, ...args, '--skipApiVersionCheck', '--disableTelemetry'];
    },
    { AZURITE_ACCOUNTS: `${ACCOUNT}:${ACCOUNT_KEY}` },
  );
  const endpoint = `${scheme}://${address}:${PORT}/${ACCOUNT}`;
  await new BlobServiceClient(endpoint, AZURE_OWNER).createContainer('backups');
  return {
    kind: 'azure',
    account: ACCOUNT,
    container: 'backups',
    path: '',
    endpoint,
    accountKey: ACCOUNT_KEY,
  };
}

/** Returns a server certificate that this process trusts from now on. */
export async function trustedCertificate(address: string): Promise<KeyPair> {
  const ca = await issueCa(`CA of ${address}`, Date.now(), HOUR_MS);
  setDefaultCACertificates([...getCACertificates(), ca.certificate]);
  const request = { commonName: address, dnsNames: [], ipAddresses: [address], lifeMs: HOUR_MS };
  return issueLeaf(ca, { ...request, usages: ['server'] }, Date.now());
}
