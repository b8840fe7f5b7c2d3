/**
 * The etcd options that users may set by their etcd names. This is an allowlist for two reasons. etcd silently ignores
 * unknown names in its configuration file (3.5 to 3.7). Also, each option needs a type: unlike the command line, the
 * file takes durations as integer nanoseconds.
 */

/** A value in etcd's configuration file. */
export type ConfigValue = string | number | boolean | readonly string[];

/** An entry of the configuration file, or the reason why the option is rejected. */
type ExtraEntry = { readonly key: string; readonly value: ConfigValue } | { readonly refused: string };

type ExtraArg = {
  readonly type: 'boolean' | 'integer' | 'duration' | 'text' | 'list';
  /** The allowed values. For example, etcd panics on an unknown log level. */
  readonly choices?: readonly string[];
  /** The name in etcd 3.5, if it differs. Null if the configuration file of 3.5 does not have this option. */
  readonly keyOnMinor5?: string | null;
  /**
   * The first 3.5 patch release that reads the option from its configuration file, if not 3.5.0. Earlier releases
   * silently ignore it (`server/embed/config.go` at the release tags up to 3.5.33, 3.6.14 and 3.7.1).
   */
  readonly patchOfMinor5?: number;
};

const TLS_VERSIONS = ['TLS1.2', 'TLS1.3'];

/** The names are those of etcd 3.6 and 3.7. A test checks them against the binaries. */
export const EXTRA_ARGS: ReadonlyMap<string, ExtraArg> = new Map<string, ExtraArg>([
  ['auth-token', { type: 'text' }],
  ['auth-token-ttl', { type: 'integer' }],
  ['backend-batch-interval', { type: 'duration' }],
  ['backend-batch-limit', { type: 'integer' }],
  ['backend-bbolt-freelist-type', { type: 'text', choices: ['array', 'map'] }],
  ['bcrypt-cost', { type: 'integer' }],
  [
    'bootstrap-defrag-threshold-megabytes',
    { type: 'integer', keyOnMinor5: 'experimental-bootstrap-defrag-threshold-megabytes' },
  ],
  ['cipher-suites', { type: 'list' }],
  [
    'compact-hash-check-time',
    { type: 'duration', keyOnMinor5: 'experimental-compact-hash-check-time', patchOfMinor5: 5 },
  ],
  ['compaction-batch-limit', { type: 'integer', keyOnMinor5: 'experimental-compaction-batch-limit' }],
  [
    'compaction-sleep-interval',
    { type: 'duration', keyOnMinor5: 'experimental-compaction-sleep-interval', patchOfMinor5: 16 },
  ],
  ['corrupt-check-time', { type: 'duration', keyOnMinor5: 'experimental-corrupt-check-time' }],
  ['cors', { type: 'text' }],
  ['distributed-tracing-address', { type: 'text', keyOnMinor5: 'experimental-distributed-tracing-address' }],
  [
    'distributed-tracing-instance-id',
    { type: 'text', keyOnMinor5: 'experimental-distributed-tracing-instance-id' },
  ],
  [
    'distributed-tracing-sampling-rate',
    { type: 'integer', keyOnMinor5: 'experimental-distributed-tracing-sampling-rate', patchOfMinor5: 11 },
  ],
  [
    'distributed-tracing-service-name',
    { type: 'text', keyOnMinor5: 'experimental-distributed-tracing-service-name' },
  ],
  ['downgrade-check-time', { type: 'duration', keyOnMinor5: 'experimental-downgrade-check-time' }],
  ['enable-distributed-tracing', { type: 'boolean', keyOnMinor5: 'experimental-enable-distributed-tracing' }],
  ['enable-grpc-gateway', { type: 'boolean' }],
  ['enable-pprof', { type: 'boolean' }],
  ['grpc-keepalive-interval', { type: 'duration' }],
  ['grpc-keepalive-min-time', { type: 'duration' }],
  ['grpc-keepalive-timeout', { type: 'duration' }],
  ['host-whitelist', { type: 'text' }],
  ['log-format', { type: 'text', choices: ['json', 'console'], keyOnMinor5: null }],
  ['log-level', { type: 'text', choices: ['debug', 'info', 'warn', 'error', 'panic', 'fatal'] }],
  ['max-concurrent-streams', { type: 'integer', patchOfMinor5: 5 }],
  ['max-request-bytes', { type: 'integer' }],
  ['max-snapshots', { type: 'integer' }],
  ['max-txn-ops', { type: 'integer' }],
  ['max-wals', { type: 'integer' }],
  ['memory-mlock', { type: 'boolean', keyOnMinor5: 'experimental-memory-mlock' }],
  ['metrics', { type: 'text', choices: ['basic', 'extensive'] }],
  [
    'snapshot-catchup-entries',
    { type: 'integer', keyOnMinor5: 'experimental-snapshot-catch-up-entries', patchOfMinor5: 14 },
  ],
  ['tls-max-version', { type: 'text', choices: TLS_VERSIONS, patchOfMinor5: 8 }],
  ['tls-min-version', { type: 'text', choices: TLS_VERSIONS, patchOfMinor5: 8 }],
  ['warning-apply-duration', { type: 'duration', keyOnMinor5: 'experimental-warning-apply-duration' }],
  ['warning-unary-request-duration', { type: 'duration', keyOnMinor5: null }],
  [
    'watch-progress-notify-interval',
    { type: 'duration', keyOnMinor5: 'experimental-watch-progress-notify-interval' },
  ],
]);

