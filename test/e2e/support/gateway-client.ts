/**
 * A client for etcd's JSON gateway that runs in a Pod. It adapts when the cluster enables or disables TLS or
 * authentication. The file can import only Node.js modules.
 */

import { lookup as lookUp } from 'node:dns';
import { existsSync, readFileSync } from 'node:fs';
import { Agent, type AgentOptions, request as requestPlain } from 'node:http';
import { request as requestSecure, Agent as SecureAgent } from 'node:https';
import type { LookupFunction } from 'node:net';
import { join } from 'node:path';

export type GatewayClientOptions = {
  /** Host and port. */
  readonly host: string;
  /** The IP address to dial instead. After a Pod was replaced, DNS caches give its old address for a while. */
  readonly address?: string | undefined;
  /** The directory in which the client certificate appears once the cluster has one. */
  readonly tlsFolder: string;
  /** The credentials to use if etcd requires authentication, or undefined for none. */
  readonly user: { readonly name: string; readonly password: string } | undefined;
};

type Connection = {
  readonly endpoint: URL;
  readonly agent: Agent;
  readonly request: typeof requestPlain;
};

/** The timeout for getting a token. The client requests a token before its first request and after every failure. */
const TOKEN_MS_MAX = 5_000;

export class GatewayClient {
  readonly #options: GatewayClientOptions;
  #way: Connection;
  /** Undefined if no token was requested yet, and empty if authentication is disabled. */
  #token: string | undefined;

  constructor(options: GatewayClientOptions) {
    this.#options = options;
    this.#way = plainConnection(options);
  }

  /** Returns the body of a 200 response. Any other outcome throws, and the next request uses a new connection. */
  async ask(path: string, json: unknown, timeoutMs: number): Promise<string> {
    try {
      this.#token ??= await this.#authenticate();
      return await this.#post(path, json, timeoutMs);
    } catch (error) {
      this.#turn();
      throw error;
    }
  }

  async #authenticate(): Promise<string> {
    const { user } = this.#options;
    if (user === undefined) {
      return '';
    }
    try {
      this.#token = '';
      const answer: unknown = JSON.parse(await this.#post('/v3/auth/authenticate', user, TOKEN_MS_MAX));
      return typeof answer === 'object' && answer !== null && 'token' in answer ? String(answer.token) : '';
    } catch (error) {
      this.#token = undefined;
      if (error instanceof Error && error.message.includes('not enabled')) {
        return '';
      }
      throw error;
    }
  }

  #post(path: string, json: unknown, timeoutMs: number): Promise<string> {
    const { promise, resolve, reject } = Promise.withResolvers<string>();
    const { endpoint, agent, request } = this.#way;
    const outgoing = request(new URL(path, endpoint), {
      method: 'POST',
      agent,
      signal: AbortSignal.timeout(timeoutMs),
      headers: {
        'content-type': 'application/json',
        ...(this.#token ? { authorization: this.#token } : {}),
      },
    });
    outgoing.on('error', (error) => reject(new Error(whyOf(error))));
    outgoing.on('response', (response) => {
      const chunks: Buffer[] = [];
      response.on('data', (chunk: Buffer) => chunks.push(chunk));
      response.on('error', (error) => reject(new Error(whyOf(error))));
      response.on('end', () => {
        const body = Buffer.concat(chunks).toString('utf8');
        if (response.statusCode === 200) {
          resolve(body);
        } else {
          reject(new Error(messageIn(body) ?? `status ${response.statusCode}`));
        }
      });
    });
    outgoing.end(JSON.stringify(json));
    return promise;
  }

  /** Switches to a new connection. Alternates between TLS and plaintext if a client certificate exists. */
  #turn(): void {
    const { tlsFolder } = this.#options;
    this.#way.agent.destroy();
    this.#token = undefined;
    const isSecureNext = this.#way.endpoint.protocol === 'http:' && existsSync(join(tlsFolder, 'tls.crt'));
    this.#way = isSecureNext ? secureConnection(this.#options) : plainConnection(this.#options);
  }
}

function agentOptionsOf(address: string | undefined): AgentOptions {
  const lookup: LookupFunction = (host, options, callback) => lookUp(address ?? host, options, callback);
  return { keepAlive: true, maxSockets: 1, lookup };
}

function plainConnection({ host, address }: GatewayClientOptions): Connection {
  const agent = new Agent(agentOptionsOf(address));
  return { endpoint: new URL(`http://${host}`), agent, request: requestPlain };
}

/** Returns a TLS connection. Reads the files each time, because certificates are renewed and CAs are rotated. */
function secureConnection({ host, address, tlsFolder }: GatewayClientOptions): Connection {
  const read = (file: string): string => readFileSync(join(tlsFolder, file), 'utf8');
  const identity = { cert: read('tls.crt'), key: read('tls.key'), ca: read('ca.crt') };
  return {
    endpoint: new URL(`https://${host}`),
    agent: new SecureAgent({ ...agentOptionsOf(address), ...identity }),
    request: requestSecure,
  };
}

function whyOf(error: Error): string {
  if (error.name === 'TimeoutError' || error.name === 'AbortError') {
    return 'timed out';
  }
  return 'code' in error && typeof error.code === 'string' ? error.code : error.message;
}

/** Returns the error message of a gateway response (grpc-gateway's `Status`). */
function messageIn(body: string): string | undefined {
  try {
    const json: unknown = JSON.parse(body);
    return typeof json === 'object' && json !== null && 'message' in json ? String(json.message) : undefined;
  } catch {
    return undefined;
  }
}
