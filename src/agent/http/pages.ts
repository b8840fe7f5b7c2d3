import type { Server } from 'node:http';
import type { Server as SecureServer } from 'node:https';
import type { Server as AnyServer } from 'node:net';
import { showTo } from '../../runtime/bounded-server.ts';
import { errorText } from '../../runtime/error-text.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';
import { listenAt } from '../../runtime/listen-address.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { AddressInUseError } from '../address-in-use-error.ts';
import type { TlsSettings } from '../tls/tls-settings.ts';
import { createSecureStatusServer, createStatusServer, type StatusServerDeps } from './status-server.ts';

type PagesDeps = StatusServerDeps & {
  readonly listenAddress: string;
  readonly agentPort: number;
  readonly agentMetricsPort: number;
  readonly tls: Pick<TlsSettings, 'channel' | 'port'>;
  /** What is shown to siblings and operator; the same object until it changes. */
  readonly identity: () => TlsMaterial | undefined;
};

/** Who may read the agent's pages: its siblings, who show etcd's name for whoever may do everything, and the operator. */
const AGENT_NAME = 'root';
const OPERATOR_NAME = 'quorate-operator';

/** The agent's pages on their ports: in plain text those that are for everybody, the rest as the channel is. */
export class Pages {
  readonly #deps: PagesDeps;
  readonly #plain: Server;
  /** For whoever collects them, who may not reach the other pages. */
  readonly #metrics: Server;
  #secure: SecureServer | undefined;
  #shown: TlsMaterial | undefined;

  constructor(deps: PagesDeps) {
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
      // No member has to stay away for its figures.
      logger.warn({ err: error }, `the metrics have no port of their own: ${errorText(error)}`);
    }
  }

  /** Shows what `identity` gives now; the port is opened with the first of it. Never throws. */
  async refresh(): Promise<void> {
    const { tls, identity, logger } = this.#deps;
    const material = tls.channel === 'plain' ? undefined : identity();
    if (material === undefined || material === this.#shown) {
      return;
    }
    this.#shown = material;
    if (this.#secure !== undefined) {
      showTo(this.#secure, material);
      return;
    }
    this.#secure = createSecureStatusServer(this.#deps, material, [AGENT_NAME, OPERATOR_NAME]);
    try {
      await this.#listen(this.#secure, tls.port);
    } catch (error) {
      logger.error({ err: error }, `the pages over TLS are not served: ${errorText(error)}`);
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
