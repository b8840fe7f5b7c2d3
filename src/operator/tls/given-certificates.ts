/** Certificates of members that somebody else issues, and whether members could use them. */
import type { KeyPair, Usage } from '../../adapters/pki/certificate.ts';
import {
  certificatesIn,
  isKeyOf,
  leadsTo,
  readCertificate,
  validCertificatesIn,
} from '../../adapters/pki/read-certificate.ts';
import { isValidAt, validityText } from '../../adapters/pki/validity.ts';

/** The sides of a member whose certificates can be given. */
export const GIVEN_SIDES = ['server', 'peer'] as const;

export type GivenSide = (typeof GIVEN_SIDES)[number];

/** The certificates for both sides, and the CAs that signed them. */
export type GivenCertificates = {
  readonly server: KeyPair;
  readonly peer: KeyPair;
  /** PEM. */
  readonly ca: string;
};

/** What was found for one side. */
export type GivenTexts = {
  readonly certificate: string;
  readonly key: string;
  readonly ca: string;
  /** The Secrets that it comes from, for messages, such as `Secret own-tls`. */
  readonly certificateFrom: string;
  readonly caFrom: string;
  /** Who writes them: what people do about a fault there differs. */
  readonly remedies: Remedies;
};

/** What to do, each as a sentence. */
type Remedies = {
  /** About the certificate or its key. */
  readonly certificate: string;
  /** About the CAs that are trusted. */
  readonly ca: string;
};

/** Where people keep both in Secrets of their own. */
export const OWN_SECRETS: Remedies = {
  certificate: 'Store a certificate there, in PEM, with the key that was issued with it.',
  ca: 'Put the CA there that signed the members’ certificates, in PEM.',
};

type GivenNeed = {
  /** The DNS names of the members. */
  readonly hosts: readonly string[];
  readonly usages: readonly Usage[];
  readonly nowMs: number;
};

type GivenFinding =
  | { readonly kind: 'usable'; readonly pair: KeyPair; readonly ca: string }
  | { readonly kind: 'unusable'; readonly why: string };

/** Further names are only counted. */
const NAMES_TOLD_MAX = 2;

/**
 * Checks whether members could use the certificate, before any of them gets it. etcd reads its files at every
 * handshake (3.5–3.7), so a certificate that does not work would cut off running members.
 */
export function inspectGiven(given: GivenTexts, need: GivenNeed): GivenFinding {
  const chain = certificatesIn(given.certificate).join('');
  const ca = certificatesIn(given.ca).join('');
  const why = problemOf({ ...given, certificate: chain, ca }, need);
  return why === undefined
    ? { kind: 'usable', pair: { certificate: chain, key: given.key }, ca }
    : { kind: 'unusable', why };
}

function problemOf(given: GivenTexts, { hosts, usages, nowMs }: GivenNeed): string | undefined {
  const { certificate, key, ca, certificateFrom, caFrom, remedies } = given;
  const facts = readCertificate(certificate);
  if (facts === undefined) {
    return `${certificateFrom} has no certificate in tls.crt. ${remedies.certificate}`;
  }
  if (!isKeyOf(certificate, key)) {
    return `tls.key of ${certificateFrom} is not the key of its tls.crt. ${remedies.certificate}`;
  }
  if (!isValidAt(facts, nowMs)) {
    return `The certificate of ${certificateFrom} is valid only ${validityText(facts)}. ${remedies.certificate}`;
  }
  if (ca === '') {
    return `${caFrom} has no certificate in ca.crt. ${remedies.ca}`;
  }
  if (!leadsTo(certificate, ca)) {
    return `The certificate of ${certificateFrom} does not lead to a CA in ca.crt of ${caFrom}. ${remedies.ca}`;
  }
  if (!leadsTo(validCertificatesIn(certificate, nowMs), validCertificatesIn(ca, nowMs))) {
    return `The certificate of ${certificateFrom} was signed by a CA that has expired. ${remedies.ca}`;
  }
  const unused = usages.filter((usage) => facts.usages.length > 0 && !facts.usages.includes(usage));
  if (unused.length > 0) {
    return `The certificate of ${certificateFrom} is not for ${unused.join(' and ')} authentication, which members need. Have it issued for both.`;
  }
  const missing = hosts.filter((host) => !facts.dnsNames.some((name) => covers(name, host)));
  return missing.length === 0
    ? undefined
    : `The certificate of ${certificateFrom} is not for ${namesText(missing)}, so connections to these members would fail. Have it issued for these names, or for *.${afterFirstLabel(missing[0] ?? '')}.`;
}

/** RFC 6125, §6.4.3: a star stands for one label. */
function covers(name: string, host: string): boolean {
  return (
    name.toLowerCase() === host.toLowerCase() ||
    (name.startsWith('*.') && name.slice(2).toLowerCase() === afterFirstLabel(host).toLowerCase())
  );
}

function afterFirstLabel(host: string): string {
  return host.slice(host.indexOf('.') + 1);
}

function namesText(names: readonly string[]): string {
  const rest = names.length - NAMES_TOLD_MAX;
  const told = names.slice(0, NAMES_TOLD_MAX).join(', ');
  return rest > 0 ? `${told} and ${rest} more` : told;
}
