/** Serves a data directory that no process is writing to. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { readdir } from 'node:fs/promises';
import {
  createServer as createPlain,
  type IncomingMessage,
  type RequestListener,
  type ServerResponse,
} from 'node:http';
import { createServer as createSecure } from 'node:https';
import type { Server } from 'node:net';
import { join, relative, sep } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { TLSSocket } from 'node:tls';
import type { RestoredFile } from '../../model/restored-data-location.ts';
import { type ListenAddress, listenAt } from '../../runtime/listen-address.ts';
import type { TlsMaterial } from '../../runtime/tls-material.ts';
import { trustAnchors } from '../../runtime/trust-anchors.ts';
import { readCertificate } from '../pki/read-certificate.ts';

const CHUNK_BYTES = 256 * 1024;

type ServedData = {
  /** The SHA-256 digest of the file list. The operator records it for the agents that download the files. */
  readonly listSha256: string;
  /** The total size of all files. */
  readonly bytes: number;
  readonly server: Server;
};

type ServeOptions = ListenAddress & {
  /** Undefined for a cluster without TLS, in which any client that can reach etcd can already read all data. */
  readonly identity: TlsMaterial | undefined;
};

/** Serves `/list`, and each listed file under `/files/`. Resolves once the server is listening. */
export async function serveData(dataDirectory: string, options: ServeOptions): Promise<ServedData> {
  const { identity } = options;
  const endpoints = await createDataEndpoints(dataDirectory);
  const answer: RequestListener = (request, response) => {
    if (isAllowed(request, identity)) {
      endpoints.answer(request.url ?? '', response);
    } else {
      response.writeHead(403).end();
    }
  };
  const server =
    identity === undefined
      ? createPlain(answer)
      : createSecure(
          {
            cert: identity.certificate,
            key: identity.key,
            ca: trustAnchors(identity.ca),
            requestCert: true,
            rejectUnauthorized: true,
          },
          answer,
        );
  await listenAt(server, options);
  return { listSha256: endpoints.listSha256, bytes: endpoints.bytes, server };
}

/** The same endpoints, for use in an existing server. */
export type DataEndpoints = Omit<ServedData, 'server'> & {
  readonly answer: (path: string, response: ServerResponse) => void;
};

/** Lists and hashes all files in `dataDirectory`. The files must not change while they are served. */
export async function createDataEndpoints(dataDirectory: string): Promise<DataEndpoints> {
  const files = await listFiles(dataDirectory);
  const list = JSON.stringify(files);
  const served = new Map(files.map(({ path }) => [`/files/${path}`, join(dataDirectory, path)]));
  return {
    listSha256: createHash('sha256').update(list).digest('hex'),
    bytes: files.reduce((sum, { bytes }) => sum + bytes, 0),
    answer: (path, response) => {
      if (path === '/list') {
        response.end(list);
      } else {
        void sendFile(served.get(path), response);
      }
    },
  };
}

async function listFiles(directory: string): Promise<readonly RestoredFile[]> {
  const entries = await readdir(directory, { recursive: true, withFileTypes: true });
  const paths = entries.filter((entry) => entry.isFile()).map((entry) => join(entry.parentPath, entry.name));
  const files: RestoredFile[] = [];
  for (const path of paths.toSorted()) {
    files.push({ path: relative(directory, path).split(sep).join('/'), ...(await digestsOf(path)) });
  }
  return files;
}

async function digestsOf(path: string): Promise<Omit<RestoredFile, 'path'>> {
  const zeros = Buffer.alloc(CHUNK_BYTES);
  const hash = createHash('sha256');
  let bytes = 0;
  let head = { bytes, sha256: hash.copy().digest('hex') };
  for await (const chunk of createReadStream(path, { highWaterMark: CHUNK_BYTES }) as AsyncIterable<Buffer>) {
    hash.update(chunk);
    bytes += chunk.length;
    if (!chunk.equals(zeros.subarray(0, chunk.length))) {
      head = { bytes, sha256: hash.copy().digest('hex') };
    }
  }
  return { bytes, sha256: hash.digest('hex'), ...(head.bytes < bytes ? { head } : {}) };
}

/**
 * With TLS, allows only agents, which have the same common name as this server. etcd users have certificates from the
 * same CA.
 */
function isAllowed({ socket }: IncomingMessage, identity: TlsMaterial | undefined): boolean {
  if (identity === undefined) {
    return true;
  }
  const own = readCertificate(identity.certificate)?.commonName;
  return socket instanceof TLSSocket && own !== undefined && socket.getPeerCertificate().subject.CN === own;
}

async function sendFile(path: string | undefined, response: ServerResponse): Promise<void> {
  if (path === undefined) {
    response.writeHead(404).end();
    return;
  }
  // The client retries if the connection breaks.
  await pipeline(createReadStream(path), response).catch(() => undefined);
}
