/** Downloads the files of a data directory, and verifies them against the file list. */
import { createHash } from 'node:crypto';
import { mkdir, open, rm } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request as openPlain } from 'node:http';
import { request as openSecure } from 'node:https';
import { dirname, join } from 'node:path';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import { parseRestoredFiles, type RestoredFile } from '../../model/restored-data-location.ts';
import { readResponseText, sendHttpRequest } from '../../runtime/http-response.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { readCertificate } from '../pki/read-certificate.ts';
import { flushDirectory } from '../volume/write-file-durably.ts';

/**
 * The download is aborted if the server sends nothing for this long, in ms. The server may have disappeared without
 * closing the connection, and the caller may know its replacement.
 */
const IDLE_MS_MAX = 10_000;
/** The list has about a dozen names, or a hundred if the WAL has not been purged. */
const LIST_BYTES_MAX = 64 * 1024;
const DIRECTORY_MODE = 0o700;
const FILE_MODE = 0o600;

export type DataSource = {
  /** The URL of a server started by `serveData`. */
  readonly url: string;
  /** The SHA-256 digest of the expected file list. If undefined, any list is accepted. */
  readonly listSha256?: string;
  /** The member whose agent is expected at that URL. */
  readonly member?: string;
};

export type DownloadOptions = {
  readonly identity: TlsMaterial | undefined;
  /** Returns a sentence with a remedy if there is not enough free disk space for `bytes`, and otherwise undefined. */
  readonly checkFreeSpace: (bytes: number) => Promise<string | undefined>;
  readonly idleMsMax?: number;
};

/**
 * Re-creates `directory` and downloads the files into it. Resolves to undefined once all files are on disk. If there is
 * not enough free space, writes nothing and resolves to the explanation.
 * @throws Error if the download fails
 */
export async function downloadDataDirectory(
  source: DataSource,
  directory: string,
  options: DownloadOptions,
  signal: AbortSignal,
): Promise<string | undefined> {
  // Delete anything left by an interrupted download, because it uses space that this download needs.
  await rm(directory, { recursive: true, force: true });

  const list = await readResponseText(LIST_BYTES_MAX, await sendRequest(source, 'list', options, signal));
  const digest = createHash('sha256').update(list).digest('hex');
  if (digest !== (source.listSha256 ?? digest)) {
    throw new Error(
      `the restore data that ${source.url} serves does not match the digest recorded in the formation ConfigMap`,
    );
  }
  const files = parseRestoredFiles(list);
  const why = await options.checkFreeSpace(files.reduce((sum, { bytes }) => sum + bytes, 0));
  if (why !== undefined) {
    return why;
  }

  const directories = new Set(files.map(({ path }) => join(directory, dirname(path))));
  for (const each of directories) {
    await mkdir(each, { recursive: true, mode: DIRECTORY_MODE });
  }
  for (const file of files) {
    await fetchFile(
      directory,
      file,
      await sendRequest(source, `files/${file.path}`, options, signal),
      signal,
    );
  }

  for (const each of [...directories, join(directory, 'member'), directory]) {
    await flushDirectory(each);
  }
  return undefined;
}

async function sendRequest(
  { url, member }: DataSource,
  path: string,
  { identity, idleMsMax = IDLE_MS_MAX }: DownloadOptions,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const tls = identity === undefined ? {} : tlsOf(identity);
  const target = `${url}/${path}${member === undefined ? '' : `?member=${member}`}`;
  const open = url.startsWith('https:') ? openSecure : openPlain;
  const request = open(target, { signal, agent: false, timeout: idleMsMax, ...tls });
  let response: IncomingMessage | undefined;
  request.on('timeout', () => {
    // Destroy the response if it has started. Otherwise its error would only say "aborted".
    (response ?? request).destroy(new Error(`${target} sent no data for ${idleMsMax / 1_000} s`));
  });
  response = await sendHttpRequest(request, undefined, signal);
  if (response.statusCode !== 200) {
    response.resume();
    throw new Error(`${target} returned HTTP ${response.statusCode}`);
  }
  return response;
}

/**
 * Returns TLS options that require the server to present the agents' common name, since no certificate lists its
 * address.
 */
function tlsOf({ certificate, key, ca }: TlsMaterial): ConnectionOptions {
  const own = readCertificate(certificate)?.commonName;
  const checkServerIdentity = (_host: string, { subject }: PeerCertificate): Error | undefined =>
    own !== undefined && subject.CN === own
      ? undefined
      : new Error(
          `the data server's certificate has the common name ${subject.CN}; expected ${own ?? 'the name of an agent'}`,
        );
  return { cert: certificate, key, ca, checkServerIdentity };
}

async function fetchFile(
  directory: string,
  { path, head, ...whole }: RestoredFile,
  body: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  const { bytes, sha256 } = head ?? whole;
  const hash = createHash('sha256');
  const file = await open(join(directory, path), 'wx', FILE_MODE);
  let count = 0;

  try {
    for await (const chunk of body) {
      signal.throwIfAborted();
      const part = head === undefined ? chunk : chunk.subarray(0, bytes - count);
      hash.update(part);
      count += part.length;
      await file.writeFile(part);
      if (count === head?.bytes) {
        await file.truncate(whole.bytes);
        break;
      }
    }
    await file.sync();
  } finally {
    await file.close();
  }

  if (count !== bytes || hash.digest('hex') !== sha256) {
    throw new Error(
      `the downloaded file ${path} does not match its size or checksum in the file list from the sender (received ${count} of ${bytes} bytes)`,
    );
  }
}
