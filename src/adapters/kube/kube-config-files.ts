/**
 * Selects a context, with its cluster and user, from kubeconfig files as kubectl does. The loader of
 * @kubernetes/client-node (2.0.1) would use the current context of the last file, reject a file for an entry that is
 * not used, and drop fields such as `tokenFile` and `as-groups`.
 */
import { existsSync, readFileSync } from 'node:fs';
import { delimiter, dirname, join, resolve } from 'node:path';
import { findHomeDir, KubeConfig } from '@kubernetes/client-node/dist/config.js';
import { type Cluster, newClusters, newUsers, type User } from '@kubernetes/client-node/dist/config_types.js';
import { CORE_SCHEMA, loadAll, mergeTag } from 'js-yaml';
import * as v from 'valibot';

/** Where to load the kubeconfig from. `context` defaults to the current context. */
export type KubeConfigSource = { readonly context?: string } & (
  | /** The first that exists of `KUBECONFIG`, `~/.kube/config` and the Pod's ServiceAccount. */
  { readonly kind: 'usual' }
  | { readonly kind: 'file'; readonly path: string }
  /** The ServiceAccount of the Pod whose file system is at `root`. `root` is empty for this process's own Pod. */
  | { readonly kind: 'service-account'; readonly root: string }
);

/** An entry as it is written, and the directory to which its paths are relative. */
type Entry = { readonly directory: string; readonly fields: Readonly<Record<string, unknown>> };

export type Context = {
  readonly name: string;
  readonly namespace: string | undefined;
  readonly cluster: Cluster;
  readonly user: User;
  /** For the fields that `cluster` and `user` lack. */
  readonly clusterEntry: Entry;
  readonly userEntry: Entry;
};

/** The message says what is wrong and what to do. */
export class UnusableKubeConfigError extends Error {}

const NO_ENTRY: Entry = { directory: '', fields: {} };
const TOKEN_PATH = '/var/run/secrets/kubernetes.io/serviceaccount/token';
/** kubectl accepts merge keys, and a key that is repeated. */
const YAML_OPTIONS = { schema: CORE_SCHEMA.withTags(mergeTag), json: true };
const PROXY_PROTOCOLS = ['http:', 'https:', 'socks5:'];

const fieldsSchema = v.nullish(v.record(v.string(), v.unknown()), {});
const entriesSchema = v.nullish(
  v.array(
    v.object({
      name: v.nullish(v.string(), ''),
      context: fieldsSchema,
      cluster: fieldsSchema,
      user: fieldsSchema,
    }),
  ),
  [],
);
const fileSchema = v.nullish(
  v.object({
    'current-context': v.nullish(v.string(), ''),
    contexts: entriesSchema,
    clusters: entriesSchema,
    users: entriesSchema,
  }),
  {},
);
const contextSchema = v.object({
  cluster: v.nullish(v.string(), ''),
  user: v.nullish(v.string(), ''),
  namespace: v.nullish(v.string(), ''),
});

/** @throws Error if a file cannot be read or is invalid */
export function loadContext(source: KubeConfigSource): Context {
  if (source.kind === 'service-account') {
    return serviceAccountContext(source.root, source.context);
  }
  const paths = source.kind === 'file' ? [source.path] : usualPaths();
  if (paths.length > 0) {
    return mergedContext(paths, source.context);
  }
  if (existsSync(TOKEN_PATH)) {
    return serviceAccountContext('', source.context);
  }
  throw new UnusableKubeConfigError(
    'there is no kubeconfig: KUBECONFIG is not set, ~/.kube/config does not exist, and the process is not running in a Pod',
  );
}

/** Skips the missing files of `KUBECONFIG`. If all are missing, reading them reports the error. */
function usualPaths(): readonly string[] {
  const listed = (process.env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const home = findHomeDir();
  const candidates = listed.length > 0 || home === null ? listed : [join(home, '.kube', 'config')];
  const existing = candidates.filter((path) => existsSync(path));
  return existing.length > 0 ? existing : listed;
}

function serviceAccountContext(root: string, requested: string | undefined): Context {
  const config = new KubeConfig();
  config.loadFromCluster(root);
  const name = requested ?? config.currentContext;
  const [context, cluster, user] = [config.getContextObject(name), config.clusters[0], config.users[0]];
  if (context === null || cluster === undefined || user === undefined) {
    throw missingContextError(name, [config.currentContext]);
  }
  return { name, namespace: context.namespace, cluster, user, clusterEntry: NO_ENTRY, userEntry: NO_ENTRY };
}

/** The first file that sets the current context wins, and so does the first entry of each name. */
function mergedContext(paths: readonly string[], requested: string | undefined): Context {
  const files = paths.map((path) => ({
    directory: dirname(resolve(path)),
    ...v.parse(fileSchema, loadAll(readFileSync(path, 'utf8'), YAML_OPTIONS)[0]),
  }));
  const find = (kind: 'context' | 'cluster' | 'user', name: string): Entry | undefined =>
    files.flatMap(({ directory, [`${kind}s` as const]: entries }) =>
      entries.filter((entry) => entry.name === name).map((entry) => ({ directory, fields: entry[kind] })),
    )[0];
  const name = requested ?? files.map((file) => file['current-context']).find((each) => each !== '') ?? '';
  const contextEntry = find('context', name);
  const names = files.flatMap(({ contexts }) => contexts.map((context) => context.name));
  if (contextEntry === undefined && names.length > 0) {
    throw missingContextError(name, names);
  }
  const context = v.parse(contextSchema, contextEntry?.fields ?? {});
  const clusterEntry = find('cluster', context.cluster);
  const userEntry = find('user', context.user) ?? NO_ENTRY;
  const [cluster] = newClusters(clusterEntry && [{ name, cluster: withAbsolutePaths(clusterEntry) }]);
  const [user = { name }] = newUsers([{ name: 'user', user: withAbsolutePaths(userEntry) }]);
  if (clusterEntry === undefined || cluster === undefined) {
    throw new UnusableKubeConfigError(
      `the current kubeconfig context "${name}" has no cluster; select a context with kubectl config use-context`,
    );
  }
  const namespace = context.namespace || undefined;
  return { name, namespace, cluster: withValidUrls(cluster), user, clusterEntry, userEntry };
}

function missingContextError(name: string, names: readonly string[]): Error {
  return new UnusableKubeConfigError(
    `the kubeconfig has no context "${name}"; available contexts: ${names.join(', ')}`,
  );
}

function withAbsolutePaths({ directory, fields }: Entry): Entry['fields'] {
  const paths = ['certificate-authority', 'client-certificate', 'client-key'].flatMap((key) => {
    const path = fields[key];
    return typeof path === 'string' && path !== '' ? [[key, resolve(directory, path)]] : [];
  });
  return { ...fields, ...Object.fromEntries(paths) };
}

/** The messages do not quote a proxy's URL, which may contain a password. */
function withValidUrls({ proxyUrl, ...cluster }: Cluster): Cluster {
  const server = cluster.server.includes('://') ? cluster.server : `http://${cluster.server}`;
  if (!URL.canParse(server)) {
    throw new UnusableKubeConfigError(`the server "${server}" in the kubeconfig is not a valid URL`);
  }
  if (proxyUrl && !PROXY_PROTOCOLS.includes(URL.parse(proxyUrl)?.protocol ?? '')) {
    throw new UnusableKubeConfigError('the proxy-url in the kubeconfig must be an http, https or socks5 URL');
  }
  return { ...cluster, server, ...(proxyUrl ? { proxyUrl } : {}) };
}
