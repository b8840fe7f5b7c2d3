/** Semantic text styles. The `Paint` function decides whether they produce colors. */
export type Style = 'title' | 'dim' | 'good' | 'busy' | 'bad' | 'call';

export type Paint = (style: Style, text: string) => string;

/** For pipes, for NO_COLOR (no-color.org) and for tests. */
export const noPaint: Paint = (_, text) => text;

/** SGR codes from ECMA-48. Only the eight basic colors are used, so that the terminal's theme applies. */
const CODES: Readonly<Record<Style, string>> = {
  title: '1',
  dim: '2',
  good: '32',
  busy: '33',
  bad: '31;1',
  call: '36',
};

export const ansiPaint: Paint = (style, text) => `\u001b[${CODES[style]}m${text}\u001b[0m`;

/** Returns the `Paint` for `stream`. Colors are used only on a capable terminal, and only if NO_COLOR is not set. */
export function paintFor(
  stream: { readonly isTTY?: boolean },
  environment: Readonly<Record<string, string | undefined>>,
): Paint {
  const isColorAllowed = (environment['NO_COLOR'] ?? '') === '' && environment['TERM'] !== 'dumb';
  return stream.isTTY === true && isColorAllowed ? ansiPaint : noPaint;
}
