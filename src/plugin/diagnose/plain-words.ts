/** A trouble in one short sentence, for somebody who never saw this cluster. What it quotes stands below it in full. */
import type { Trouble } from './trouble.ts';

type Words = (match: RegExpExecArray, who: string) => string;

/** What Kubernetes says at length; the first that fits `REASON: MESSAGE` counts. */
const PLAIN: readonly (readonly [says: RegExp, words: Words])[] = [
  [
    /(?:ErrImage|ImagePull|InvalidImageName|Failed to pull image|failed to pull)[^"]*(?:"([^"\s]+)")?/s,
    ([, image], who) =>
      `${who} does not start, since its image${image === undefined ? '' : ` ${image}`} cannot be had.`,
  ],
  [/Insufficient (\S+?)[.,]/, ([, what], who) => `${who} finds no node with enough ${what}.`],
  [
    /storageclass\S* "(\S*)" not found/,
    ([, name], who) => `${who} gets no volume: there is no StorageClass "${name}".`,
  ],
  [/exceeded quota: ([^,]+)/, ([, name], who) => `${who} gets no Pod, since the quota ${name} is used up.`],
  [/^OutOfMemory/, (_, who) => `${who} is killed for memory again and again.`],
  [
    /^CrashLoopBackOff: container (\S+):/,
    ([, name], who) => `${who} does not run: its container ${name} ends again and again.`,
  ],
  [/volume node affinity conflict/, (_, who) => `${who} cannot run, since the node with its volume is away.`],
  [/^NoQuorum/, () => 'Nothing can be written until a majority of the members serves again.'],
  [/^(QuorumLost|DataLost)/, () => 'Nothing can be written: the quorum is lost.'],
];

/** Nobody reads more of it at a glance. */
const CHARS_MAX = 200;
/** The sentence about a backup names several objects, and Kubernetes states the cause last. */
const OBJECT_CHARS_MAX = 400;

export function plainWords({ reason, message, member, object }: Trouble, cluster: string): string {
  if (object !== undefined) {
    return firstSentence(message, OBJECT_CHARS_MAX);
  }
  const said = `${reason}: ${message}`.replaceAll(/\s+/g, ' ');
  for (const [says, words] of PLAIN) {
    const match = says.exec(said);
    if (match !== null) {
      return words(match, member ?? cluster);
    }
  }
  const first = firstSentence(message);
  return member === undefined || first.includes(member) ? first : `${member}: ${first}`;
}

function firstSentence(message: string, charsMax = CHARS_MAX): string {
  const words = message.replaceAll(/\s+/g, ' ').trim();
  const sentence = /^.+?[.!?](?= |$)/.exec(words)?.[0] ?? words;
  return sentence.length <= charsMax ? sentence : `${sentence.slice(0, charsMax - 1)}…`;
}
