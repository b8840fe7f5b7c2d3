/** Keeps the connection Secrets of a cluster up to date, without reading Secrets in every reconcile. */

import { createHash } from 'node:crypto';
import { isDeepStrictEqual } from 'node:util';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { connectionKeysOf } from '../../api/connection-secret-keys.ts';
import type { ConnectionSecretKeys, ConnectionSecretSpec } from '../../api/types/connection-secret-spec.ts';
import type { EtcdClusterSpec } from '../../api/types/etcd-cluster.ts';
import { type CertificateUser, certificateUsersOf } from '../../cluster/desired-leaves.ts';
import type { AppliedMetadata } from '../../resources/applied-object-types.ts';
import { type Connection, connectionSecret } from '../../resources/connection-secret.ts';
import { userConnectionSecretOf, userTlsSecretOf } from '../../resources/object-names.ts';
import { readPasswords } from '../auth/read-passwords.ts';
import { ClusterSecrets, failureOfError, type SecretsFailure } from '../objects/cluster-secrets.ts';

type ConnectionReconcilerDeps = { readonly secrets: RecordClient; readonly nowMs: () => number };

/** The same interval as for the certificate Secrets. It repairs a connection Secret that was edited or deleted. */
const POLL_MS = 600_000;
/** The interval while a certificate or a password is missing. */
const INCOMPLETE_POLL_MS = 10_000;

export class ConnectionReconciler {
  readonly #deps: ConnectionReconcilerDeps;
  #written: { readonly inputs: string; readonly againAtMs: number } | undefined;

  constructor(deps: ConnectionReconcilerDeps) {
    this.#deps = deps;
  }

  /**
   * Writes the Secrets if the request or `certificates` changed, or if they are due for a check. `certificates` is any
   * value that changes with the certificates.
   */
  async reconcile(
    request: ConnectionSecretsRequest,
    certificates: unknown,
    signal: AbortSignal,
  ): Promise<SecretsFailure | { readonly kind: 'written'; readonly againAtMs: number }> {
    const { secrets, nowMs } = this.#deps;
    const inputs = createHash('sha256')
      .update(JSON.stringify([request, certificates]))
      .digest('base64');
    const last = this.#written;
    if (last?.inputs === inputs && nowMs() < last.againAtMs) {
      return { kind: 'written', againAtMs: last.againAtMs };
    }
    this.invalidate();
    try {
      const isComplete = await writeConnectionSecrets(secrets, request, signal);
      const againAtMs = nowMs() + (isComplete ? POLL_MS : INCOMPLETE_POLL_MS);
      this.#written = { inputs, againAtMs };
      return { kind: 'written', againAtMs };
    } catch (error) {
      return failureOfError(error);
    }
  }

  /** Makes the next call read the Secrets again. Call this after a password changed. */
  invalidate(): void {
    this.#written = undefined;
  }
}

// Writes the connection Secrets of one cluster, from its certificate Secrets and password Secrets.

export type ConnectionSecretsRequest = Omit<Connection, 'scheme' | 'username' | 'password' | 'tlsFiles'> & {
  readonly uid: string;
  readonly spec: Pick<EtcdClusterSpec, 'security' | 'connectionSecret'>;
  /** Whether clients must use TLS. */
  readonly requiresTls: boolean;
  /** Whether only the certificates in existing Secrets are updated. */
  readonly isRenewOnly?: boolean;
  /** Returns the metadata for the Secret `name`. */
  readonly metadataOf: (name: string) => AppliedMetadata;
};

type Target = {
  readonly secret: string;
  readonly settings: ConnectionSecretSpec | undefined;
  readonly user: CertificateUser | undefined;
};

/** Returns false if a Secret had to be skipped, because its certificate or password is missing. @throws SecretsError */
async function writeConnectionSecrets(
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

    await writeIfChanged(
      secrets,
      desired,
      request.isRenewOnly ? connectionKeysOf(settings?.keys) : undefined,
      signal,
    );
  }
  return isComplete;
}

/** With `renewedKeys`, writes only the certificate entries that the Secret already has. */
async function writeIfChanged(
  secrets: ClusterSecrets,
  desired: Secret,
  renewedKeys: Required<ConnectionSecretKeys> | undefined,
  signal: AbortSignal,
): Promise<void> {
  const before = await secrets.read(desired.metadata.name, signal);
  const { caCertificate, certificate, privateKey } = renewedKeys ?? {};
  const renewed = Object.entries(desired.data ?? {}).filter(
    ([key]) => [caCertificate, certificate, privateKey].includes(key) && before?.data?.[key] !== undefined,
  );
  const data = renewedKeys
    ? before?.data && { ...before.data, ...Object.fromEntries(renewed) }
    : desired.data;
  if (data !== undefined && !isDeepStrictEqual(before?.data, data)) {
    await secrets.write(before, { ...desired, data }, signal);
  }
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
