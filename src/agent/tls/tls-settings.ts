/** The agent's TLS settings, and the environment variables that they come from. */

import { join } from 'node:path';
import * as v from 'valibot';
import type { EtcdTls, TlsFiles } from '../../adapters/etcd/render-config.ts';
import type { EtcdSide, Side } from '../../model/mounted-certificate-state.ts';
import { TLS_FILES } from '../../runtime/tls-material.ts';

export type TlsSettings = {
  /** The mount path of each side's Secret. Sides without TLS are omitted. */
  readonly folders: Readonly<Partial<Record<Side, string>>>;
  /** Whether clients may use plain text in addition to TLS. */
  readonly takesPlainClients: boolean;
  /** Whether the agent connects to etcd with TLS although the members advertise plain text URLs. */
  readonly dialsTls: boolean;
  /** The digests of the CAs that etcd in this Pod is expected to trust. Sides without an expectation are omitted. */
  readonly trust: Readonly<Partial<Record<EtcdSide, string>>>;
  /** The common name that peers must present. Undefined for user-provided certificates. */
  readonly peerName: string | undefined;
  /** Set if the source of a live migration uses self-signed peer certificates. */
  readonly hasPeerAutoTls?: true;
  /** How agents communicate with each other. `either` is used while TLS is being enabled or disabled. */
  readonly channel: 'plain' | 'either' | 'tls';
  /** The port of the agent's endpoints that require a client certificate. */
  readonly port: number;
};

const notEmpty = v.optional(v.pipe(v.string(), v.minLength(1, 'must be set')));
const digest = v.optional(
  v.pipe(v.string(), v.regex(/^[0-9a-f]{64}$/, 'must be a SHA-256 digest in hexadecimal')),
);
const scheme = v.optional(v.picklist(['http', 'https'], 'must be http or https'), 'http');

/** The TLS variables, except for the port, which is parsed with the other ports. */
export const TLS_ENVIRONMENT = {
  QUORATE_PEER_SCHEME: scheme,
  QUORATE_CLIENT_SCHEME: scheme,
  QUORATE_PLAIN_CLIENTS: v.optional(v.picklist(['true', 'false'], 'must be true or false'), 'false'),
  QUORATE_DIAL_TLS: v.optional(v.picklist(['true', 'false'], 'must be true or false'), 'false'),
  QUORATE_PEER_AUTO_TLS: v.optional(v.picklist(['true', 'false'], 'must be true or false'), 'false'),
  QUORATE_TLS_CLIENT: notEmpty,
  QUORATE_TLS_PEER: notEmpty,
  QUORATE_TLS_AGENT: notEmpty,
  QUORATE_TLS_CLIENT_TRUST: digest,
  QUORATE_TLS_PEER_TRUST: digest,
  QUORATE_TLS_PEER_NAME: notEmpty,
  QUORATE_AGENT_CHANNEL: v.optional(
    v.picklist(['plain', 'either', 'tls'], 'must be plain, either or tls'),
    'plain',
  ),
};

type TlsVariables = v.InferOutput<v.ObjectSchema<typeof TLS_ENVIRONMENT, undefined>>;

export function tlsSettingsOf(variables: TlsVariables, port: number): TlsSettings {
  const { QUORATE_TLS_CLIENT: client, QUORATE_TLS_PEER: peer, QUORATE_TLS_AGENT: agent } = variables;
  const { QUORATE_TLS_CLIENT_TRUST: clientTrust, QUORATE_TLS_PEER_TRUST: peerTrust } = variables;
  return {
    folders: {
      ...(client === undefined ? {} : { client }),
      ...(peer === undefined ? {} : { peer }),
      ...(agent === undefined ? {} : { agent }),
    },
    takesPlainClients: variables.QUORATE_PLAIN_CLIENTS === 'true',
    dialsTls: variables.QUORATE_DIAL_TLS === 'true',
    trust: {
      ...(clientTrust === undefined ? {} : { client: clientTrust }),
      ...(peerTrust === undefined ? {} : { peer: peerTrust }),
    },
    peerName: variables.QUORATE_TLS_PEER_NAME,
    ...(variables.QUORATE_PEER_AUTO_TLS === 'true' ? { hasPeerAutoTls: true } : {}),
    channel: variables.QUORATE_AGENT_CHANNEL,
    port,
  };
}

type Requirement = { readonly variable: string; readonly values: readonly string[]; readonly folder: string };

const REQUIREMENTS: readonly Requirement[] = [
  { variable: 'QUORATE_PEER_SCHEME', values: ['https'], folder: 'QUORATE_TLS_PEER' },
  { variable: 'QUORATE_CLIENT_SCHEME', values: ['https'], folder: 'QUORATE_TLS_CLIENT' },
  { variable: 'QUORATE_DIAL_TLS', values: ['true'], folder: 'QUORATE_TLS_CLIENT' },
  { variable: 'QUORATE_AGENT_CHANNEL', values: ['either', 'tls'], folder: 'QUORATE_TLS_AGENT' },
];

/** Returns one sentence for each side that has TLS enabled but no certificate directory. */
export function findMissingTlsDirectories(
  environment: Readonly<Record<string, string | undefined>>,
): readonly string[] {
  return REQUIREMENTS.filter(
    ({ variable, values, folder: needed }) =>
      values.includes(environment[variable] ?? '') && (environment[needed] ?? '') === '',
  ).map(
    ({ variable, folder: needed }) =>
      `${variable} is "${environment[variable]}", but ${needed} is not set; set ${needed} to the directory where the certificates are mounted.`,
  );
}

/** Returns the TLS part of etcd's configuration for these settings. */
export function etcdTlsOf({
  folders: { client, peer },
  takesPlainClients,
  peerName,
  hasPeerAutoTls,
}: TlsSettings): EtcdTls {
  return {
    ...(client === undefined ? {} : { client: tlsFilesIn(client) }),
    ...(peer === undefined ? {} : { peer: tlsFilesIn(peer) }),
    peerName,
    ...(hasPeerAutoTls ? { hasPeerAutoTls } : {}),
    takesPlainClients,
  };
}

function tlsFilesIn(directory: string): TlsFiles {
  return {
    certFile: join(directory, TLS_FILES.certificate),
    keyFile: join(directory, TLS_FILES.key),
    trustedCaFile: join(directory, TLS_FILES.ca),
  };
}
