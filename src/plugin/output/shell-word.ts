/** Quotes `text` for a printed command, unless a shell reads it as one word anyway. */
export function shellWordOf(text: string): string {
  return /^[-\w./:@=]+$/.test(text) ? text : `'${text.replaceAll("'", "'\\''")}'`;
}
