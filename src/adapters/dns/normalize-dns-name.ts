/** The maximum length of a name in text form, without the trailing dot (RFC 1035 §2.3.4: 255 bytes on the wire). */
const NAME_CHARS_MAX = 253;

/** Matches the labels of host names and the `_port._protocol` labels of SRV names. A label has at most 63 bytes. */
const LABEL = /^[a-z0-9_-]{1,63}$/;

/**
 * Returns `text` in lowercase without the trailing dot, or undefined if it is not a DNS name. Every queried name must
 * pass this check: dns-packet 5.6 truncates a name at an empty label, and encodes long labels incorrectly.
 */
export function canonicalName(text: string): string | undefined {
  const name = (text.endsWith('.') ? text.slice(0, -1) : text).toLowerCase();
  const isName = name.length <= NAME_CHARS_MAX && name.split('.').every((label) => LABEL.test(label));
  return isName ? name : undefined;
}
