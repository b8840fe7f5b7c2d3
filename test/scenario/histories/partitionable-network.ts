/**
 * A proxy in front of each member, through which all other members connect. A partition silently drops all traffic, as
 * an unplugged cable does.
 */
import { once } from 'node:events';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { PORTS, podAddressOf } from '../../../src/playground/local/cluster-paths-and-addresses.ts';
import { claimLoopbackAddresses } from '../../support/loopback-address.ts';
import type { Scenario } from '../support/cluster-fixture.ts';

export type PartitionableNetwork = AsyncDisposable & {
  /** Makes the members advertise the addresses of the proxies. */
  readonly agentEnv: Readonly<Record<string, string>>;
  /** Points the proxies at the members of a cluster. Nothing is forwarded before this call. */
  readonly forwardTo: (scenario: Scenario) => void;
  /** Isolates the member with this ordinal and member ID. Returns a function that ends the partition. */
  readonly cutOff: (ordinal: number, id: string | undefined) => () => void;
};

type Connection = {
  readonly to: number;
  readonly socket: Socket;
  from?: string | undefined;
  onward?: Socket;
};

type Cut = { readonly ordinal: number; readonly id: string | undefined };

/** Starts one proxy for each member of a cluster of `size`. */
export async function startPartitionableNetwork(size: number): Promise<PartitionableNetwork> {
  const addresses = await claimLoopbackAddresses();
  const connections = new Set<Connection>();
  const cuts = new Set<Cut>();
  let addressOf: ((ordinal: number) => string) | undefined;
  const crosses = ({ to, from }: Connection, cut: Cut): boolean =>
    to === cut.ordinal || (from !== undefined && from === cut.id);
  const accept = (to: number, port: number, socket: Socket): void => {
    const connection: Connection = { to, socket };
    connections.add(connection);
    socket.on('error', () => {}).once('close', () => connections.delete(connection));
    // The dialing member identifies itself in its first request, and etcd servers never send data first.
    socket.once('data', (bytes) => {
      socket.pause();
      connection.from = memberIdIn(bytes);
      if (addressOf === undefined) {
        socket.destroy();
      } else if (![...cuts].some((cut) => crosses(connection, cut))) {
        socket.unshift(bytes);
        connection.onward = forward(socket, addressOf(to), port);
      }
    });
  };
  const servers = await Promise.all(
    Array.from({ length: size }, (_, ordinal) => ordinal).flatMap((ordinal) =>
      [PORTS.peer, PORTS.client].map((port) =>
        listen(addresses.of(ordinal), port, (socket) => accept(ordinal, port, socket)),
      ),
    ),
  );
  return {
    agentEnv: { QUORATE_HOST_TEMPLATE: `${addresses.prefix}1{ordinal}` },
    forwardTo: (scenario) => {
      const { block } = scenario.local().template;
      addressOf = (ordinal) => podAddressOf(block, ordinal);
    },
    cutOff: (ordinal, id) => {
      const cut = { ordinal, id };
      cuts.add(cut);
      const crossing = [...connections].filter((connection) => crosses(connection, cut));
      for (const { socket, onward } of crossing) {
        socket.unpipe();
        onward?.unpipe();
      }
      return () => {
        cuts.delete(cut);
        for (const connection of connections) {
          if (crosses(connection, cut)) {
            connection.socket.destroy();
          }
        }
      };
    },
    [Symbol.asyncDispose]: async () => {
      for (const { socket } of connections) {
        socket.destroy();
      }
      await Promise.all(servers.map((server) => once(server.close(), 'close')));
      await addresses[Symbol.asyncDispose]();
    },
  };
}

/** Returns the sender's member ID, which etcd includes in each raft request. */
function memberIdIn(request: Buffer): string | undefined {
  return /^x-server-from: ([0-9a-f]+)\r$/im.exec(request.toString('latin1'))?.[1];
}

async function listen(host: string, port: number, accept: (socket: Socket) => void): Promise<Server> {
  const server = createServer(accept).listen(port, host);
  await once(server, 'listening');
  return server;
}

function forward(socket: Socket, target: string, port: number): Socket {
  const onward = connect(port, target);
  onward.on('error', () => {}).once('close', () => socket.destroy());
  socket.once('close', () => onward.destroy());
  socket.pipe(onward).pipe(socket);
  return onward;
}
