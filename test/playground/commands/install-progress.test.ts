import assert from 'node:assert/strict';
import { test } from 'node:test';
import { installProgress } from '../../../src/playground/commands/run-etcd-install.ts';
import type { InstallEvent } from '../../../src/playground/install/etcd-binaries.ts';
import type { ProgressStream } from '../../../src/runtime/terminal/progress-line.ts';

const version = '3.6.16';
const EVENTS: readonly InstallEvent[] = [
  { kind: 'refused', version, source: 'cache', why: 'not cached in /c/3.6.16', next: 'go-build' },
  { kind: 'step', version, source: 'go-build', text: 'building from Go modules' },
  { kind: 'found', version, source: 'go-build', directory: '/c/3.6.16' },
];

type Written = { readonly stream: ProgressStream; readonly text: () => string };

function aStream(properties: { readonly isTTY?: boolean; readonly columns?: number } = {}): Written {
  let written = '';
  const write = (text: string): void => {
    written += text;
  };
  return { stream: { ...properties, write }, text: () => written };
}

function textOf(
  properties: { isTTY?: boolean; columns?: number },
  environment: Record<string, string>,
): string {
  const { stream, text } = aStream(properties);
  const progress = installProgress(stream, environment);
  for (const event of EVENTS) {
    progress.report(event);
  }
  progress.stop();
  return text();
}

test('writes one plain line per step if the stream is not a terminal', () => {
  const lines = [
    'etcd 3.6.16: not cached in /c/3.6.16; trying to build from Go modules',
    'etcd 3.6.16: building from Go modules …',
    'etcd 3.6.16: installed in /c/3.6.16',
  ];
  assert.equal(textOf({}, {}), `${lines.join('\n')}\n`);
  assert.equal(textOf({ isTTY: true }, { TERM: 'dumb' }), `${lines.join('\n')}\n`);
});

test('colors lines on a terminal', () => {
  assert.match(textOf({ isTTY: true }, {}), /\u001b\[33metcd 3\.6\.16: not cached .*\u001b\[0m\n/);
});

test('shows the elapsed seconds without colors if NO_COLOR is set', () => {
  const text = textOf({ isTTY: true }, { NO_COLOR: '1' });
  assert.doesNotMatch(text, /\u001b\[3/);
  assert.match(text, /building from Go modules … 0 s/);
});

test('prints nothing for a version that is already installed', () => {
  const { stream, text } = aStream();
  installProgress(stream, {}).report({ kind: 'found', version, source: 'cache', directory: '/c/3.6.16' });
  assert.equal(text(), '');
});

test('redraws the current step every second, on one line that never wraps', (t) => {
  t.mock.timers.enable({ apis: ['setInterval'] });
  const { stream, text } = aStream({ isTTY: true, columns: 30 });
  const progress = installProgress(stream, {});
  progress.report({ kind: 'step', version, source: 'go-build', text: 'building from Go modules' });
  t.mock.timers.tick(2000);
  progress.stop();
  t.mock.timers.tick(2000);
  const drawn = text().trimEnd().split('\r\u001b[2K').slice(1);
  assert.equal(drawn.length, 4);
  for (const line of drawn) {
    assert.ok(line.length < 30, line);
    assert.match(line, /^etcd 3\.6\.16: building .* … \d s$/);
  }
});
