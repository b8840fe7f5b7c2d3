import type { KeyPair, LeafRequest } from '../../adapters/pki/certificate-types.ts';

/** Issues certificates. It is injected because the X.509 library is large. */
export type Issuer = {
  ca(commonName: string, nowMs: number, lifeMs: number): Promise<KeyPair>;
  leaf(ca: KeyPair, request: LeafRequest, nowMs: number): Promise<KeyPair>;
};
