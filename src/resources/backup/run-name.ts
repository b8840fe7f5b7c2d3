import { createHash } from 'node:crypto';

/** The limit of the names of our objects (`nameIsShort`), and of CronJobs. */
const NAME_CHARS_MAX = 52;

const DIGEST_CHARS = 5;

/** Returns a name that starts with as much of `begin` as fits, and ends with `end`. */
export function nameEndingWith(begin: string, end: string): string {
  return `${begin.slice(0, NAME_CHARS_MAX - end.length).replace(/[.-]+$/, '')}${end}`;
}

/** The same, but two long names that differ only at their end still give different results. */
export function uniqueNameEndingWith(begin: string, end: string): string {
  const digest = createHash('sha256').update(begin).digest('hex').slice(0, DIGEST_CHARS);
  return begin.length + end.length <= NAME_CHARS_MAX
    ? `${begin}${end}`
    : nameEndingWith(begin, `-${digest}${end}`);
}

/** Returns the name of the EtcdBackup that a schedule's Job creates, such as `nightly-29381220`. */
export function runNameOf(job: string): string {
  const end = /-[0-9]{1,12}$/.exec(job)?.[0] ?? '';
  return uniqueNameEndingWith(job.slice(0, job.length - end.length), end);
}
