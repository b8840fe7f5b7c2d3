import type { KeyPair, LeafRequest } from './certificate-types.ts';

/** Issues certificates. The library is loaded on first use, because most operators never issue any. */
export const lazyIssuer = {
  ca: async (commonName: string, nowMs: number, lifeMs: number): Promise<KeyPair> => {
    const { issueCa } = await import('./x509-issuer.ts');
    return issueCa(commonName, nowMs, lifeMs);
  },
  leaf: async (ca: KeyPair, request: LeafRequest, nowMs: number): Promise<KeyPair> => {
    const { issueLeaf } = await import('./x509-issuer.ts');
    return issueLeaf(ca, request, nowMs);
  },
};
