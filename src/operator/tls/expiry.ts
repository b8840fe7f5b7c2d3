import type { LeafName } from '../../model/certificates.ts';

/** Until when a certificate is valid. */
export type Expiry = {
  readonly certificate: 'authority' | LeafName;
  readonly secret: string;
  readonly notAfterMs: number;
};
