/** Builds CEL expressions that several rules share. They use only features that Kubernetes 1.25 supports. */

/**
 * Returns CEL that tests whether the field at `path`, such as `self.storage.size`, is set. Each level needs `has()`.
 */
export function celHas(path: string): string {
  const [root = '', ...names] = path.split('.');
  return names.map((_, depth) => `has(${[root, ...names.slice(0, depth + 1)].join('.')})`).join(' && ');
}

/** Returns CEL that evaluates to `then` if the field at `path` is set, and to `otherwise` if it is not. */
export function celIfSet(path: string, then: string, otherwise: string): string {
  return `(${celHas(path)} ? ${then} : ${otherwise})`;
}

/** Returns CEL that tests whether `path` is equal in `self` and `oldSelf`, or is absent from both. */
export function celUnchanged(path: string): string {
  const [next, before] = [`self.${path}`, `oldSelf.${path}`];
  return `(${celHas(next)} ? ${celHas(before)} && ${next} == ${before} : !(${celHas(before)}))`;
}

/** Formats a CEL list of strings. */
export function celStringList(values: readonly string[]): string {
  return `[${values.map(celString).join(', ')}]`;
}

/** Formats a CEL string literal. CEL supports all JSON escape sequences. */
export function celString(value: string): string {
  return `'${JSON.stringify(value).slice(1, -1).replaceAll('\\"', '"').replaceAll("'", "\\'")}'`;
}

/** Returns CEL that tests whether `path` matches `pattern`. The pattern must mean the same in RE2 and JavaScript. */
export function celMatches(path: string, pattern: RegExp): string {
  return `${path}.matches(${celString(pattern.source)})`;
}
