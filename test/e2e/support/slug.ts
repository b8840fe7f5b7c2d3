/** Converts the first words of a title into a part of a namespace name: lowercase letters, digits and hyphens. */
export function slugOf(title: string): string {
  const words = title.toLowerCase().match(/[a-z0-9]+/g) ?? [];
  let slug = '';
  for (const word of words) {
    const longer = slug === '' ? word : `${slug}-${word}`;
    if (longer.length > CHARS_MAX) {
      break;
    }
    slug = longer;
  }
  return slug === '' ? 'test' : slug.slice(0, CHARS_MAX);
}

/** A namespace name has at most 63 characters. It is also part of the peer host names, which are already long. */
const CHARS_MAX = 24;
