import { createHash } from 'node:crypto';
import { mkdir, open } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { EnvHttpProxyAgent, fetch } from 'undici';
import { runCommand } from '../../runtime/run-external-command.ts';
import { makeStagingFolder, publishToCache } from './binary-cache.ts';
import { ETCD_PROGRAMS, type EtcdSourceResult, type InstallDeps } from './etcd-binaries.ts';

/** The archives of etcd 3.5 to 3.7 are 20 to 35 MB. */
const ARCHIVE_BYTES_MAX = 256 * 1024 * 1024;

/** The SHA256SUMS file of a release has about twenty lines. */
const CHECKSUMS_BYTES_MAX = 64 * 1024;

/** Unpacking takes one or two seconds on a fast disk. */
const UNPACK_TIMEOUT_MS = 2 * 60_000;

/** Maps Node's architecture names to Go's, for the architectures that have etcd release archives. */
const RELEASE_ARCHITECTURES: ReadonlyMap<string, string> = new Map([
  ['x64', 'amd64'],
  ['arm64', 'arm64'],
  ['ppc64', 'ppc64le'],
  ['s390x', 's390x'],
]);

/**
 * Downloads the official archive of `version`, verifies it against the published SHA256SUMS, and unpacks its three
 * binaries into the cache.
 */
export async function downloadRelease(
  version: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<EtcdSourceResult> {
  const architecture = RELEASE_ARCHITECTURES.get(deps.arch);
  if (deps.platform !== 'linux' || architecture === undefined) {
    return { refused: `there is no release archive for ${deps.platform} on ${deps.arch}` };
  }
  const name = `etcd-v${version}-linux-${architecture}`;
  const step = (what: string): void => deps.report({ kind: 'step', version, source: 'release', text: what });
  await using staging = await makeStagingFolder(deps.cacheDirectory, version);
  const archive = join(staging.path, `${name}.tar.gz`);
  step(`downloading ${name}.tar.gz`);
  const downloadError = await fetchVerified(version, archive, `${name}.tar.gz`, deps, signal);
  if (downloadError !== undefined) {
    return { refused: downloadError };
  }
  step(`unpacking ${name}.tar.gz`);
  const unpacked = join(staging.path, 'unpacked');
  const failure = await unpack(archive, unpacked, name, deps, signal);
  // The await is required, because the staging directory is removed when this function returns.
  return failure === undefined
    ? await publishToCache(unpacked, version, 'release', deps, signal)
    : { refused: failure };
}

/** Downloads `name` to `file`. Returns an error clause if the download fails or the checksum does not match. */
async function fetchVerified(
  version: string,
  file: string,
  name: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<string | undefined> {
  await using downloads = openDownloads(`${deps.releaseBaseUrl}/v${version}`, deps.environment, signal);
  try {
    const published = checksumOf(await downloads.read('SHA256SUMS', CHECKSUMS_BYTES_MAX), name);
    if (published === undefined) {
      return `SHA256SUMS of v${version} has no entry for ${name}`;
    }
    const actual = await downloads.save(name, file, ARCHIVE_BYTES_MAX);
    return actual === published
      ? undefined
      : `the SHA-256 of ${name} is ${actual}, but the published checksum is ${published}`;
  } catch (error) {
    signal.throwIfAborted();
    return `the download failed: ${describeFailure(error)}`;
  }
}

/** Returns the checksum of `name` from text in the output format of sha256sum (coreutils). */
function checksumOf(checksums: string, name: string): string | undefined {
  const lines = checksums.split('\n').map((line) => /^([0-9a-f]{64}) [ *](\S+)$/.exec(line.trim()));
  return lines.find((match) => match?.[2] === name)?.[1];
}

/** Returns the underlying error message. undici reports only "fetch failed", and puts the details in `cause`. */
function describeFailure(error: unknown): string {
  const cause = error instanceof Error && error.cause instanceof Error ? error.cause : error;
  return cause instanceof Error ? cause.message : String(cause);
}

async function unpack(
  archive: string,
  directory: string,
  name: string,
  deps: InstallDeps,
  signal: AbortSignal,
): Promise<string | undefined> {
  await mkdir(directory);
  const members = ETCD_PROGRAMS.map((program) => `${name}/${program}`);
  const result = await runCommand(
    {
      file: 'tar',
      // With -o, the binaries belong to the current user, not to the owner recorded in the archive.
      args: ['-xzof', archive, '-C', directory, '--strip-components=1', ...members],
      environment: deps.environment,
      timeoutMs: UNPACK_TIMEOUT_MS,
    },
    signal,
  );
  if (result.kind === 'not-started') {
    return result.reason === 'ENOENT' ? 'tar is not on the PATH' : `tar cannot be run: ${result.reason}`;
  }
  const isDone = result.kind === 'exited' && result.code === 0;
  return isDone ? undefined : `tar failed to unpack the archive: ${result.output.trim().split('\n')[0]}`;
}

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
function openDownloads(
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
    read: (path, bytesMax) => text(chunksOf(path, bytesMax)),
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
