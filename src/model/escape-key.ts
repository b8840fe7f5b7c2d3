/** Longer keys are cut, so that one key cannot fill a report. */
const CHARS_MAX = 200;

const UTF8 = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });

/** Returns an etcd key as text that is safe on a terminal. Other bytes are written as `\xNN`, and a backslash is doubled. */
export function escapeKey(key: Uint8Array): string {
  const hexOf = (byte: number): string => `\\x${byte.toString(16).padStart(2, '0')}`;
  const escapeBytes = (bytes: Uint8Array): string =>
    Array.from(bytes, (byte) =>
      byte === 0x5c ? '\\\\' : byte >= 0x20 && byte < 0x7f ? String.fromCharCode(byte) : hexOf(byte),
    ).join('');

  let text: string;
  try {
    text = UTF8.decode(key).replaceAll(/[\\\p{C}\p{Zl}\p{Zp}]/gu, (char) =>
      escapeBytes(new TextEncoder().encode(char)),
    );
  } catch {
    text = escapeBytes(key.subarray(0, CHARS_MAX + 1));
  }
  return text.length > CHARS_MAX ? `${text.slice(0, CHARS_MAX).toWellFormed()}…` : text;
}
