/** Decides what the new cluster takes over from the Secrets of the source, and builds the commands that copy them. Pure. */

import type { JwtSpec } from '../../api/types/jwt-spec.ts';
import type { SecuritySpec } from '../../api/types/security-spec.ts';
import type { ForeignEtcdContainer, SecretEntry } from '../../resources/read/foreign-etcd-container.ts';
import { parseJwtFlag } from '../../resources/read/foreign-etcd-container.ts';
import type { SourceCheckResult, SourceConnection } from '../../resources/source-check-pod.ts';
import { SIGN_METHODS, SIGNING_KEY_FILE, TOKEN_TTL } from '../../resources/token-signing-key.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';
import type { PlanCheck } from './probe-source.ts';

export type SourceTokens = {
  readonly check: PlanCheck;
  /** Undefined if the source has simple tokens, or its key cannot be taken over. */
  readonly jwt?: Omit<JwtSpec, 'signingKeySecret'> & { readonly key: SecretEntry };
};

type SourceSecrets = {
  readonly connection: SourceConnection;
  readonly probed: SourceCheckResult;
  readonly tokens: SourceTokens;
};

const MISMATCH =
  'Old and new members reject each other’s JWTs unless spec.security.auth.jwt has the key and the signing method of the source. Requests then fail for clients that use a password and reach both.';

/** Returns how the source signs its tokens. `etcd` is undefined if the source has no known Pods. */
export function tokensOf(
  etcd: Pick<ForeignEtcdContainer, 'flagOf' | 'mayHideFlag' | 'secretAt'> | undefined,
): SourceTokens {
  const check = (verdict: PlanCheck['verdict'], message: string) => ({ about: 'tokens', verdict, message });
  if (etcd === undefined || etcd.mayHideFlag('auth-token')) {
    return { check: check('warning', `Check whether the source runs with --auth-token=jwt. ${MISMATCH}`) };
  }

  const flag = parseJwtFlag(etcd.flagOf('auth-token'));
  if (flag === undefined) {
    return { check: check('passed', 'The source and the new members issue simple tokens.') };
  }

  const key = etcd.secretAt(flag.keyPath);
  const signMethod = SIGN_METHODS.find((each) => each === flag.signMethod);
  if (key === undefined || signMethod === undefined) {
    const why =
      key === undefined
        ? `its Pod shows no Secret for the key ${flag.keyPath ?? 'priv-key'}`
        : `an EtcdCluster does not support its signing method ${flag.signMethod}`;
    return { check: check('warning', `The source issues JWTs, but ${why}. ${MISMATCH}`) };
  }

  const { ttl } = flag;
  const jwt = { key, signMethod, ...(ttl !== undefined && TOKEN_TTL.test(ttl) ? { ttl } : {}) };
  const taken = `The new members sign JWTs with the key of the source (${signMethod}, Secret ${key.name})`;
  return {
    jwt,
    check:
      ttl === jwt.ttl
        ? check('passed', `${taken}, so old and new members accept each other’s tokens.`)
        : check('warning', `${taken}. Set spec.security.auth.jwt.ttl to ${ttl}, written like 1h30m.`),
  };
}

/**
 * Returns the commands that copy the Secrets that the new cluster keeps using. They can be repeated. No secret value is
 * on a command line, and a server-side apply puts none into an annotation.
 */
export function copySecretCommands(
  { connection, probed, tokens }: SourceSecrets,
  { auth, tls }: SecuritySpec,
  kubectl: string,
): readonly string[] {
  const copy = (
    to: string | undefined,
    from: string | undefined,
    files: Readonly<Record<string, readonly string[]>>,
  ) => {
    const flags = Object.entries(files)
      .filter(([, keys]) => keys.length > 0)
      .map(([file, keys]) => {
        const template = keys.map((key) => `{{index .data "${key}" | base64decode}}`).join('{{"\\n"}}');
        return `--from-file=${file}=<(${kubectl} get secret ${from} -o go-template='${template}')`;
      });
    return to === undefined || from === undefined || to === from
      ? []
      : [
          `${kubectl} create secret generic ${to} ${flags.join(' ')} --dry-run=client -o yaml | ${kubectl} apply --server-side -f -`,
        ];
  };

  const { rootPasswordSecret: password, caSecret, caFile = TLS_FILES.ca } = connection;
  const { caKey, caFiles = [caFile] } = probed;
  const key = tokens.jwt?.key;
  return [
    ...copy(auth?.rootPasswordSecret?.name, password?.name, { password: [password?.key ?? 'password'] }),
    ...copy(auth?.jwt?.signingKeySecret.name, key?.name, { [SIGNING_KEY_FILE]: key ? [key.key] : [] }),
    ...copy(tls?.caSecret, caSecret, { [TLS_FILES.ca]: caFiles, [TLS_FILES.key]: caKey ? [caKey] : [] }),
  ];
}
