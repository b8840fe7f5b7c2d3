/**
 * Keeps root's password equal to its Secret in a release of the etcd chart. The order is fixed: etcd gets the password,
 * then the Secret with the name of the release, and then the connection Secret. Each step can be repeated.
 */

import { isDeepStrictEqual } from 'node:util';
import type { AuthApi } from '../../adapters/etcd/auth-api.ts';
import { failureText, valueOrRetry } from '../../adapters/kube/api-call-outcome.ts';
import { dataIn } from '../../adapters/kube/kube-object.ts';
import type { KubeObject, LiveObject, Secret } from '../../adapters/kube/kubernetes-models.ts';
import type { RecordClient } from '../../adapters/kube/object-client-interface.ts';
import { POD, type ResourceType } from '../../adapters/kube/resource-type.ts';
import { AuthCache } from '../../cluster/auth/auth-cache.ts';
import { passwordIn } from '../../cluster/auth/passwords.ts';
import { syncAuth } from '../../cluster/auth/sync-auth.ts';
import { ROOT } from '../../model/etcd-auth.ts';
import { type ChartAnnotation, readChartAnnotation } from '../../resources/chart-annotation.ts';
import { SECRET, STATEFUL_SET } from '../../resources/kubernetes-resource-kinds.ts';
import { CLUSTER_LABEL } from '../../resources/labels.ts';
import { everyPodNameOf, objectNamesOf } from '../../resources/object-names.ts';
import {
  AUTH_SYNCED_ANNOTATION,
  authSyncedValue,
  endsWithLineBreak,
  publishedPasswordOf,
  ROOT_PASSWORD_KEY,
  rootPasswordOf,
  withEntries,
  withPublishedPassword,
} from '../../resources/published-password.ts';
import { isPlain, TLS_ANNOTATION, tlsModeIn } from '../../resources/tls-mode.ts';
import type { Log } from '../../runtime/logger.ts';

type PasswordSyncDeps = {
  readonly api: Pick<RecordClient, 'read' | 'update'>;
  readonly auth: AuthApi;
  readonly cluster: string;
  readonly namespace: string;
  readonly clientUrl: string;
  readonly nowMs: () => number;
  readonly logger: Pick<Log, 'info'>;
};

/** The cluster that this member leads, and the Pod names of its members. */
export type LedCluster = { readonly clusterId: string; readonly members: readonly string[] };

/** A password that was read earlier is not set, because another leader may have set a newer one in the meantime. */
const READ_AGE_MS_MAX = 10_000;

export class RootPasswordSync {
  readonly #deps: PasswordSyncDeps;
  #cache = new AuthCache('');

  constructor(deps: PasswordSyncDeps) {
    this.#deps = deps;
  }

  /** @throws Error that says why etcd or a Secret does not have the desired state yet */
  async run(led: LedCluster, signal: AbortSignal): Promise<void> {
    const { cluster, nowMs } = this.#deps;
    const readAtMs = nowMs();
    // The Secrets to update are read first. If another agent has published a newer password, the update conflicts.
    let connection = await this.#read(SECRET, objectNamesOf(cluster).connectionSecret, signal);
    let copy = await this.#read(SECRET, cluster, signal);
    const desired = readChartAnnotation(await this.#read(STATEFUL_SET, cluster, signal));
    // Without a `setupJob`, the release was rolled back to a chart whose Job sets the password.
    if (desired === undefined || desired.setupJob === '' || desired.security === 'none') {
      return;
    }

    const synced = authSyncedValue(led.clusterId, desired);
    const password = await this.#readPassword(
      desired,
      copy,
      publishedPasswordOf(connection, desired),
      signal,
    );

    const publish = async (annotations?: Readonly<Record<string, string>>): Promise<void> => {
      if (copy?.metadata.labels?.[CLUSTER_LABEL] === cluster && password !== undefined) {
        const retired = publishedPasswordOf(connection, desired);
        copy = await this.#update(copy, withCurrentPassword(copy, desired, password, retired), signal);
      }
      connection &&= await this.#update(
        connection,
        withPublishedPassword(connection, desired, password, annotations),
        signal,
      );
    };

