import { assertNever } from '../../model/assert-never.ts';
import { type ConfigValue, extraEntryOf } from '../../model/etcd-extra-args.ts';
import { type EtcdOptions, OPTION_ROWS } from '../../model/etcd-options.ts';
import { TEST_START_PORT } from '../../model/etcd-termination.ts';
import type { EtcdVersion } from '../../model/etcd-version.ts';
import {
  type ClusterNames,
  clientUrlOf,
  memberNameOf,
  peerUrlOf,
  type Scheme,
} from '../../model/member-names-and-urls.ts';
import { urlHostOf } from '../../runtime/ip-address.ts';

/** The three ways in which etcd can start. */
export type EtcdStart =
  /** As the only member of a new cluster. */
  | { readonly kind: 'seed'; readonly token: string; readonly maxLearners: number }
  /** As a registered member with an empty volume. `initialCluster` is the complete member list. */
  | {
      readonly kind: 'join';
      readonly token: string;
      readonly maxLearners: number;
      readonly initialCluster: readonly { readonly name: string; readonly peerUrl: string }[];
    }
  /** From a volume with a WAL, which determines the membership. */
  | {
      readonly kind: 'resume';
      readonly maxLearners: number;
      /**
       * Whether etcd compares its data with its peers before serving, and exits on a mismatch. It queries the peers one
       * after another, for 7 s each, and serves no requests during that time, so members that start together wait for
       * each other. Three voters restarted at once take 7 to 15 s instead of 0.2 to 0.9 s (measured on 3.6.16 and
       * 3.7.3, and on 3.5.35 once a snapshot exists).
       */
      readonly initialCorruptCheck: boolean;
      /** Overrides the value in the options. */
      readonly snapshotCount?: number | undefined;
      /** etcd defragments its database at startup if that frees at least this many bytes. */
      readonly defragFromBytes?: number | undefined;
    };

/** The key, certificate and CA of one side, as paths that etcd can read. */
export type TlsFiles = {
  readonly certFile: string;
  readonly keyFile: string;
  /** Every incoming connection must present a certificate signed by this CA. */
  readonly trustedCaFile: string;
};

/**
 * A member's TLS settings for each side. Files are combined with the http scheme while TLS is being enabled or
 * disabled: the member uses them for outgoing connections, and keeps listening as before.
 */
export type EtcdTls = {
  /** If set, clients may use TLS. */
  readonly client?: TlsFiles;
  /** Whether clients may also use plain text on the same port. Always the case with the http scheme. */
  readonly takesPlainClients: boolean;
  /** Presented on outgoing peer connections. With https, incoming peers must also present a certificate. */
  readonly peer?: TlsFiles;
  /**
   * The common name that peers must present. Without it, the peer port accepts any certificate from the CA that has no
   * host names, including client certificates (`checkCertSAN`; tested on 3.5.35, 3.6.16 and 3.7.3).
   */
  readonly peerName?: string | undefined;
  /** Dials https peers with a self-signed certificate, and accepts theirs. The member itself listens in plain text. */
  readonly hasPeerAutoTls?: true;
};

export type RenderInput = {
  readonly names: ClusterNames;
  readonly ordinal: number;
  readonly etcdVersion: EtcdVersion;
  readonly dataDirectory: string;
  /** An IP address, because etcd does not listen on host names. `0.0.0.0` and `::` mean all IPv4 and IPv6 addresses. */
  readonly listenAddress: string;
  /** Plain HTTP, for probes and metrics. */
  readonly metricsPort: number;
  readonly start: EtcdStart;
  /** Parsed for `etcdVersion`. */
  readonly options: EtcdOptions;
  /** Must have files for every side whose scheme is https. */
  readonly tls: EtcdTls;
};

type ConfigFile = Readonly<Record<string, ConfigValue | Readonly<Record<string, ConfigValue>>>>;

