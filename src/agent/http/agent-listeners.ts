import type { Server } from 'node:http';
import type { Server as SecureServer } from 'node:https';
import type { Server as AnyServer } from 'node:net';
import { errorText } from '../../runtime/error-text.ts';
import { setServerTlsMaterial } from '../../runtime/http-server-with-limits.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { listenAt } from '../../runtime/listen-address.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import type { TlsSettings } from '../tls/tls-settings.ts';
import { createSecureStatusServer, createStatusServer, type StatusServerDeps } from './status-server.ts';

/** The agent cannot listen on `address` (host and port). The message includes the remedy. */
class AddressInUseError extends Error {
  override readonly name = 'AddressInUseError';
  readonly code = 'ADDRESS_IN_USE';

  constructor(address: string, cause: unknown) {
    super(
      `the agent cannot listen on ${address} (${errorText(cause)}); stop the program that uses this address, or set QUORATE_AGENT_PORT or QUORATE_LISTEN_ADDRESS`,
      { cause },
    );
  }
}

type AgentListenersDeps = StatusServerDeps & {
  readonly listenAddress: string;
  readonly agentPort: number;
  readonly agentMetricsPort: number;
  readonly tls: Pick<TlsSettings, 'channel' | 'port'>;
  /** Returns the certificate presented to other agents and the operator. The object stays the same until it changes. */
  readonly identity: () => TlsMaterial | undefined;
};

/**
 * The common names that may call the agent's endpoints: other agents, which use the name of etcd's superuser, and the
 * operator.
 */
const AGENT_NAME = 'root';
const OPERATOR_NAME = 'quorate-operator';

/** The agent's HTTP listeners. Public endpoints always use plain HTTP; the others use TLS if the agent channel does. */
export class AgentListeners {
  readonly #deps: AgentListenersDeps;
  readonly #plain: Server;
  /** A separate listener for metrics scrapers, which may not have access to the other endpoints. */
  readonly #metrics: Server;
  #secure: SecureServer | undefined;
  #presented: TlsMaterial | undefined;

  constructor(deps: AgentListenersDeps) {
    this.#deps = deps;
    const { channel } = deps.tls;
    const heldData = channel === 'plain' ? deps.heldData : undefined;
    this.#plain = createStatusServer({ ...deps, heldData }, channel === 'tls' ? 'probes' : 'all');
    this.#metrics = createStatusServer(deps, 'metrics');
  }

  /** @throws AddressInUseError */
  async listen(): Promise<void> {
    const { agentPort, agentMetricsPort, logger } = this.#deps;
    await this.#listen(this.#plain, agentPort);
    try {
      await this.#listen(this.#metrics, agentMetricsPort);
    } catch (error) {
      // Metrics are optional, so this failure must not stop the member from starting.
      logger.warn({ err: error }, `failed to listen on the dedicated metrics port: ${errorText(error)}`);
    }
  }

  /** Presents the current `identity`, and opens the TLS port when the first certificate is available. Never throws. */
  async refresh(): Promise<void> {
    const { tls, identity, logger } = this.#deps;
    const material = tls.channel === 'plain' ? undefined : identity();
    if (material === undefined || material === this.#presented) {
      return;
    }
    this.#presented = material;
    if (this.#secure !== undefined) {
      setServerTlsMaterial(this.#secure, material);
      return;
    }
    this.#secure = createSecureStatusServer(this.#deps, material, [AGENT_NAME, OPERATOR_NAME]);
    try {
      await this.#listen(this.#secure, tls.port);
    } catch (error) {
      logger.error({ err: error }, `failed to serve the TLS endpoints: ${errorText(error)}`);
    }
  }

  close(): void {
    for (const server of [this.#plain, this.#metrics, this.#secure]) {
      server?.close();
      server?.closeAllConnections();
    }
  }

  async #listen(server: AnyServer, port: number): Promise<void> {
    const { listenAddress } = this.#deps;
    try {
      await listenAt(server, { host: listenAddress, port });
    } catch (error) {
      throw new AddressInUseError(`${urlHostOf(listenAddress)}:${port}`, error);
    }
  }
}
