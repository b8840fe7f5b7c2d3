import { mkdir, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { TestContext } from 'node:test';
import { createEtcd3Clients } from '../../src/adapters/etcd/etcd3-clients.ts';
import { createEtcd3MemberApi } from '../../src/adapters/etcd/etcd3-member-api.ts';
import { createPeerHttp } from '../../src/adapters/etcd/peer-http.ts';
import type { EtcdStart, EtcdTls, TlsFiles } from '../../src/adapters/etcd/render-config.ts';
import { renderConfig } from '../../src/adapters/etcd/render-config.ts';
import type { KeyPair, LeafRequest } from '../../src/adapters/pki/certificate-types.ts';
import { certificatesIn } from '../../src/adapters/pki/read-certificate.ts';
import { issueCa, issueLeaf } from '../../src/adapters/pki/x509-issuer.ts';
import { type ClusterNames, clientUrlOf, peerUrlOf } from '../../src/model/member-names-and-urls.ts';
import { createHttpClient } from '../../src/runtime/http-client.ts';
import type { TlsMaterial } from '../../src/runtime/tls-material.ts';
import { type EtcdProcess, startEtcd } from '../support/etcd-process.ts';
import { claimLoopbackAddresses } from '../support/loopback-address.ts';
import { aRenderInputAt, versionOf } from '../support/render-input-fixture.ts';

const DAY_MS = 86_400_000;
const ORDINALS = [0, 1, 2];

/** Real etcd processes on separate addresses, with certificates from quorate's own issuer. */
export type TlsCluster = {
  readonly names: ClusterNames;
  readonly ca: KeyPair;
  /** Paths for the etcd configuration. */
  readonly files: TlsFiles;
  readonly start: (ordinal: number, start: EtcdStart, how?: Partial<Settings>) => Promise<EtcdProcess>;
  /** Returns a client's certificate and trusted CA. `fields` override the certificate request. */
  readonly client: (fields?: Partial<LeafRequest>, ca?: KeyPair) => Promise<TlsMaterial>;
  /** Issues a new certificate, and replaces the certificate that all members present. */
  readonly putLeaf: (
    fields?: Partial<LeafRequest>,
    ca?: KeyPair,
    nowMs?: number,
    /** Replaces the intermediate CAs that follow the certificate. */
    intermediates?: string,
  ) => Promise<KeyPair>;
  /** Replaces the members' certificate with an existing key pair. */
  readonly putPair: (pair: KeyPair) => Promise<void>;
  readonly putTrust: (bundle: string) => Promise<void>;
};

type Settings = {
  readonly names: Partial<ClusterNames>;
  readonly tls: EtcdTls;
  readonly until: 'ready' | 'live' | 'spawned';
};

export async function aTlsCluster(t: TestContext, version: string): Promise<TlsCluster> {
  const directory = await mkdtemp(join(tmpdir(), 'quorate-tls-'));
  const addresses = await claimLoopbackAddresses();
  t.after(async () => {
    await addresses[Symbol.asyncDispose]();
    await rm(directory, { recursive: true, force: true });
  });
  const ca = await issueCa('etcd-ca-test', Date.now(), 365 * DAY_MS);
  const files: TlsFiles = {
    certFile: join(directory, 'tls.crt'),
    keyFile: join(directory, 'tls.key'),
    trustedCaFile: join(directory, 'ca.crt'),
  };
  const request: LeafRequest = {
    commonName: 'etcd',
    dnsNames: [],
    // etcd accepts a peer certificate only for the connection's source address, which is 127.0.0.1 on loopback.
    ipAddresses: [...ORDINALS.map(addresses.of), '127.0.0.1'],
    usages: ['server', 'client'],
    lifeMs: DAY_MS,
  };
  const putPair: TlsCluster['putPair'] = async ({ certificate, key }) => {
    await replace(files.certFile, certificate);
    await replace(files.keyFile, key);
  };
  const putLeaf: TlsCluster['putLeaf'] = async (
    fields = {},
    by = ca,
    nowMs = Date.now(),
    intermediates = undefined,
  ) => {
    const leaf = await issueLeaf(by, { ...request, ...fields }, nowMs);
    const [first] = certificatesIn(leaf.certificate);
    const pair = intermediates === undefined ? leaf : { ...leaf, certificate: first + intermediates };
    await putPair(pair);
    return pair;
  };
  const putTrust = (bundle: string): Promise<void> => replace(files.trustedCaFile, bundle);
  await putLeaf();
  await putTrust(ca.certificate);
  const base = aRenderInputAt(addresses.prefix, 0, '', { etcdVersion: versionOf(version) });
  const secure: ClusterNames = { ...base.names, peerScheme: 'https', clientScheme: 'https' };
  return {
    names: secure,
    ca,
    files,
    putLeaf,
    putPair,
    putTrust,
    start: async (ordinal, start, how = {}) => {
      const { tls = { client: files, peer: files, takesPlainClients: false }, until = 'ready' } = how;
      const names = { ...secure, ...how.names };
      const dataDirectory = join(directory, `data-${ordinal}`);
      const address = addresses.of(ordinal);
      const document = renderConfig({
        ...base,
        ordinal,
        dataDirectory,
        listenAddress: address,
        names,
        tls,
        start,
      });
      await mkdir(directory, { recursive: true });
      const path = join(directory, `${ordinal}.yaml`);
      await writeFile(path, document);
      const extraConfig = { 'config-file': path };
      const etcd = await startEtcd({ version, address, dataDirectory, extraConfig, until, signal: t.signal });
      t.after(() => etcd.stop('SIGKILL'));
      return etcd;
    },
    client: async (fields = {}, by = ca) => {
      const leaf = await issueLeaf(
        by,
        { ...request, commonName: 'client', usages: ['client'], ...fields },
        Date.now(),
      );
      return { ...leaf, ca: ca.certificate };
    },
  };
}

async function replace(path: string, text: string): Promise<void> {
  await writeFile(`${path}.new`, text);
  await rename(`${path}.new`, path);
}

export const ACCEPTED = { client: 'answered', peer: 'answers' };
export const REJECTED = { client: 'unknown', peer: 'silent' };

/** Returns how member 0 responds on each port to a client with this identity. */
export async function answersOf(t: TestContext, { names }: TlsCluster, identity: TlsMaterial) {
  const clients = createEtcd3Clients(undefined, () => identity);
  const http = createHttpClient({ identity: () => identity });
  t.after(async () => {
    clients.close();
    await http.close();
  });
  const listed = await createEtcd3MemberApi(clients).listMembers(clientUrlOf(names, 0), false, t.signal);
  const contact = await createPeerHttp(http).contact(peerUrlOf(names, 0), t.signal);
  return { client: listed.kind, peer: contact.kind };
}
