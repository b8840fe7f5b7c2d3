/** Functions that all of quorate's HTTP clients use to wait for a response and read it. */
import { once } from 'node:events';
import type { ClientRequest, IncomingMessage } from 'node:http';
import type { ByteStream } from './byte-stream.ts';
import { errorText } from './error-text.ts';

/** Sends `request` and resolves when the response starts. Rejects if there is no response or `signal` aborts. */
export async function sendHttpRequest(
  request: ClientRequest,
  body: string | Uint8Array | undefined,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  // If the connection breaks after the response has started, reading the body fails instead.
  request.on('error', () => undefined);
  request.end(body);
  return (await once(request, 'response', { signal }))[0];
}

/** Returns the body as text, or undefined if it exceeds `bytesMax`. Rejects if the connection breaks. */
export async function readUpTo(bytesMax: number, body: ByteStream): Promise<string | undefined> {
  const chunks: Uint8Array[] = [];
  let bytes = 0;
  for await (const chunk of body) {
    bytes += chunk.length;
    if (bytes > bytesMax) {
      return undefined;
    }
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString('utf8');
}

/**
 * Returns the body of a response as text.
 *
 * @throws Error if the body exceeds `bytesMax`
 */
export async function readResponseText(bytesMax: number, response: ByteStream): Promise<string> {
  const text = await readUpTo(bytesMax, response);
  if (text === undefined) {
    throw new Error(`the response is larger than ${bytesMax} bytes`);
  }
  return text;
}

/** Returns a clause that says why a request got no response. */
export function noResponseText(error: unknown): string {
  if (error instanceof Error && error.name === 'TimeoutError') {
    return 'no answer in time';
  }
  // If none of several addresses is reachable, Node's error has a code but no message.
  return errorText(error).trim() || 'the connection failed';
}
