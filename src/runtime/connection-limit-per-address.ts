import type { Server, Socket } from 'node:net';

/**
 * Limits `server` to `perAddressMax` connections from each address, and closes further connections immediately. One
 * client then cannot lock out others, such as the kubelet's probes.
 */
export function limitConnectionsPerAddress(server: Server, perAddressMax: number): void {
  const open = new Map<string, number>();
  server.prependListener('connection', (socket: Socket) => {
    const address = socket.remoteAddress ?? '';
    const others = open.get(address) ?? 0;
    if (others >= perAddressMax) {
      socket.destroy();
      return;
    }
    open.set(address, others + 1);
    socket.once('close', () => {
      const left = (open.get(address) ?? 1) - 1;
      if (left === 0) {
        open.delete(address);
      } else {
        open.set(address, left);
      }
    });
  });
}
