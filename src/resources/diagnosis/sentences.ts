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

/** Longer messages are truncated. Messages from etcd and the kubelet can be very long. */
const MESSAGE_CHARS_MAX = 1_024;

export function shortened(message: string): string {
  return message.length <= MESSAGE_CHARS_MAX ? message : `${message.slice(0, MESSAGE_CHARS_MAX - 1)}…`;
}
