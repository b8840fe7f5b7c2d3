import { X509Certificate } from 'node:crypto';

const PEM_CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/**
 * The purposes `serverAuth` and `clientAuth` (RFC 5280, §4.2.1.12), in the X509_CERT_AUX format that OpenSSL appends to
 * a certificate.
 */
const TRUSTED_FOR_TLS = Buffer.from('3016301406082b0601050507030106082b06010505070302', 'hex');
const LINE = /.{1,64}/g;

/** Every request to the API server passes the same CAs, and parsing them takes a millisecond. */
let last = { pem: '', anchors: '' };

/**
 * Converts the CAs in `pem` so that Node trusts each CA as etcd does (Go's crypto/x509). OpenSSL requires a root above
 * an intermediate CA, unless the certificate is explicitly marked as trusted. Node has an option for this, but not for
 * servers, and gRPC does not pass the option on (Node 24, grpc-js 1.14).
 */
export function trustAnchors(pem: string): string {
  if (pem !== last.pem) {
    last = { pem, anchors: markIntermediates(pem) };
  }
  return last.anchors;
}

function markIntermediates(pem: string): string {
  return pem.replace(PEM_CERTIFICATE, (each) => {
    const der = derOfIntermediate(each);
    if (der === undefined) {
      return each;
    }
    const lines = Buffer.concat([der, TRUSTED_FOR_TLS]).toString('base64').match(LINE) ?? [];
    return `-----BEGIN TRUSTED CERTIFICATE-----\n${lines.join('\n')}\n-----END TRUSTED CERTIFICATE-----`;
  });
}

/** Returns undefined for a root CA, and for an unparsable certificate, whose error the consumer of the PEM reports. */
function derOfIntermediate(pem: string): Buffer | undefined {
  try {
    const certificate = new X509Certificate(pem);
    return certificate.checkIssued(certificate) ? undefined : certificate.raw;
  } catch {
    return undefined;
  }
}
