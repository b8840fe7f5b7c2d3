import type { IncomingMessage } from 'node:http';

/**
 * Reads the complete body as text, or returns `too-large` if it exceeds `bytesMax`. The excess is read and discarded,
 * so that a client that is still sending receives the error response.
 * @throws if the client disconnects before the end of the body
 */
export async function readBody(request: IncomingMessage, bytesMax: number): Promise<string | 'too-large'> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request) {
    const buffer = Buffer.isBuffer(chunk) ? chunk : Buffer.from(String(chunk));
    bytes += buffer.length;
    if (bytes <= bytesMax) {
      chunks.push(buffer);
    } else if (bytes > bytesMax * DRAIN_FACTOR) {
      request.destroy();
      return 'too-large';
    }
  }
  return bytes > bytesMax ? 'too-large' : Buffer.concat(chunks).toString('utf8');
}

/** The connection is closed after this multiple of the limit has been read and discarded. */
const DRAIN_FACTOR = 4;
