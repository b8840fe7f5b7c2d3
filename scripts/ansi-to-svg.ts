/**
 * Renders lines of terminal output as an SVG image. Supports the colors and attributes that quorate and tmux use
 * (ECMA-48 SGR: bold, dim and the eight basic colors), and drops all other escape sequences.
 */
type TextStyle = { readonly bold: boolean; readonly dim: boolean; readonly color: string };

type Run = { readonly text: string; readonly column: number; readonly style: TextStyle };

const THEME = {
  background: '#0d1117',
  frame: '#30363d',
  text: '#c9d1d9',
  dim: '#7d8590',
  // Black, red, green, yellow, blue, magenta, cyan, white.
  colors: ['#484f58', '#ff7b72', '#56d364', '#e3b341', '#79c0ff', '#d2a8ff', '#39c5cf', '#f0f6fc'],
} as const;

/** Text widths are fixed, so the layout is the same with any monospaced font. */
const CELL = { width: 8, height: 18, fontSize: 13 } as const;
const PADDING = 16;

/** Returns an SVG document that shows `lines` in a terminal `columns` wide. The lines can contain SGR sequences. */
export function ansiToSvg(lines: readonly string[], columns: number): string {
  const width = columns * CELL.width + 2 * PADDING;
  const height = lines.length * CELL.height + 2 * PADDING;
  let style = defaultStyle();
  const texts: string[] = [];
  for (const [row, line] of lines.entries()) {
    const parsed = runsOf(line, style);
    style = parsed.style;
    texts.push(...parsed.runs.map((run) => textOf(run, row)));
  }
  return [
    `<svg xmlns="http://www.w3.org/2000/svg" width="${width}" height="${height}" viewBox="0 0 ${width} ${height}" role="img">`,
    `<rect width="${width}" height="${height}" rx="8" fill="${THEME.background}" stroke="${THEME.frame}"/>`,
    `<g font-family="ui-monospace, SFMono-Regular, Menlo, Consolas, 'DejaVu Sans Mono', monospace" font-size="${CELL.fontSize}">`,
    ...texts,
    '</g>',
    '</svg>',
    '',
  ].join('\n');
}

function defaultStyle(): TextStyle {
  return { bold: false, dim: false, color: THEME.text };
}

const SEQUENCE = /\u001b(?:\[([0-9;?]*)([A-Za-z])|[()][A-Z0-9])/g;

function runsOf(
  line: string,
  start: TextStyle,
): { readonly runs: readonly Run[]; readonly style: TextStyle } {
  const runs: Run[] = [];
  let style = start;
  let column = 0;
  let from = 0;
  const add = (text: string): void => {
    // Position each run instead of drawing spaces, because viewers render consecutive spaces differently.
    for (const word of text.matchAll(/\S+(?: \S+)*/g)) {
      runs.push({ text: word[0], column: column + word.index, style });
    }
    column += text.length;
  };
  for (const match of line.matchAll(SEQUENCE)) {
    add(line.slice(from, match.index));
    from = match.index + match[0].length;
    style = match[2] === 'm' ? applyCodes(style, match[1] ?? '') : style;
  }
  add(line.slice(from));
  return { runs, style };
}

function applyCodes(before: TextStyle, codes: string): TextStyle {
  return codes.split(';').map(Number).reduce<TextStyle>(applyCode, before);
}

function applyCode(style: TextStyle, code: number): TextStyle {
  switch (code) {
    case 0:
      return defaultStyle();
    case 1:
      return { ...style, bold: true };
    case 2:
      return { ...style, dim: true };
    case 22:
      return { ...style, bold: false, dim: false };
    case 39:
      return { ...style, color: THEME.text };
    default:
      return { ...style, color: THEME.colors[code - 30] ?? style.color };
  }
}

function textOf({ text, column, style }: Run, row: number): string {
  const x = PADDING + column * CELL.width;
  const y = PADDING + row * CELL.height + CELL.fontSize;
  const color = style.dim && style.color === THEME.text ? THEME.dim : style.color;
  const weight = style.bold ? ' font-weight="bold"' : '';
  const forced = `textLength="${text.length * CELL.width}" lengthAdjust="spacingAndGlyphs"`;
  return `<text x="${x}" y="${y}" fill="${color}"${weight} ${forced}>${escapeSvgText(text)}</text>`;
}

/** Escapes text for use in SVG. */
export function escapeSvgText(text: string): string {
  return text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;');
}
