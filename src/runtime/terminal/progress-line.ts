/** The destination of progress messages: stderr, or a fake in tests. */
export type ProgressStream = {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
};

/** Shows the current progress message. */
type ProgressLine = {
  readonly show: (text: string) => void;
  /** Clears the message from the terminal. */
  readonly end: () => void;
};

/** For terminals that do not report their width, or report 0. */
const COLUMNS_DEFAULT = 80;

const CLEAR_LINE = '\r\u001b[2K';

/** Creates a line that is redrawn in place on a terminal. Other streams get a new line whenever the text changes. */
export function createProgressLine(stream: ProgressStream): ProgressLine {
  let shown = '';
  if (stream.isTTY !== true) {
    const show = (text: string): void => {
      if (text !== shown) {
        shown = text;
        stream.write(`${text}\n`);
      }
    };
    return { show, end: () => undefined };
  }
  const show = (text: string): void => {
    shown = text.slice(0, (stream.columns || COLUMNS_DEFAULT) - 1);
    stream.write(CLEAR_LINE + shown);
  };
  const end = (): void => {
    if (shown !== '') {
      stream.write(CLEAR_LINE);
      shown = '';
    }
  };
  return { show, end };
}
