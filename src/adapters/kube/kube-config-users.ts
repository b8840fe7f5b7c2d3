/**
 * Reads the credentials of a kubeconfig's user. @kubernetes/client-node reads certificates, tokens and passwords, and
 * runs and caches credential plugins. This file adds what kubectl does and the library (2.0.1) does not.
 */
import { type ChildProcess, type SpawnOptions, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import type { RequestOptions } from 'node:https';
import { resolve, sep } from 'node:path';
import querystring from 'node:querystring';
import { bufferFromFileOrString, KubeConfig } from '@kubernetes/client-node/dist/config.js';
import type { User } from '@kubernetes/client-node/dist/config_types.js';
import { ExecAuth } from '@kubernetes/client-node/dist/exec_auth.js';
import * as v from 'valibot';
import { errorCode, errorText } from '../../runtime/error-text.ts';
import { parseJson } from '../../runtime/parse-json.ts';
import { runCommand } from '../../runtime/run-external-command.ts';
import type { Credentials, TlsIdentity } from './api-credentials.ts';
import { type Context, type KubeConfigSource, loadContext } from './kube-config-files.ts';

/** kubectl refreshes an ID token this long before the token expires. */
const EXPIRY_MARGIN_MS = 10_000;
/** A refresh takes three requests. */
const REFRESH_MS_MAX = 30_000;
const EXEC_EXTENSION = 'client.authentication.k8s.io/exec';

const stringsSchema = v.nullish(v.array(v.string()), []);
const userSchema = v.object({
  tokenFile: v.nullish(v.string(), ''),
  'as-uid': v.nullish(v.string(), ''),
  'as-groups': stringsSchema,
  'as-user-extra': v.nullish(v.record(v.string(), stringsSchema), {}),
});
const extensionsSchema = v.nullish(v.array(v.object({ name: v.string(), extension: v.unknown() })), []);

/** Loads the kubeconfig, and returns a function that reads the credentials. Reading may run a program. */
export function credentialsReader(source: KubeConfigSource): () => Promise<Credentials> {
  const context = loadContext(source);
  const fields = v.parse(userSchema, context.userEntry.fields);
  // As in kubectl, credentials are not sent without TLS, unless the kubeconfig also disables verification.
  const isSecure = context.cluster.server.startsWith('https:') || context.cluster.skipTLSVerify;
  const { exec, ...user }: User = isSecure
    ? withTokenFile(context, fields.tokenFile)
    : { name: context.user.name };
  const usesOidc = user.authProvider?.name === 'oidc';

  const config = new KubeConfig();
  // Without a proxy and with an https URL, the library does not try to set up connections of its own.
  const { proxyUrl: _, ...cluster } = { ...context.cluster, server: 'https://unused' };
  config.loadFromClusterAndUser(cluster, usesOidc ? { ...user, authProvider: undefined } : user);
  const runPlugin = exec ? pluginRunner(context) : undefined;

  return async () => {
    const options: RequestOptions = {};
    await config.applyToHTTPSOptions(options);
    // As in kubectl, other credentials take precedence over a plugin.
    if (options.cert === undefined && authorizationIn(options) === undefined) {
      await runPlugin?.(options);
    }
    const authorization = usesOidc
      ? `Bearer ${await readIdToken(source)}`
      : authorizationIn({ ...options, auth: options.auth ?? userInfoOf(context.cluster.server) });
    return {
      headers: { ...(authorization && { authorization }), ...impersonationHeaders(context.user, fields) },
      tls: tlsIn(options),
    };
  };
}

/** The library rereads a token file only if the file is specified as for a ServiceAccount. */
function withTokenFile({ user, userEntry }: Context, path: string): User {
  const tokenFile = resolve(userEntry.directory, path);
  return path === '' || (user.token && !existsSync(tokenFile))
    ? user
    : { ...user, token: '', authProvider: { name: 'tokenFile', config: { tokenFile } } };
}

/** As in kubectl, a user and a password in the server's URL are sent if there are no other credentials. */
function userInfoOf(server: string): string | undefined {
  const url = URL.parse(server);
  return url?.username
    ? `${querystring.unescape(url.username)}:${querystring.unescape(url.password)}`
    : undefined;
}

function authorizationIn({ headers, auth }: RequestOptions): string | undefined {
  const bearer = headers && 'Authorization' in headers ? headers.Authorization : undefined;
  // A token file may end with a newline, which a header must not contain.
  if (typeof bearer === 'string') {
    return bearer.trim();
  }
  return auth ? `Basic ${Buffer.from(auth).toString('base64')}` : undefined;
}

function tlsIn({ ca, cert, key, servername, rejectUnauthorized }: RequestOptions): TlsIdentity {
  const texts = Object.entries({ ca, cert, key, servername }).filter(([, value]) => value !== undefined);
  return {
    ...Object.fromEntries(texts.map(([name, value]) => [name, String(value)])),
    ...(rejectUnauthorized === undefined ? {} : { rejectUnauthorized }),
  };
}

function impersonationHeaders(user: User, fields: v.InferOutput<typeof userSchema>): Credentials['headers'] {
  const headers: readonly (readonly [string, string | string[]])[] = [
    ['impersonate-user', user.impersonateUser ?? ''],
    ['impersonate-uid', fields['as-uid']],
    ['impersonate-group', fields['as-groups']],
    ...Object.entries(fields['as-user-extra']).map(
      ([key, values]) => [`impersonate-extra-${encodeURIComponent(key)}`, values] as const,
    ),
  ];
  return Object.fromEntries(headers.filter(([, value]) => value.length > 0));
}

/**
 * Returns a function that adds a plugin's credentials to the options. The plugin gets `KUBERNETES_EXEC_INFO`, and can
 * use the terminal to let the user log in.
 */
function pluginRunner(context: Context): (options: RequestOptions) => Promise<void> {
  const {
    apiVersion,
    command = '',
    args,
    env,
    interactiveMode,
    provideClusterInfo,
    installHint,
  } = context.user.exec;
  const interactive = interactiveMode !== 'Never' && process.stdin.isTTY === true;
  const spec = { interactive, ...(provideClusterInfo && { cluster: clusterInfoOf(context) }) };
  const info = {
    name: 'KUBERNETES_EXEC_INFO',
    value: JSON.stringify({ apiVersion, kind: 'ExecCredential', spec }),
  };

  const exec = {
    command: command.includes(sep) ? resolve(context.userEntry.directory, command) : command,
    args: args ?? [],
    env: [...(env ?? []), info],
  };
  const execFn = (file: string, list: readonly string[], options: SpawnOptions): ChildProcess => {
    const child = spawn(file, list, {
      ...options,
      stdio: [interactive ? 'inherit' : 'ignore', 'pipe', 'pipe'],
    });
    child.stderr.pipe(process.stderr);
    return child;
  };
  const plugin: ExecAuth = Object.assign<ExecAuth, object>(new ExecAuth(), { execFn });

  return (options) =>
    plugin.applyAuthentication({ name: context.name, exec }, options).catch((error: unknown) => {
      const hint = errorCode(error) === 'ENOENT' && installHint ? `; ${installHint.trim()}` : '';
      // The error of a parser would quote the output, which contains credentials.
      const why = error instanceof SyntaxError ? 'its output is not JSON' : errorText(error).trim();
      throw new Error(`the credential plugin ${command} failed: ${why}${hint}`);
    });
}

/** Returns the `Cluster` of client.authentication.k8s.io/v1. */
function clusterInfoOf({ cluster, clusterEntry }: Context): object {
  const extensions = v.parse(extensionsSchema, clusterEntry.fields['extensions']);
  return {
    server: cluster.server,
    'tls-server-name': cluster.tlsServerName,
    'insecure-skip-tls-verify': cluster.skipTLSVerify,
    'certificate-authority-data': bufferFromFileOrString(cluster.caFile, cluster.caData)?.toString('base64'),
    'proxy-url': cluster.proxyUrl,
    config: extensions.find(({ name }) => name === EXEC_EXTENSION)?.extension,
  };
}

/**
 * Returns the ID token of the `oidc` provider. kubectl refreshes an expired token, because kubectl also stores the new
 * tokens in the kubeconfig. The library does not, which would log the user out if a refresh token is valid only once.
 */
async function readIdToken(source: KubeConfigSource): Promise<string> {
  const stored = (): string => loadContext(source).user.authProvider?.config?.['id-token'] ?? '';
  const token = stored();
  if (!isExpiring(token)) {
    return token;
  }
  const file = source.kind === 'file' ? [`--kubeconfig=${source.path}`] : [];
  const args = [...file, `--context=${source.context ?? ''}`, 'get', '--raw=/version'];
  const command = { file: 'kubectl', args, environment: process.env, timeoutMs: REFRESH_MS_MAX };
  const result = await runCommand(command, new AbortController().signal);
  const refreshed = stored();
  if (refreshed === token) {
    const why = result.kind === 'not-started' ? result.reason : result.output.trim() || result.kind;
    throw new Error(`the OIDC token has expired, and kubectl failed to refresh it: ${why}`);
  }
  return refreshed;
}

function isExpiring(token: string): boolean {
  const claims = parseJson(Buffer.from(token.split('.')[1] ?? '', 'base64url').toString());
  return !v.is(v.object({ exp: v.number() }), claims) || claims.exp * 1_000 < Date.now() + EXPIRY_MARGIN_MS;
}
