/** Parses JSON. Returns undefined, which JSON cannot represent, if `text` is invalid. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