/**
 * Renders etcd's configuration file as one JSON object, which is valid YAML. etcd silently ignores unknown keys, so a
 * test checks every key against the binary of each version.
 * @throws TypeError if the options were not parsed for this version, or if https is used without TLS files
 */
export function renderConfig(input: RenderInput): string {
  return JSON.stringify(configOf(input));
}

/**
 * Renders the configuration of a test start: the member's own settings, but an empty `dataDirectory` and ports that no
 * client or peer knows. The agent cannot stop etcd, so the last step before serving fails on purpose (ADR 0023).
 */
export function renderTestConfig(input: Omit<RenderInput, 'start'>): string {
  const config = configOf({ ...input, start: { kind: 'seed', token: 'test-start', maxLearners: 1 } });
  const host = urlHostOf(input.listenAddress);
  // etcd loads the client side's TLS files only when it serves, so a metrics listener loads them instead.
  const scheme = input.tls.client === undefined ? 'http' : 'https';

  return JSON.stringify({
    ...config,
    // etcd panics if it becomes ready during shutdown. This unreachable member prevents a quorum.
    'initial-cluster': `${config['initial-cluster']},absent=${input.names.peerScheme}://127.0.0.1:0`,
    'listen-peer-urls': `${input.names.peerScheme}://${host}:0`,
    'listen-client-urls': `${scheme}://${host}:0`,
    'listen-metrics-urls': `${scheme}://${host}:0,${scheme}://${host}:${TEST_START_PORT}`,
  });
}

function configOf(input: RenderInput): ConfigFile {
  const { start } = input;
  return {
    name: memberNameOf(input.names, input.ordinal),
    'data-dir': input.dataDirectory,
    ...urls(input),
    ...membership(input),
    ...learnerLimit(start.maxLearners, input.etcdVersion),
    ...corruptionChecks(input),
    ...security(input),
    logger: 'zap',
    'log-outputs': ['stderr'],
    ...tuning(input),
    ...renderExtraArgs({ ...defragOf(start), ...input.options.extraArgs }, input.etcdVersion),
  };
}

function urls({ names, ordinal, listenAddress, metricsPort, tls }: RenderInput): ConfigFile {
  const host = urlHostOf(listenAddress);
  return {
    'listen-peer-urls': `${names.peerScheme}://${host}:${names.peerPort}`,
    'initial-advertise-peer-urls': peerUrlOf(names, ordinal),
    'listen-client-urls': clientSchemes(names, tls)
      .map((scheme) => `${scheme}://${host}:${names.clientPort}`)
      .join(','),
    'advertise-client-urls': clientUrlOf(names, ordinal),
    'listen-metrics-urls': `http://${host}:${metricsPort}`,
  };
}

/**
 * Returns the schemes of the client port. If both are listed, etcd serves both on one port (`configureClientListeners`,
 * 3.5–3.7).
 */
function clientSchemes(
  { clientScheme }: ClusterNames,
  { client, takesPlainClients }: EtcdTls,
): readonly Scheme[] {
  if (client === undefined) {
    return ['http'];
  }
  return clientScheme === 'http' || takesPlainClients ? ['http', 'https'] : ['https'];
}

/**
 * Returns the `initial-cluster` keys, which etcd ignores once a WAL exists. A resumed member also uses `existing`, so
 * that it fails if its WAL is missing.
 */
function membership({ names, ordinal, start }: RenderInput): ConfigFile {
  const self = `${memberNameOf(names, ordinal)}=${peerUrlOf(names, ordinal)}`;
  switch (start.kind) {
    case 'seed':
      return {
        'initial-cluster-state': 'new',
        'initial-cluster-token': start.token,
        'initial-cluster': self,
      };
    case 'join':
      return {
        'initial-cluster-state': 'existing',
        'initial-cluster-token': start.token,
        'initial-cluster': start.initialCluster.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(','),
      };
    case 'resume':
      return { 'initial-cluster-state': 'existing', 'initial-cluster': self };
    default:
      return assertNever(start);
  }
}

