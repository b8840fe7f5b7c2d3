/** Reads the passwords of a cluster's users from Secrets, each of which is fetched by name. */

import type { LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { AuthSpec } from '../../api/types/security-spec.ts';
import type { PasswordProblem, Passwords } from '../../cluster/auth/passwords.ts';
import { newPassword, PASSWORD_KEY, passwordIn } from '../../cluster/auth/passwords.ts';
import { ROOT } from '../../model/etcd-auth.ts';
import type { AppliedMetadata } from '../../resources/applied-object-types.ts';
import { opaqueSecret } from '../../resources/connection-secret.ts';
import type { ObjectNames } from '../../resources/object-names.ts';
import { ClusterSecrets, readSecret } from '../objects/cluster-secrets.ts';

export type PasswordRequest = {
  readonly namespace: string;
  readonly names: ObjectNames;
  readonly auth: AuthSpec;
  /** Returns the metadata for the Secret `name`. */
  readonly metadataOf: (name: string) => AppliedMetadata;
};

const USER_KEY = 'username';
/** Limits the load on the API server, because a cluster can have 65 users. */
const CONCURRENT_READS_MAX = 8;

/** Reads all passwords. @throws SecretsError if a Secret cannot be read, or root's Secret belongs to another owner */
export async function readPasswords(
  secrets: RecordClient,
  cluster: PasswordRequest,
  signal: AbortSignal,
): Promise<Passwords> {
  const { users = [], rootPasswordSecret } = cluster.auth;
  const ofRoot = rootPasswordSecret && {
    user: ROOT,
    secret: rootPasswordSecret.name,
    key: rootPasswordSecret.key,
  };
  const ofUsers = users.flatMap(({ name: user, passwordSecret }) =>
    passwordSecret === undefined ? [] : { user, secret: passwordSecret.name, key: PASSWORD_KEY },
  );
  const references = ofRoot === undefined ? ofUsers : [ofRoot, ...ofUsers];

  const names = new Set(references.map(({ secret }) => secret));
  const secretsByName = await readAll(secrets, cluster.namespace, names, signal);

  const byUser = new Map<string, string>();
  const problems: PasswordProblem[] = [];
  for (const { user, secret, key } of references) {
    const found = passwordIn(secretsByName.get(secret), `Secret ${secret} for user ${user}`, key);
    if (typeof found === 'string') {
      byUser.set(user, found);
    } else {
      problems.push({ ...found, user });
    }
  }

  if (rootPasswordSecret === undefined && cluster.auth.keepRootPassword !== true) {
    byUser.set(ROOT, await ensureRootPassword(secrets, cluster, signal));
  }
  return { byUser, problems };
}

/** Returns the password in the operator-managed Secret for root, and generates one if there is none. */
async function ensureRootPassword(
  secrets: RecordClient,
  { namespace, names, metadataOf }: PasswordRequest,
  signal: AbortSignal,
): Promise<string> {
  const own = new ClusterSecrets(secrets, { namespace, name: names.cluster });
  const before = await own.read(names.rootSecret, signal);
  const stored = passwordIn(before, '');
  if (typeof stored === 'string') {
    return stored;
  }
  const password = newPassword();
  const entries = { [USER_KEY]: ROOT, [PASSWORD_KEY]: password };
  await own.write(before, opaqueSecret(metadataOf(names.rootSecret), entries), signal);
  return password;
}

async function readAll(
  secrets: RecordClient,
  namespace: string,
  names: ReadonlySet<string>,
  signal: AbortSignal,
): Promise<ReadonlyMap<string, LiveObject<Secret> | undefined>> {
  const found = new Map<string, LiveObject<Secret> | undefined>();
  const waiting = [...names];
  while (waiting.length > 0) {
    await Promise.all(
      waiting.splice(0, CONCURRENT_READS_MAX).map(async (name) => {
        found.set(name, await readSecret(secrets, { namespace, name }, signal));
      }),
    );
  }
  return found;
}
