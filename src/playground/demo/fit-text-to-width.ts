/** Fits lines of text to a width. Every character counts as one column. */
import type { Paint, Style } from '../../runtime/terminal/text-colors.ts';

export type Span = { readonly text: string; readonly style?: Style };

export type Line = readonly Span[];

/** Pads `text`, or truncates it with an ellipsis, to exactly `width` columns. */
export function fit(text: string, width: number): string {
  return cut(text, width).padEnd(Math.max(0, width));
}

/** Works like `fit`, but pads on the left, for numbers. */
export function fitRight(text: string, width: number): string {
  return cut(text, width).padStart(Math.max(0, width));
}

/** Renders `line` as a string of at most `width` columns. */
export function paintLine(line: Line, width: number, paint: Paint): string {
  let left = width;
  let painted = '';
  for (const { text, style } of line) {
    const shown = cut(text, left);
    left -= shown.length;
    painted += style === undefined || shown === '' ? shown : paint(style, shown);
  }
  return painted;
}

/** Returns the width of `line` in columns. */
export function widthOf(line: Line): number {
  return line.reduce((sum, span) => sum + span.text.length, 0);
}

function cut(text: string, width: number): string {
  if (text.length <= width) {
    return text;
  }
  return width <= 0 ? '' : `${text.slice(0, width - 1)}…`;
}
