import type { LeafName } from '../../model/mounted-certificate-state.ts';

/** The expiry time of a certificate. */
export type Expiry = {
  readonly certificate: 'authority' | LeafName;
  readonly secret: string;
  readonly notAfterMs: number;
};
