/**
 * Captures the screenshot for the README. Runs the demo in tmux, waits until a member that lost its disk is rejoining,
 * and renders the screen into `docs/demo.svg`.
 */
import { spawnSync } from 'node:child_process';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { ansiToSvg } from './ansi-to-svg.ts';

const root = join(import.meta.dirname, '..');
const COLUMNS = 118;
const ROWS = 36;
/** A dedicated tmux server, so that existing sessions are not affected. */
const SERVER = `quorate-capture-${process.pid}`;
const POLL_MS = 50;
/** By this time, the default tour is more than half done, even on a slow machine. */
const LIMIT_MS = 120_000;

function tmux(...args: readonly string[]): string {
  const { status, stdout, error } = spawnSync('tmux', ['-L', SERVER, ...args], { encoding: 'utf8' });
  if (error !== undefined) {
    process.stderr.write(`capture-demo: failed to run tmux (${error.message}); install tmux\n`);
    process.exit(1);
  }
  return status === 0 ? stdout : '';
}

/**
 * Returns whether the screen shows a member that lost its disk rejoining, which happens some time after a leader
 * failure.
 */
function showsRejoiningMember(screen: string): boolean {
  return (
    /[▶✓] wipe/.test(screen) &&
    /volume wiped[\s\S]*MemberAdd done[\s\S]*Starting etcd as learner/.test(screen)
  );
}

async function capture(): Promise<readonly string[] | undefined> {
  const untilMs = Date.now() + LIMIT_MS;
  while (Date.now() < untilMs) {
    const screen = tmux('capture-pane', '-p', '-t', 'demo');
    if (showsRejoiningMember(screen)) {
      return tmux('capture-pane', '-e', '-p', '-t', 'demo').trimEnd().split('\n');
    }
    await delay(POLL_MS);
  }
  return undefined;
}

const command = `env -u NO_COLOR TERM=tmux-256color '${join(root, 'bin', 'quorate')}' demo`;
tmux(
  '-f',
  '/dev/null',
  'new-session',
  '-d',
  '-s',
  'demo',
  '-x',
  String(COLUMNS),
  '-y',
  String(ROWS),
  command,
);
try {
  const lines = await capture();
  if (lines === undefined) {
    process.stderr.write(
      `capture-demo: the demo did not show a rejoining member within ${LIMIT_MS / 1000} s\n`,
    );
    process.exitCode = 1;
  } else {
    mkdirSync(join(root, 'docs'), { recursive: true });
    writeFileSync(join(root, 'docs', 'demo.svg'), ansiToSvg(lines, COLUMNS));
  }
} finally {
  // Send Ctrl-C, so that the demo stops all its processes. The tmux server exits with its last session.
  tmux('send-keys', '-t', 'demo', 'C-c');
}
