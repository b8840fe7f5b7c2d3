import { createHash } from 'node:crypto';
import { open } from 'node:fs/promises';
import { EnvHttpProxyAgent, fetch } from 'undici';

/** Downloads files under one base URL. Both methods throw if a download is incomplete, too slow or too large. */
type Downloads = AsyncDisposable & {
  /** Returns the content of the file as text. */
  read(path: string, bytesMax: number): Promise<string>;
  /** Writes the file to `target`, which must not exist, and returns its SHA-256 in hexadecimal. */
  save(path: string, target: string, bytesMax: number): Promise<string>;
};

/** The timeout for all files together. It allows 30 MB at 0.4 Mbit/s. */
const DOWNLOAD_TIMEOUT_MS = 10 * 60_000;

/** A server that sends nothing for this long is considered to have failed. */
const IDLE_MS_MAX = 30_000;

/**
 * Creates a downloader for files under `baseUrl`. It follows redirects, and uses the proxy settings in `environment`:
 * HTTP_PROXY, HTTPS_PROXY and NO_PROXY, or their lowercase forms.
 */
export function openDownloads(
  baseUrl: string,
  environment: Readonly<Record<string, string | undefined>>,
  signal: AbortSignal,
): Downloads {
  const dispatcher = new EnvHttpProxyAgent({
    httpProxy: environment['http_proxy'] ?? environment['HTTP_PROXY'] ?? '',
    httpsProxy: environment['https_proxy'] ?? environment['HTTPS_PROXY'] ?? '',
    noProxy: environment['no_proxy'] ?? environment['NO_PROXY'] ?? '',
    connect: { timeout: IDLE_MS_MAX },
    headersTimeout: IDLE_MS_MAX,
    bodyTimeout: IDLE_MS_MAX,
  });
  const withTimeout = AbortSignal.any([signal, AbortSignal.timeout(DOWNLOAD_TIMEOUT_MS)]);
  async function* chunksOf(path: string, bytesMax: number): AsyncGenerator<Uint8Array> {
    const response = await fetch(`${baseUrl}/${path}`, { dispatcher, signal: withTimeout });
    if (!response.ok || response.body === null) {
      throw new Error(`${response.url} returned HTTP ${response.status}`);
    }
    let bytes = 0;
    for await (const chunk of response.body) {
      bytes += chunk.byteLength;
      if (bytes > bytesMax) {
        throw new Error(`${response.url} is larger than ${bytesMax} bytes`);
      }
      yield chunk;
    }
  }
  return {
    read: async (path, bytesMax) => {
      const chunks: Uint8Array[] = [];
      for await (const chunk of chunksOf(path, bytesMax)) {
        chunks.push(chunk);
      }
      return Buffer.concat(chunks).toString('utf8');
    },
    save: async (path, target, bytesMax) => {
      const hash = createHash('sha256');
      await using file = await open(target, 'wx');
      for await (const chunk of chunksOf(path, bytesMax)) {
        hash.update(chunk);
        await file.writeFile(chunk);
      }
      return hash.digest('hex');
    },
    [Symbol.asyncDispose]: () => dispatcher.destroy(),
  };
}