/** etcd 3.5 has no `max-learners` key, and always allows one learner. */
function learnerLimit(maxLearners: number, version: EtcdVersion): ConfigFile {
  return version.minor >= 6 ? { 'max-learners': maxLearners } : {};
}

/**
 * Enables the corruption checks, which are off by default in 3.5, 3.6 and 3.7 (F20). They are feature gates since 3.6.
 */
function corruptionChecks({ start, options, etcdVersion }: RenderInput): ConfigFile {
  const initialCheck =
    options.corruptionChecks !== 'AfterCompaction' && (start.kind !== 'resume' || start.initialCorruptCheck);
  return etcdVersion.minor >= 6
    ? { 'feature-gates': `InitialCorruptCheck=${initialCheck},CompactHashCheck=true` }
    : {
        'experimental-initial-corrupt-check': initialCheck,
        'experimental-compact-hash-check-enabled': true,
      };
}

function security({
  names,
  etcdVersion,
  tls: { client, peer, peerName, hasPeerAutoTls },
}: RenderInput): ConfigFile {
  if ((names.clientScheme === 'https' && !client) || (names.peerScheme === 'https' && !peer)) {
    throw new TypeError('the client or peer scheme is https, but its TLS files are missing');
  }
  return {
    ...(client === undefined ? {} : { 'client-transport-security': securityOf(client) }),
    ...(hasPeerAutoTls ? { 'peer-transport-security': { 'auto-tls': true } } : {}),
    ...(peer === undefined
      ? {}
      : { 'peer-transport-security': { ...securityOf(peer), ...allowedCommonName(peerName, etcdVersion) } }),
  };
}

/**
 * Returns `allowed-cn`. 3.5.14, the first release to support it, takes one name and rejects a list. Older releases
 * ignore it.
 */
function allowedCommonName(
  name: string | undefined,
  { minor, patch }: EtcdVersion,
): Readonly<Record<string, ConfigValue>> {
  return name === undefined ? {} : { 'allowed-cn': minor === 5 && patch <= 14 ? name : [name] };
}

function securityOf(files: TlsFiles): Readonly<Record<string, ConfigValue>> {
  return {
    'cert-file': files.certFile,
    'key-file': files.keyFile,
    'trusted-ca-file': files.trustedCaFile,
    'client-cert-auth': true,
  };
}

function tuning({ options, start }: RenderInput): ConfigFile {
  const { autoCompactionMode = 'periodic', autoCompactionRetention } = options;
  const values = {
    ...options,
    // Always set both: in 3.5, the mode has a default on the command line, but not in the configuration file.
    autoCompactionMode: autoCompactionRetention === undefined ? undefined : autoCompactionMode,
    snapshotCount: (start.kind === 'resume' ? start.snapshotCount : undefined) ?? options.snapshotCount,
  };
  return Object.fromEntries(
    OPTION_ROWS.flatMap(({ field, flag }) => {
      const value = values[field];
      return flag === undefined || value === undefined ? [] : [[flag, value]];
    }),
  );
}

/** Returns the startup defragmentation threshold. etcd expects MiB, and treats 0 as disabled. */
function defragOf(start: EtcdStart): EtcdOptions['extraArgs'] {
  return start.kind !== 'resume' || start.defragFromBytes === undefined
    ? {}
    : {
        'bootstrap-defrag-threshold-megabytes': `${Math.max(1, Math.floor(start.defragFromBytes / 1024 ** 2))}`,
      };
}

function renderExtraArgs(extraArgs: EtcdOptions['extraArgs'], version: EtcdVersion): ConfigFile {
  const config: Record<string, ConfigValue> = {};
  for (const [name, value] of Object.entries(extraArgs)) {
    const entry = extraEntryOf(name, value, version.minor);
    if ('refused' in entry) {
      throw new TypeError(entry.refused);
    }
    config[entry.key] = entry.value;
  }
  return config;
}
