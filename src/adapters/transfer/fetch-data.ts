/** Brings the files of a data directory over, whole and as they were listed. */
import { createHash } from 'node:crypto';
import { mkdir, open, rm } from 'node:fs/promises';
import type { IncomingMessage } from 'node:http';
import { request as openPlain } from 'node:http';
import { request as openSecure } from 'node:https';
import { dirname, join } from 'node:path';
import type { ConnectionOptions, PeerCertificate } from 'node:tls';
import { parseRestoredFiles, type RestoredFile } from '../../model/restore-source.ts';
import { answerTo, readAnswer } from '../../runtime/http-answer.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { readCertificate } from '../pki/read-certificate.ts';
import { flushDirectory } from '../volume/write-file-durably.ts';

/**
 * Whoever serves the files sends something at least this often, in ms, or is given up: it may be gone without a word,
 * and whoever asks may know of its successor.
 */
const SILENT_MS_MAX = 10_000;
/** A dozen names, or a hundred of a log that is not cut. */
const LIST_BYTES_MAX = 64 * 1024;
const FOLDER_MODE = 0o700;
const FILE_MODE = 0o600;

type DataSource = {
  /** Of `serveData`. */
  readonly url: string;
  /** SHA-256 of the list that is meant; undefined: whichever is served. */
  readonly listSha256?: string;
};

export type FetchDataOptions = {
  readonly identity: TlsMaterial | undefined;
  /** Why there is no room for so many bytes, as a sentence with a remedy; undefined where there is. */
  readonly whyNoRoom: (bytes: number) => Promise<string | undefined>;
  readonly silentMsMax?: number;
};

/**
 * Makes `folder` anew. Resolves once all files are on the disk, or to why there is no room, and nothing is written then.
 * @throws Error where they cannot be had
 */
export async function fetchData(
  source: DataSource,
  folder: string,
  options: FetchDataOptions,
  signal: AbortSignal,
): Promise<string | undefined> {
  // What somebody has left there who was killed: it would take the room of what comes.
  await rm(folder, { recursive: true, force: true });
  const list = await readAnswer(LIST_BYTES_MAX, await ask(source, 'list', options, signal));
  const digest = createHash('sha256').update(list).digest('hex');
  if (digest !== (source.listSha256 ?? digest)) {
    throw new Error(`${source.url} serves other data than is noted beside the formation record`);
  }
  const files = parseRestoredFiles(list);
  const why = await options.whyNoRoom(files.reduce((sum, { bytes }) => sum + bytes, 0));
  if (why !== undefined) {
    return why;
  }
  const folders = new Set(files.map(({ path }) => join(folder, dirname(path))));
  for (const each of folders) {
    await mkdir(each, { recursive: true, mode: FOLDER_MODE });
  }
  for (const file of files) {
    await fetchFile(folder, file, await ask(source, `files/${file.path}`, options, signal), signal);
  }
  for (const each of [...folders, join(folder, 'member'), folder]) {
    await flushDirectory(each);
  }
  return undefined;
}

async function ask(
  { url }: DataSource,
  path: string,
  { identity, silentMsMax = SILENT_MS_MAX }: FetchDataOptions,
  signal: AbortSignal,
): Promise<IncomingMessage> {
  const tls = identity === undefined ? {} : tlsOf(identity);
  const target = `${url}/${path}`;
  const open = url.startsWith('https:') ? openSecure : openPlain;
  const request = open(target, { signal, agent: false, timeout: silentMsMax, ...tls });
  let response: IncomingMessage | undefined;
  request.on('timeout', () => {
    // An answer that has begun would else only say that it was aborted.
    (response ?? request).destroy(new Error(`${target} has sent nothing for ${silentMsMax / 1_000} s`));
  });
  response = await answerTo(request, undefined, signal);
  if (response.statusCode !== 200) {
    response.resume();
    throw new Error(`${target} answers ${response.statusCode}`);
  }
  return response;
}

/** Whoever serves the data shows the name that agents have: its address is in nobody's certificate. */
function tlsOf({ certificate, key, ca }: TlsMaterial): ConnectionOptions {
  const own = readCertificate(certificate)?.commonName;
  const checkServerIdentity = (_host: string, { subject }: PeerCertificate): Error | undefined =>
    own !== undefined && subject.CN === own
      ? undefined
      : new Error(`it is served by ${subject.CN}, and not by ${own ?? 'an agent'}`);
  return { cert: certificate, key, ca, checkServerIdentity };
}

async function fetchFile(
  folder: string,
  { path, bytes, sha256 }: RestoredFile,
  body: AsyncIterable<Uint8Array>,
  signal: AbortSignal,
): Promise<void> {
  const hash = createHash('sha256');
  const file = await open(join(folder, path), 'wx', FILE_MODE);
  let count = 0;
  try {
    for await (const chunk of body) {
      signal.throwIfAborted();
      hash.update(chunk);
      count += chunk.length;
      await file.writeFile(chunk);
    }
    await file.sync();
  } finally {
    await file.close();
  }
  if (count !== bytes || hash.digest('hex') !== sha256) {
    throw new Error(`${path} came with ${count} of ${bytes} bytes, or with other content`);
  }
}
