import * as v from 'valibot';
import { extraEntryOf } from './etcd-extra-args.ts';
import type { EtcdVersion } from './etcd-version.ts';

/** The etcd options that users can set. An omitted option has etcd's default value. */
export type EtcdOptions = {
  readonly quotaBackendBytes?: number | undefined;
  readonly autoCompactionMode?: 'periodic' | 'revision' | undefined;
  /** `periodic`: a duration such as `30m`, or hours without a unit. `revision`: a number of revisions. */
  readonly autoCompactionRetention?: string | undefined;
  /** With `AfterCompaction`, members are never blocked by hashing unless etcd has raised CORRUPT. */
  readonly corruptionChecks?: 'Always' | 'AfterCompaction' | undefined;
  readonly snapshotCount?: number | undefined;
  readonly heartbeatIntervalMs?: number | undefined;
  /** Must be at least five heartbeat intervals, or etcd rejects it. Must be equal on all members. */
  readonly electionTimeoutMs?: number | undefined;
  /** Options in etcd's names and notation, such as `{ "max-request-bytes": "3145728" }`. */
  readonly extraArgs: Readonly<Record<string, string>>;
};

export const DEFAULT_ETCD_OPTIONS: EtcdOptions = { extraArgs: {} };

/** etcd 3.5 to 3.7 reject a higher value (`embed.maxElectionMs`). */
const ELECTION_TIMEOUT_MS_MAX = 50_000;

/** etcd's defaults, used for validation if only one of the two values is set. */
const HEARTBEAT_MS_DEFAULT = 100;
const ELECTION_TIMEOUT_MS_DEFAULT = 1_000;

/** `embed.Config.Validate` in etcd 3.5 to 3.7. */
const HEARTBEATS_PER_ELECTION_MIN = 5;

/** Far more than the number of valid names. It only limits the validation work. */
const EXTRA_ARGS_MAX = 100;

const count = v.pipe(v.number(), v.integer(), v.minValue(1), v.maxValue(Number.MAX_SAFE_INTEGER));

const optionsSchema = v.strictObject({
  quotaBackendBytes: v.optional(count),
  autoCompactionMode: v.optional(v.picklist(['periodic', 'revision'])),
  autoCompactionRetention: v.optional(v.string()),
  corruptionChecks: v.optional(v.picklist(['Always', 'AfterCompaction'])),
  snapshotCount: v.optional(count),
  heartbeatIntervalMs: v.optional(count),
  electionTimeoutMs: v.optional(v.pipe(count, v.maxValue(ELECTION_TIMEOUT_MS_MAX))),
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

const REVISIONS = /^[0-9]{1,15}$/;
const HOURS_OR_DURATION = /^(?:[0-9]{1,6}|(?:[0-9]{1,6}(?:s|m|h)){1,3})$/;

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
    const entry = extraEntryOf(name, value, version.minor);
    return 'refused' in entry ? [`extraArgs: ${entry.refused}`] : [];
  });
}
