/** Splits a message at sentence ends. Line breaks become spaces, because kubelets quote multi-line output. */
export function splitSentences(message: string): readonly string[] {
  return message
    .replaceAll(/\s+/g, ' ')
    .trim()
    .split(/(?<=[.!?]) /);
}

/** Returns the first sentence of a message, truncated to `charsMax` characters. */
export function firstSentence(message: string, charsMax: number): string {
  const [sentence = ''] = splitSentences(message);
  return sentence.length <= charsMax ? sentence : `${sentence.slice(0, charsMax - 1)}…`;
}
