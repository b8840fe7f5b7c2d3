/** Writes the connection Secrets of one cluster, from its certificate Secrets and password Secrets. */

import { isDeepStrictEqual } from 'node:util';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import type { ConnectionSecretSpec } from '../../api/types/connection-secret-spec.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import type { CertificateUser } from '../../cluster/desired-leaves.ts';
import { certificateUsersOf } from '../../cluster/desired-leaves.ts';
import type { AppliedMetadata } from '../../resources/applied-object-types.ts';
import type { Connection } from '../../resources/connection-secret.ts';
import { connectionSecret } from '../../resources/connection-secret.ts';
import { userConnectionSecretOf, userTlsSecretOf } from '../../resources/object-names.ts';
import { readPasswords } from '../auth/read-passwords.ts';
import { ClusterSecrets } from '../objects/cluster-secrets.ts';

export type ConnectionSecretsRequest = Omit<Connection, 'scheme' | 'username' | 'password' | 'tlsFiles'> & {
  readonly uid: string;
  readonly spec: Pick<EtcdClusterSpec, 'security' | 'connectionSecret'>;
  /** Whether clients must use TLS. */
  readonly requiresTls: boolean;
  /** Returns the metadata for the Secret `name`. */
  readonly metadataOf: (name: string) => AppliedMetadata;
};

type Target = {
  readonly secret: string;
  readonly settings: ConnectionSecretSpec | undefined;
  readonly user: CertificateUser | undefined;
};

/** Returns false if a Secret had to be skipped, because its certificate or password is missing. @throws SecretsError */
export async function writeConnectionSecrets(
  api: RecordClient,
  request: ConnectionSecretsRequest,
  signal: AbortSignal,
): Promise<boolean> {
  const { names, namespace, uid, spec, requiresTls, metadataOf } = request;
  const secrets = new ClusterSecrets(api, { namespace, name: names.cluster, uid });
  const auth = spec.security?.auth;
  const passwords =
    auth?.enabled === true ? await readPasswords(api, { ...request, auth }, signal) : undefined;
  let isComplete = true;
  for (const { secret, settings, user } of targetsOf(request)) {
    // With authentication in plain text, a user without a password still needs TLS to present its certificate.
    const usesTls = requiresTls || user?.hasPassword === false;
    const certificate = user === undefined ? names.clientSecret : userTlsSecretOf(names.cluster, user.name);
    const leaf = usesTls ? await secrets.read(certificate, signal) : undefined;
    if ((usesTls && leaf === undefined) || passwords?.problems.some((each) => each.user === user?.name)) {
      isComplete = false;
      continue;
    }
    const password = user && passwords?.byUser.get(user.name);
    const connection: Connection = {
      ...request,
      scheme: usesTls ? 'https' : 'http',
      username: user?.name,
      password,
      tlsFiles: leaf && dataIn(leaf),
    };
    const desired = connectionSecret(metadataOf(secret), connection, settings?.keys);
    const before = await secrets.read(secret, signal);
    if (!isDeepStrictEqual(before?.['data'], desired['data'])) {
      await secrets.write(before, desired, signal);
    }
  }
  return isComplete;
}

/** With authentication, the Secret of the cluster is for root. */
function targetsOf({
  names,
  spec: { security = {}, connectionSecret },
}: ConnectionSecretsRequest): readonly Target[] {
  const [root, ...users] = certificateUsersOf(security);
  return [
    { secret: names.connectionSecret, settings: connectionSecret, user: root },
    ...users.map((user) => ({
      secret: userConnectionSecretOf(names.cluster, user.name),
      settings:
        security.auth?.users?.find(({ name }) => name === user.name)?.connectionSecret ?? connectionSecret,
      user,
    })),
  ];
}
