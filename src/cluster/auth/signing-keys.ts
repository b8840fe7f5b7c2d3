/** Generates and checks the keys that sign JWTs. With an unusable key, etcd exits at startup or cannot issue tokens. */

import { createPrivateKey, generateKeyPairSync, type KeyObject, randomBytes } from 'node:crypto';
import type { LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { Problem } from '../../model/problem-reason-and-message.ts';
import type { SigningKey } from '../../resources/token-signing-key.ts';

const CURVES: Readonly<Record<string, string>> = {
  ES256: 'prime256v1',
  ES384: 'secp384r1',
  ES512: 'secp521r1',
};
const RSA_BITS = 2_048;
/** Go does not sign with a shorter key. */
const RSA_BITS_MIN = 1_024;
/** The padding of PS512 takes 1,040 bits. */
const PS512_BITS_MIN = 1_048;
/** As long as the longest hash. */
const HMAC_BYTES = 64;

/** Generates a key for the signing method. */
export function newSigningKey(signMethod: string): string {
  if (signMethod.startsWith('HS')) {
    return randomBytes(HMAC_BYTES).toString('base64');
  }
  const namedCurve = CURVES[signMethod];
  const { privateKey } =
    namedCurve === undefined
      ? generateKeyPairSync('rsa', { modulusLength: RSA_BITS })
      : generateKeyPairSync('ec', { namedCurve });
  return String(privateKey.export({ type: 'pkcs8', format: 'pem' }));
}

/** Returns why etcd cannot sign tokens with the key in `secret`, and what to do. Returns undefined if it can. */
export function signingKeyProblem(
  secret: LiveObject<Secret> | undefined,
  { name, key, signMethod }: SigningKey,
): Problem<'SecretMissing' | 'SigningKeyUnusable'> | undefined {
  const stored: unknown = secret?.data?.[key];
  const remedy = `Store a key for ${signMethod} in its entry ${key}, such as the output of \`${commandFor(signMethod)}\`.`;
  if (typeof stored !== 'string' || stored === '') {
    const fault = secret === undefined ? 'does not exist' : `has no entry ${key}`;
    return { reason: 'SecretMissing', message: `The Secret ${name} for signing tokens ${fault}. ${remedy}` };
  }
  if (signMethod.startsWith('HS')) {
    return undefined;
  }
  const parsed = firstKeyIn(Buffer.from(stored, 'base64').toString());
  if (parsed !== undefined && fits(parsed, signMethod)) {
    return undefined;
  }
  const fault =
    parsed === undefined
      ? 'does not start with an unencrypted private key in PEM format'
      : `has a key whose type or size does not fit the signing method ${signMethod}`;
  return {
    reason: 'SigningKeyUnusable',
    message: `The Secret ${name} for signing tokens ${fault}. ${remedy}`,
  };
}

/** etcd reads only the first PEM block, so it fails on the parameters that `openssl ecparam -genkey` writes first. */
function firstKeyIn(pem: string): KeyObject | undefined {
  try {
    return createPrivateKey(/^-----BEGIN .*?-----END [^-]*-----/ms.exec(pem)?.[0] ?? '');
  } catch {
    return undefined;
  }
}

function fits({ asymmetricKeyType, asymmetricKeyDetails = {} }: KeyObject, signMethod: string): boolean {
  const { namedCurve, modulusLength = 0 } = asymmetricKeyDetails;
  return signMethod in CURVES
    ? namedCurve === CURVES[signMethod]
    : asymmetricKeyType === 'rsa' &&
        modulusLength >= (signMethod === 'PS512' ? PS512_BITS_MIN : RSA_BITS_MIN);
}

function commandFor(signMethod: string): string {
  if (signMethod.startsWith('HS')) {
    return `openssl rand -hex ${HMAC_BYTES}`;
  }
  const curve = CURVES[signMethod];
  return curve === undefined ? `openssl genrsa ${RSA_BITS}` : `openssl ecparam -genkey -noout -name ${curve}`;
}
