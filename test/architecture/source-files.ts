import { globSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';

const ROOT = join(import.meta.dirname, '..', '..');

export type Import = {
  /** The module specifier: a path, a package, or a Node built-in. */
  readonly from: string;
  /** The imported file, such as `src/model/member.ts`. Undefined for packages and built-ins. */
  readonly file: string | undefined;
  /** Whether the import is type-only, and therefore loads nothing at run time. */
  readonly isType: boolean;
  /** Whether this is a dynamic `import(…)`, which is not loaded at startup. */
  readonly isLazy: boolean;
};

export type SourceFile = {
  /** The path from the repository root, such as `src/model/member.ts`. */
  readonly path: string;
  readonly text: string;
  /** The text without comments. */
  readonly code: string;
  readonly lines: number;
  readonly imports: readonly Import[];
};

/** Reads every TypeScript file under `directory`, which is a path from the repository root. */
export function readSources(directory: string): readonly SourceFile[] {
  return globSync(`${directory}/**/*.ts`, { cwd: ROOT })
    .toSorted()
    .map((path) => {
      const text = readFileSync(join(ROOT, path), 'utf8');
      const code = withoutComments(text);
      return { path, text, code, lines: text.split('\n').length - 1, imports: importsOf(path, code) };
    });
}

/** Reads a file, given its path from the repository root. */
export function readText(path: string): string {
  return readFileSync(join(ROOT, path), 'utf8');
}

/** Returns the package name without a subpath, such as `@grpc/grpc-js` for `@grpc/grpc-js/build/x`. */
export function packageOf(from: string): string {
  const parts = from.split('/');
  return (from.startsWith('@') ? parts.slice(0, 2) : parts.slice(0, 1)).join('/');
}

const STATIC = /^\s*(?:import|export)\s+(type\s+)?(?:[^'";]*?\sfrom\s+)?'([^']+)'/gm;
const LAZY = /\bimport\(\s*'([^']+)'/g;

function importsOf(path: string, code: string): readonly Import[] {
  const toImport = (from: string, isType: boolean, isLazy: boolean): Import => ({
    from,
    file: from.startsWith('.') ? posix.join(posix.dirname(path), from) : undefined,
    isType,
    isLazy,
  });
  return [
    ...[...code.matchAll(STATIC)].map((match) => toImport(match[2] ?? '', match[1] !== undefined, false)),
    ...[...code.matchAll(LAZY)].map((match) => toImport(match[1] ?? '', false, true)),
    // JSON files have no imports of their own. `package.json` is imported for the version.
  ].filter(({ from }) => !from.endsWith('.json'));
}

/** Removes comments. String literals are kept unchanged, even if they contain comment markers. */
function withoutComments(text: string): string {
  const token = /\/\*[\s\S]*?\*\/|\/\/[^\n]*|'(?:\\.|[^'\\\n])*'|"(?:\\.|[^"\\\n])*"|`(?:\\.|[^`\\])*`/g;
  return text.replace(token, (match) => (/^\/[/*]/.test(match) ? ' ' : match));
}
