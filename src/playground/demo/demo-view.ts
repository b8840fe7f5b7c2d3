/** Displays a running demo: as a live dashboard on a terminal, and line by line otherwise. */
import { LiveScreen, type ScreenStream } from '../../runtime/terminal/live-screen.ts';
import type { Paint } from '../../runtime/terminal/text-colors.ts';
import { type DashboardState, renderDemoDashboard } from './dashboard.ts';
import type { DisplayLine } from './event-display-lines.ts';

export type DemoView = {
  readonly addEntry: (entry: DisplayLine) => void;
  /** Displays the state that `dashboard` returns, until `stop` is called. */
  readonly start: (dashboard: () => DashboardState) => void;
  /** Restores the terminal. It is safe to call twice. */
  readonly stop: () => void;
};

/** Frequent enough to look smooth, without using much CPU. */
const REDRAW_MS = 100;

export function liveView(stream: ScreenStream, paint: Paint): DemoView {
  const screen = new LiveScreen(stream);
  const restore = (): void => screen.close();
  let timer: NodeJS.Timeout | undefined;
  return {
    addEntry: () => undefined,
    start: (dashboard) => {
      screen.open();
      // Restore the terminal regardless of how this process exits.
      process.once('exit', restore);
      timer = setInterval(
        () => screen.draw(renderDemoDashboard(dashboard(), screen.space, paint)),
        REDRAW_MS,
      );
    },
    stop: () => {
      clearInterval(timer);
      restore();
      process.removeListener('exit', restore);
    },
  };
}

/** Wide enough for 9999.9 seconds, so that lines stay aligned for hours. */
const SECONDS_COLUMNS = 6;

const SOURCE_COLUMNS = 8;

/** Returns a view that prints one line for each entry as it arrives. */
export function plainView(write: (line: string) => void, startedAtMs: number): DemoView {
  return {
    addEntry: ({ atMs, who, text }) => {
      const seconds = ((atMs - startedAtMs) / 1000).toFixed(1).padStart(SECONDS_COLUMNS);
      write(`${seconds}  ${who.padEnd(SOURCE_COLUMNS)}  ${text}\n`);
    },
    start: () => undefined,
    stop: () => undefined,
  };
}

/** Returns a view that omits the minor entries, and the retries of a decision. */
export function briefView(view: DemoView): DemoView {
  const lastTexts = new Map<string, string>();
  return {
    ...view,
    addEntry: (entry) => {
      if (entry.tone === 'step') {
        lastTexts.clear();
      }
      if (entry.isMajor && lastTexts.get(entry.who) !== entry.text) {
        lastTexts.set(entry.who, entry.text);
        view.addEntry(entry);
      }
    },
  };
}
