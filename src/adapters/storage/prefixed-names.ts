/** Names in a bucket are below the path that its owner gives us. */
export type PrefixedNames = {
  readonly keyOf: (name: string) => string;
  readonly nameOf: (key: string) => string;
};

export function prefixedNames(path: string): PrefixedNames {
  const trimmed = path.replace(/^\/+|\/+$/g, '');
  const prefix = trimmed === '' ? '' : `${trimmed}/`;
  return { keyOf: (name) => `${prefix}${name}`, nameOf: (key) => key.slice(prefix.length) };
}