/** Options that the agent or another field controls. The first matching pattern gives the reason. */
const RESERVED: readonly (readonly [RegExp, string])[] = [
  [/^(name|data-dir|wal-dir|config-file)$/, 'the agent derives this option from the Pod and its volume'],
  [/^(listen|advertise|initial-advertise)-/, 'URLs are derived from the names of the Pod and the cluster'],
  [
    /^(initial-cluster|discovery|enable-v2|proxy)/,
    'the agent controls how members create and join the cluster',
  ],
  [/^force-new-cluster$/, 'use a restore to create a new cluster from existing data'],
  [
    /^(experimental-)?max-learners$/,
    'the learner limit is fixed for the lifetime of the cluster, and different values on members break the cluster',
  ],
  [/^(strict-reconfig-check|pre-vote)$/, 'without this safeguard, scaling could cause a loss of quorum'],
  [/^unsafe-no-fsync$/, 'acknowledged writes could be lost'],
  [
    /^(feature-gates$|experimental-(initial-corrupt|compact-hash-check-enabled))/,
    'corruption checks must stay enabled',
  ],
  [
    /^(logger|log-outputs|enable-log-rotation|log-rotation-config-json)$/,
    'etcd always logs to standard error',
  ],
  [
    /^(peer|client)-|^(cert-file|key-file|trusted-ca-file|auto-tls)$/,
    "TLS files come from the cluster's certificates",
  ],
  [
    /^experimental-/,
    'omit the "experimental-" prefix, which is added automatically for versions that need it',
  ],
];

/** Converts an option in command-line notation to an entry of the configuration file of etcd 3.`minor`. */
export function extraEntryOf(name: string, value: string, minor: number): ExtraEntry {
  const arg = EXTRA_ARGS.get(name);
  if (arg === undefined) {
    const reserved = RESERVED.find(([pattern]) => pattern.test(name));
    return { refused: `${name} cannot be set: ${reserved?.[1] ?? 'it is not a supported etcd option'}` };
  }
  const key = minor === 5 && arg.keyOnMinor5 !== undefined ? arg.keyOnMinor5 : name;
  if (key === null) {
    return {
      refused: `${name} cannot be set: etcd 3.${minor} does not support it in its configuration file`,
    };
  }
  const typed = PARSERS[arg.type](value);
  if (typed === undefined || arg.choices?.includes(value) === false) {
    const expected =
      arg.choices === undefined ? TYPE_DESCRIPTIONS[arg.type] : `one of ${arg.choices.join(', ')}`;
    return { refused: `${name} cannot be "${value}": the value must be ${expected}` };
  }
  return { key, value: typed };
}

const TYPE_DESCRIPTIONS = {
  boolean: 'true or false',
  integer: 'a non-negative integer',
  duration: 'a duration such as 500ms or 1m30s',
  text: 'a single line of text',
  list: 'a comma-separated list',
} as const satisfies Record<ExtraArg['type'], string>;

const PARSERS: Record<ExtraArg['type'], (text: string) => ConfigValue | undefined> = {
  boolean: (text) => (text === 'true' ? true : text === 'false' ? false : undefined),
  integer: (text) => (/^[0-9]{1,15}$/.test(text) ? Number(text) : undefined),
  duration: nanosecondsOf,
  text: (text) => (ONE_LINE.test(text) ? text : undefined),
  list: (text) => (ONE_LINE.test(text) ? text.split(',') : undefined),
};

/** Any other character could break the YAML file or the log. */
const ONE_LINE = /^[\x20-\x7e]{1,1000}$/;

const NANOSECONDS: Readonly<Record<string, number>> = {
  ns: 1,
  us: 1e3,
  ms: 1e6,
  s: 1e9,
  m: 60e9,
  h: 3600e9,
};

/** Parses an unsigned duration in Go's notation (`time.ParseDuration`). */
function nanosecondsOf(text: string): number | undefined {
  if (!/^(?:[0-9]{1,9}(?:\.[0-9]{1,9})?(?:ns|us|ms|s|m|h)){1,6}$/.test(text)) {
    return undefined;
  }
  let total = 0;
  for (const [, amount, unit] of text.matchAll(/([0-9.]+)([a-z]+)/g)) {
    total += Number(amount) * (NANOSECONDS[unit ?? ''] ?? Number.NaN);
  }
  return Number.isSafeInteger(Math.round(total)) ? Math.round(total) : undefined;
}
