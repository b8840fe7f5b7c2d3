/** Finds words that this project does not use. `docs/contributing/writing.md` has the rules that need a human reader. */

/** Each word or phrase, as a pattern, with what to write instead. */
const REPLACEMENTS: Readonly<Record<string, string>> = {
  'nobody|somebody|anybody|everybody|whoever': 'the name of the actor, such as "no member" or "a client"',
  anew: '"again", "re-created" or "as a new member"',
  'mend|mends|mended|mending': '"fix" or "repair"',
  'for good|for ever': '"permanently" or "indefinitely"',
  'by itself|by themselves': '"automatically" or "on its own"',
  'cannot be had': '"is unavailable" or "cannot be pulled"',
  'last words': '"termination message"',
  happenings: '"Events"',
  wholeness: '"health" or "completeness"',
  'needs a human|for a human': '"manual intervention"',
  'carry out|carries out|carried out|carrying out': '"apply" or "run"',
  'scaled away': '"removed by a scale-down"',
  'set aside|sets aside': '"quarantine"',
  'patience|blueprint|blueprints': '"timeout" or "resolved spec"',
  'time-outs?|roll-outs?|back-offs?': '"timeout", "rollout" or "backoff"',
  'stand-ins?': '"fake"',
};

export type Finding = { readonly line: number; readonly words: string; readonly replacement: string };

/** The words of a phrase can be on two lines of a comment, or joined by hyphens in a file name. */
const SEPARATOR = String.raw`(?:-|\s+(?:(?:\*|//|#)\s+)?)`;

const PATTERNS = Object.entries(REPLACEMENTS).map(
  ([words, replacement]) =>
    [new RegExp(String.raw`\b(?:${words.replaceAll(' ', SEPARATOR)})\b`, 'gi'), replacement] as const,
);

/** A line with this marker can contain the words, for example to quote another program or a stored name. */
const EXEMPTION = 'prose-check: allow';

export function findDialect(text: string): readonly Finding[] {
  const findings = PATTERNS.flatMap(([pattern, replacement]) =>
    [...text.matchAll(pattern)].map((match) => ({
      line: text.slice(0, match.index).split('\n').length,
      words: match[0].replaceAll(/\s+/g, ' '),
      replacement,
    })),
  );
  const lines = text.split('\n');
  return findings
    .filter(({ line }) => !lines[line - 1]?.includes(EXEMPTION))
    .toSorted((a, b) => a.line - b.line);
}
