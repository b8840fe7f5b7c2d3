/** Validates member certificates that the user or cert-manager provides. */
import type { KeyPair, Usage } from './certificate-types.ts';
import {
  certificatesIn,
  chainsTo,
  isKeyOf,
  readCertificate,
  validCertificatesIn,
} from './read-certificate.ts';
import { isValidAt, validityText } from './validity.ts';

/** The sides of a member for which certificates can be provided. */
export const PROVIDED_SIDES = ['server', 'peer'] as const;

export type ProvidedSide = (typeof PROVIDED_SIDES)[number];

/** The certificates for both sides, and the CAs that signed them. */
export type ProvidedCertificates = {
  readonly server: KeyPair;
  readonly peer: KeyPair;
  /** In PEM format. */
  readonly ca: string;
};

/** The Secret contents that were read for one side. */
export type ProvidedPems = {
  readonly certificate: string;
  readonly key: string;
  readonly ca: string;
  /** The source Secrets as they appear in messages, such as `Secret own-tls`. */
  readonly certificateFrom: string;
  readonly caFrom: string;
  /** The advice for a problem, which depends on whether the user or cert-manager writes the Secrets. */
  readonly remedies: Remedies;
};

/** Sentences that say how to fix a problem. */
type Remedies = {
  /** For a problem with the certificate or its key. */
  readonly certificate: string;
  /** For a problem with the trusted CAs. */
  readonly ca: string;
};

/** The advice for Secrets that the user manages. */
export const USER_SECRET_REMEDIES: Remedies = {
  certificate: 'Store a valid certificate in tls.crt, in PEM format, and its key in tls.key.',
  ca: 'Store the CA that signed the member certificates in ca.crt, in PEM format.',
};

type Requirements = {
  /** The DNS names of the members. */
  readonly hosts: readonly string[];
  readonly usages: readonly Usage[];
  readonly nowMs: number;
};

type ValidationResult =
  | { readonly kind: 'usable'; readonly pair: KeyPair; readonly ca: string }
  | { readonly kind: 'unusable'; readonly why: string };

/** A message lists this many names and counts the rest. */
const NAMES_LISTED_MAX = 2;

/**
 * Checks that members can use the certificate before any of them receives it. etcd reads its certificate files at every
 * handshake (3.5–3.7), so a bad certificate would disconnect running members.
 */
export function validateProvidedCertificate(
  provided: ProvidedPems,
  requirements: Requirements,
): ValidationResult {
  const chain = certificatesIn(provided.certificate).join('');
  const ca = certificatesIn(provided.ca).join('');
  const why = problemOf({ ...provided, certificate: chain, ca }, requirements);
  return why === undefined
    ? { kind: 'usable', pair: { certificate: chain, key: provided.key }, ca }
    : { kind: 'unusable', why };
}

function problemOf(provided: ProvidedPems, { hosts, usages, nowMs }: Requirements): string | undefined {
  const { certificate, key, ca, certificateFrom, caFrom, remedies } = provided;
  const facts = readCertificate(certificate);
  if (facts === undefined) {
    return `${certificateFrom} has no certificate in tls.crt. ${remedies.certificate}`;
  }
  if (!isKeyOf(certificate, key)) {
    return `tls.key in ${certificateFrom} does not match its tls.crt. ${remedies.certificate}`;
  }
  if (!isValidAt(facts, nowMs)) {
    return `The certificate in ${certificateFrom} is valid only ${validityText(facts)}. ${remedies.certificate}`;
  }

  if (ca === '') {
    return `${caFrom} has no certificate in ca.crt. ${remedies.ca}`;
  }
  if (!chainsTo(certificate, ca)) {
    return `The certificate in ${certificateFrom} does not chain to any CA in ca.crt of ${caFrom}. ${remedies.ca}`;
  }
  if (!chainsTo(validCertificatesIn(certificate, nowMs), validCertificatesIn(ca, nowMs))) {
    return `The certificate in ${certificateFrom} was signed by a CA that has expired. ${remedies.ca}`;
  }

  const missingUsages = usages.filter((usage) => facts.usages.length > 0 && !facts.usages.includes(usage));
  if (missingUsages.length > 0) {
    return `The certificate in ${certificateFrom} does not allow ${missingUsages.join(' and ')} authentication, which members need. Reissue it for both server and client authentication.`;
  }
  const missing = hosts.filter((host) => !facts.dnsNames.some((name) => covers(name, host)));
  return missing.length === 0
    ? undefined
    : `The certificate in ${certificateFrom} is not valid for ${namesText(missing)}, so connections to these members would fail. Reissue it for these names, or for *.${afterFirstLabel(missing[0] ?? '')}.`;
}

/** Returns whether `name` matches `host`. A wildcard matches exactly one label (RFC 6125, §6.4.3). */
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
  const rest = names.length - NAMES_LISTED_MAX;
  const listed = names.slice(0, NAMES_LISTED_MAX).join(', ');
  return rest > 0 ? `${listed} and ${rest} more` : listed;
}
