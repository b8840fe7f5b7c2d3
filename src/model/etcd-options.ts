import * as v from 'valibot';
import { extraEntryOf } from './etcd-extra-args.ts';
import type { EtcdVersion } from './etcd-version.ts';

const count = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(Number.MAX_SAFE_INTEGER));

/** etcd 3.5 to 3.7 reject a higher value (`embed.maxElectionMs`). */
const ELECTION_TIMEOUT_MS_MAX = 50_000;

type TypedOption = {
  readonly schema: v.GenericSchema<string | number>;
  /** The name of etcd's flag and configuration key. Not set if the agent translates the option. */
  readonly flag?: string;
  /** Whether a migration copies the number from the source. */
  readonly isCarried?: true;
};

/**
 * The options that have a field in `spec.etcd`. The configuration of etcd, the chart and migrations all derive from this
 * table. Append new rows, because another order would restart all clusters.
 */
const TYPED_OPTIONS = {
  quotaBackendBytes: { flag: 'quota-backend-bytes', schema: count },
  autoCompactionMode: { flag: 'auto-compaction-mode', schema: v.picklist(['periodic', 'revision']) },
  /** `periodic`: a duration such as `30m`, or hours without a unit. `revision`: a number of revisions. */
  autoCompactionRetention: { flag: 'auto-compaction-retention', schema: v.string() },
  /** With `AfterCompaction`, members are never blocked by hashing unless etcd has raised CORRUPT. */
  corruptionChecks: { schema: v.picklist(['Always', 'AfterCompaction']) },
  snapshotCount: { flag: 'snapshot-count', schema: count },
  heartbeatIntervalMs: { flag: 'heartbeat-interval', schema: count, isCarried: true },
  /** Must be at least five heartbeat intervals, or etcd rejects it. Must be equal on all members. */
  electionTimeoutMs: {
    flag: 'election-timeout',
    schema: v.pipe(count, v.maxValue(ELECTION_TIMEOUT_MS_MAX)),
    isCarried: true,
  },
} as const satisfies Record<string, TypedOption>;

type OptionField = keyof typeof TYPED_OPTIONS;

export const OPTION_ROWS: readonly (TypedOption & { readonly field: OptionField })[] = Object.entries(
  TYPED_OPTIONS,
).map(([field, option]) => ({ ...option, field: field as OptionField }));

/** The etcd options that users can set. An omitted option has etcd's default value. */
export type EtcdOptions = {
  readonly [Field in OptionField]?: v.InferOutput<(typeof TYPED_OPTIONS)[Field]['schema']> | undefined;
} & {
  /** Options in etcd's names and notation, such as `{ "max-request-bytes": "3145728" }`. */
  readonly extraArgs: Readonly<Record<string, string>>;
};

export const DEFAULT_ETCD_OPTIONS: EtcdOptions = { extraArgs: {} };

/** etcd's defaults, used for validation if only one of the two values is set. */
export const HEARTBEAT_MS_DEFAULT = 100;
export const ELECTION_TIMEOUT_MS_DEFAULT = 1_000;

/** `embed.Config.Validate` in etcd 3.5 to 3.7. */
export const HEARTBEATS_PER_ELECTION_MIN = 5;

/** Far more than the number of valid names. It only limits the validation work. */
const EXTRA_ARGS_MAX = 100;

const optionsSchema = v.strictObject({
  ...Object.fromEntries(OPTION_ROWS.map(({ field, schema }) => [field, v.optional(schema)])),
  extraArgs: v.optional(
    v.pipe(
      v.record(v.string(), v.string()),
      v.check(
        (args) => Object.keys(args).length <= EXTRA_ARGS_MAX,
        `must not have more than ${EXTRA_ARGS_MAX} entries`,
      ),
    ),
    {},
  ),
});

/** Returns the options in `json` if they are valid for etcd `version`, or a message for each problem. */
export function parseEtcdOptions(
  json: unknown,
  version: EtcdVersion,
): EtcdOptions | { readonly invalid: readonly string[] } {
  const parsed = v.safeParse(optionsSchema, json);
  if (!parsed.success) {
    return { invalid: parsed.issues.map((issue) => `${v.getDotPath(issue) ?? 'options'}: ${issue.message}`) };
  }
  const invalid = [
    ...compactionProblems(parsed.output),
    ...timingProblems(parsed.output),
    ...extraProblems(parsed.output, version),
  ];
  return invalid.length > 0 ? { invalid } : parsed.output;
}

function compactionProblems(options: EtcdOptions): readonly string[] {
  const { autoCompactionMode = 'periodic', autoCompactionRetention } = options;
  if (autoCompactionRetention === undefined) {
    return options.autoCompactionMode === undefined
      ? []
      : ['autoCompactionMode: has no effect unless autoCompactionRetention is set'];
  }
  const form = autoCompactionMode === 'revision' ? REVISIONS : HOURS_OR_DURATION;
  return form.test(autoCompactionRetention)
    ? []
    : [
        `autoCompactionRetention: "${autoCompactionRetention}" is not valid for the mode ${autoCompactionMode}`,
      ];
}

export const REVISIONS = /^[0-9]{1,15}$/;
export const HOURS_OR_DURATION = /^([0-9]{1,6}|([0-9]{1,6}(s|m|h)){1,3})$/;

function timingProblems(options: EtcdOptions): readonly string[] {
  const heartbeatMs = options.heartbeatIntervalMs ?? HEARTBEAT_MS_DEFAULT;
  const electionMs = options.electionTimeoutMs ?? ELECTION_TIMEOUT_MS_DEFAULT;
  return electionMs >= HEARTBEATS_PER_ELECTION_MIN * heartbeatMs
    ? []
    : [
        `electionTimeoutMs: ${electionMs} must be at least ${HEARTBEATS_PER_ELECTION_MIN} times the heartbeat interval of ${heartbeatMs} ms`,
      ];
}

function extraProblems(options: EtcdOptions, version: EtcdVersion): readonly string[] {
  return Object.entries(options.extraArgs).flatMap(([name, value]) => {
    const field = OPTION_ROWS.find(({ flag }) => flag === name)?.field;
    if (field !== undefined) {
      return [`extraArgs: ${name} cannot be set: use the field ${field} instead`];
    }
    const entry = extraEntryOf(name, value, version.minor);
    return 'refused' in entry ? [`extraArgs: ${entry.refused}`] : [];
  });
}