    // A password is published before authentication is enabled. Without one, the user has enabled it, if anyone has.
    if ((password ?? publishedPasswordOf(connection, desired)) !== undefined) {
      await this.#syncEtcd(led, password, { readAtMs, beforeEnabling: publish }, signal);
    }
    await publish({ [AUTH_SYNCED_ANNOTATION]: synced });
  }

  /**
   * Returns whether etcd requires the password, or cannot be expected to. A rollout that enables authentication must be
   * able to continue, so a Pod without a certificate is such a reason.
   * @throws Error if that is unknown
   */
  async mayServeClients(signal: AbortSignal): Promise<boolean> {
    const { cluster } = this.#deps;
    return (
      (await this.#isAuthEnabled(signal)) ||
      readChartAnnotation(await this.#read(STATEFUL_SET, cluster, signal))?.desiredPassword === null ||
      (await this.#findPodWithoutCertificate(everyPodNameOf(cluster), signal)) !== undefined
    );
  }

  async #readPassword(
    { desiredPassword }: ChartAnnotation,
    copy: LiveObject<Secret> | undefined,
    published: string | undefined,
    signal: AbortSignal,
  ): Promise<string | undefined> {
    if (desiredPassword === null) {
      return undefined;
    }
    const { name, key } = desiredPassword;
    const secret = name === this.#deps.cluster ? copy : await this.#read(SECRET, name, signal);
    const current = published ?? (await this.#ifAccepted(secret && dataIn(secret).get(key), signal));
    const password = passwordIn(secret, `the Secret ${name}`, key, (text) => rootPasswordOf(text, current));
    if (typeof password !== 'string') {
      throw new Error(password.message);
    }
    return password;
  }

  /** Asks etcd whether a final line break is part of the password, for a release that has lost its connection Secret. */
  async #ifAccepted(provided: string | undefined, signal: AbortSignal): Promise<string | undefined> {
    const { auth, clientUrl } = this.#deps;
    if (provided === undefined || !endsWithLineBreak(provided) || !(await this.#isAuthEnabled(signal))) {
      return undefined;
    }
    const verdict = await auth.checkPassword(clientUrl, ROOT, provided, signal);
    if (verdict.kind === 'unknown') {
      throw new Error(verdict.why);
    }
    return verdict.value === 'right' ? provided : undefined;
  }

  async #isAuthEnabled(signal: AbortSignal): Promise<boolean> {
    const status = await this.#deps.auth.status(this.#deps.clientUrl, signal);
    if (status.kind === 'unknown') {
      throw new Error(status.why);
    }
    return status.value.enabled;
  }

  async #syncEtcd(
    { clusterId, members }: LedCluster,
    password: string | undefined,
    { readAtMs, beforeEnabling }: { readonly readAtMs: number; readonly beforeEnabling: () => Promise<void> },
    signal: AbortSignal,
  ): Promise<void> {
    const { auth, clientUrl, nowMs, logger } = this.#deps;
    const change: AuthApi['change'] = async (url, each, secret, scope) => {
      if (each.kind === 'enable') {
        const plain = await this.#findPodWithoutCertificate(members, scope);
        if (plain !== undefined) {
          throw new Error(`authentication is enabled after Kubernetes has replaced ${plain}`);
        }
        // Root has the password at this point, and clients need it from the next one.
        await beforeEnabling();
      }
      return nowMs() - readAtMs > READ_AGE_MS_MAX
        ? { kind: 'unknown', why: 'the password was read too long ago' }
        : auth.change(url, each, secret, scope);
    };

    this.#cache = this.#cache.clusterId === clusterId ? this.#cache : new AuthCache(clusterId);
    const outcome = await syncAuth(
      {
        api: { ...auth, change },
        clientUrls: [clientUrl],
        mayEnable: true,
        cache: this.#cache,
        auth: password === undefined ? undefined : { enabled: true, unmanaged: 'Keep' },
        passwords: { byUser: new Map(password === undefined ? [] : [[ROOT, password]]), problems: [] },
        onChange: ({ kind }) => logger.info({ change: kind }, 'changed the authentication of etcd'),
      },
      signal,
    );

    if (outcome.kind === 'on' && outcome.rootHasNoPassword) {
      throw new Error('root was created without a password, and etcd cannot add one');
    }
    if (outcome.kind !== 'on' && outcome.kind !== 'off') {
      throw new Error(outcome.kind === 'unanswered' ? outcome.why : 'etcd has not confirmed the change yet');
    }
  }

  /** An agent without a certificate could not call etcd once authentication is enabled. */
  async #findPodWithoutCertificate(
    members: readonly string[],
    signal: AbortSignal,
  ): Promise<string | undefined> {
    for (const name of members) {
      const pod = await this.#read(POD, name, signal);
      if (pod !== undefined && isPlain(tlsModeIn(pod.metadata.annotations?.[TLS_ANNOTATION]))) {
        return name;
      }
    }
    return undefined;
  }

  async #read<T extends KubeObject>(
    type: ResourceType<T>,
    name: string,
    signal: AbortSignal,
  ): Promise<LiveObject<T> | undefined> {
    const { api, namespace } = this.#deps;
    return valueOrRetry(`${type.kind} ${name}`, await api.read(type, { namespace, name }, signal));
  }

  async #update(before: LiveObject<Secret>, after: Secret, signal: AbortSignal): Promise<LiveObject<Secret>> {
    if (isDeepStrictEqual({ data: {}, ...before }, after)) {
      return before;
    }
    const outcome = await this.#deps.api.update(SECRET, after, signal);
    if (outcome.kind !== 'done') {
      throw new Error(`failed to update the Secret ${before.metadata.name}: ${failureText(outcome)}`);
    }
    return outcome.value;
  }
}

/** Replaces every earlier password in the release's own Secret, because later values can make that Secret the source. */
function withCurrentPassword(
  copy: LiveObject<Secret>,
  { rootPasswordSecret, desiredPassword }: ChartAnnotation,
  password: string,
  retired: string | undefined,
): Secret {
  const isSource = desiredPassword?.name === copy.metadata.name;
  const stale = [...dataIn(copy)].filter(
    ([key, value]) => value === retired || (key === ROOT_PASSWORD_KEY && !isSource),
  );
  const own = rootPasswordSecret?.name === copy.metadata.name ? [rootPasswordSecret.key] : [];
  const keys = [...stale.map(([key]) => key), ...own];
  return withEntries(copy, Object.fromEntries(keys.map((key) => [key, password])));
}
