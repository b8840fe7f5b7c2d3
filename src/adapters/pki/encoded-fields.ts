/** Reads fields of a certificate as they are encoded. Node provides names only as text, but etcd compares their bytes. */

type Element = { readonly tag: number; readonly content: Buffer };

type EncodedFields = {
  readonly isVersion1: boolean;
  readonly issuer: Buffer;
  readonly subject: Buffer;
};

/** The tag of the field `version`, which a version 1 certificate omits (RFC 5280, §4.1). */
const VERSION_TAG = 0xa0;
/** With this bit, the first length octet counts the octets of the length (X.690, §8.1.3). */
const LONG_FORM = 0x80;
const EMPTY = Buffer.alloc(0);

/** `der` is a certificate that Node has parsed. */
export function encodedFieldsOf(der: Buffer): EncodedFields {
  const inFirst = (elements: readonly Element[]) => elementsIn(elements[0]?.content ?? EMPTY);
  const fields = inFirst(inFirst(elementsIn(der)));
  const isVersion1 = fields[0]?.tag !== VERSION_TAG;
  const [_serial, _algorithm, issuer, _validity, subject] = fields.slice(isVersion1 ? 0 : 1);
  return { isVersion1, issuer: issuer?.content ?? EMPTY, subject: subject?.content ?? EMPTY };
}

function elementsIn(bytes: Buffer): readonly Element[] {
  const elements: Element[] = [];
  for (let at = 0; at < bytes.length; ) {
    const [tag = 0, first = 0] = bytes.subarray(at, at + 2);
    const start = at + 2 + Math.max(0, first - LONG_FORM);
    const octets = first < LONG_FORM ? [first] : [...bytes.subarray(at + 2, start)];
    at = start + octets.reduce((length, octet) => length * 256 + octet, 0);
    elements.push({ tag, content: bytes.subarray(start, at) });
  }
  return elements;
}
