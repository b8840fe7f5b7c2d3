import { createHash } from 'node:crypto';

/** The maximum name length of the custom resources (`nameLengthRule`) and of CronJobs. */
const NAME_CHARS_MAX = 52;

const DIGEST_CHARS = 5;

/** Returns `prefix` followed by `suffix`, with the prefix truncated to fit the length limit. */
export function nameEndingWith(prefix: string, suffix: string): string {
  return `${prefix.slice(0, NAME_CHARS_MAX - suffix.length).replace(/[.-]+$/, '')}${suffix}`;
}

/**
 * Works like `nameEndingWith`, but adds a hash when it truncates, so that different long prefixes give different names.
 */
export function uniqueNameEndingWith(prefix: string, suffix: string): string {
  const digest = createHash('sha256').update(prefix).digest('hex').slice(0, DIGEST_CHARS);
  return prefix.length + suffix.length <= NAME_CHARS_MAX
    ? `${prefix}${suffix}`
    : nameEndingWith(prefix, `-${digest}${suffix}`);
}

/** Returns the name of the EtcdBackup that a schedule's Job creates, such as `nightly-29381220`. */
export function runNameOf(job: string): string {
  const suffix = /-[0-9]{1,12}$/.exec(job)?.[0] ?? '';
  return uniqueNameEndingWith(job.slice(0, job.length - suffix.length), suffix);
}
